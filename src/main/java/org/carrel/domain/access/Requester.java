package org.carrel.domain.access;

import java.util.Optional;
import org.carrel.domain.user.Principal;

/// The sender of a request.
/// @param principal   empty if the request has no valid credential; disabled and removed users never have one
/// @param sameMachine the request comes directly from the machine that Carrel runs on
/// @param listedNetwork the request comes directly from a network that the settings list for the requested API
public record Requester(
        Credential credential, Optional<Principal> principal, boolean sameMachine, boolean listedNetwork) {
    public static Requester of(Credential credential, Principal principal) {
        return new Requester(credential, Optional.of(principal), false, false);
    }
}
