package org.carrel.cluster;

import java.time.Duration;
import java.time.Instant;
import java.util.Set;

/// Issues the tokens with which a machine that does not have the cluster key can join the cluster.
public interface JoinTokens {
    /// @param lifetime the token's lifetime, from 1 minute to 24 hours
    /// @param roles the names of the roles that the machine may have, at least one
    Invited invite(Duration lifetime, Set<String> roles);

    sealed interface Invited {
        /// @param text the secret token to enter on the joining machine
        /// @param id a non-secret ID that identifies the token in logs
        record Token(String text, String id, Instant expires) implements Invited {}

        /// Too many unexpired tokens exist.
        record TooManyTokens() implements Invited {}

        record Impossible(String reason) implements Invited {}
    }
}
