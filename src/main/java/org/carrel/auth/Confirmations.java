package org.carrel.auth;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import org.carrel.base.http.RequestHead;

/// Issues and verifies confirmations. A confirmation is a signed token which shows that a user has recently
/// re-authenticated. It is valid only for the sign-in for which it was issued. Every gateway can verify it without
/// stored state.
///
/// If apps share the portal's web origin, only the requesting page keeps the confirmation. Otherwise the browser tab
/// keeps the confirmation, which then lasts longer (ADR 12).
public final class Confirmations {
    public static final Duration LIFETIME = Duration.ofMinutes(5);
    public static final Duration TAB_LIFETIME = Duration.ofMinutes(30);
    private static final String PURPOSE = "confirmation";

    private final Signer signer;
    private final RequestAuthenticator identities;
    private final InstantSource clock;

    Confirmations(Signer signer, RequestAuthenticator identities, InstantSource clock) {
        this.signer = signer;
        this.identities = identities;
        this.clock = clock;
    }

    /// @param text the token for the page, in visible ASCII characters
    public record Confirmation(String text, Instant expires) {}

    /// Issues a confirmation. The caller must already have re-authenticated the user.
    /// @return empty if the browser is not signed in
    public Optional<Confirmation> issue(RequestHead head, boolean isPortalIsolated) {
        return identities.signInId(head).map(signInId -> issue(signInId, isPortalIsolated));
    }

    /// Issues a confirmation for a sign-in that a re-authentication has just created.
    Confirmation issue(String signInId, boolean isPortalIsolated) {
        long expires =
                clock.instant().plus(isPortalIsolated ? TAB_LIFETIME : LIFETIME).getEpochSecond();

        return new Confirmation(signer.sign(PURPOSE, signInId + " " + expires), Instant.ofEpochSecond(expires));
    }

    public boolean isValid(RequestHead head, String given) {
        String[] parts = signer.verify(PURPOSE, given).orElse("").split(" ", -1);
        return parts.length == 2
                && identities.signInId(head).equals(Optional.of(parts[0]))
                && clock.instant().isBefore(Instant.ofEpochSecond(Long.parseLong(parts[1])));
    }
}
