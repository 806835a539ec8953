package org.carrel.auth;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import org.carrel.base.http.RequestHead;

/// Shows that a signed-in user has recently re-authenticated, with a password or at a provider. A confirmation is valid
/// only with the cookie of the same sign-in. The server stores nothing, so every gateway accepts it.
///
/// Where apps share the portal's origin, only the page that asked keeps it (ADR 12). On an isolated portal it lasts
/// longer, and the browser tab keeps it (ADR 61).
public final class Confirmations {
    public static final Duration LIFE = Duration.ofMinutes(5);
    public static final Duration TAB_LIFE = Duration.ofMinutes(30);
    private static final String PURPOSE = "confirmation";

    private final Signer signer;
    private final SignedIdentities identities;
    private final InstantSource clock;

    Confirmations(Signer signer, SignedIdentities identities, InstantSource clock) {
        this.signer = signer;
        this.identities = identities;
        this.clock = clock;
    }

    /// @param text visible ASCII, for the page
    public record Confirmation(String text, Instant expires) {}

    /// Whoever calls this has seen the proof.
    /// @return empty when this browser isn't signed in
    public Optional<Confirmation> give(RequestHead head, boolean isPortalIsolated) {
        return login(head).map(login -> give(login, isPortalIsolated));
    }

    /// For a sign-in that has just begun by such a proof.
    Confirmation give(String login, boolean isPortalIsolated) {
        long expires = clock.instant().plus(isPortalIsolated ? TAB_LIFE : LIFE).getEpochSecond();

        return new Confirmation(signer.sign(PURPOSE, login + " " + expires), Instant.ofEpochSecond(expires));
    }

    public boolean holds(RequestHead head, String given) {
        String[] said = signer.verify(PURPOSE, given).orElse("").split(" ", -1);
        return said.length == 2
                && login(head).equals(Optional.of(said[0]))
                && clock.instant().isBefore(Instant.ofEpochSecond(Long.parseLong(said[1])));
    }

    private Optional<String> login(RequestHead head) {
        return identities.provenOnPortal(head).map(it -> it.signedIn().login());
    }
}
