package org.carrel.auth;

import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.carrel.domain.user.Claims;
import org.carrel.domain.user.ProviderId;

/// Links a Carrel sign-in to the user's session at an identity provider. The sign-in ID (`SignedIn.login`) ends with a
/// mark, a digest of the provider's session ID. By revoking the mark, any gateway can end all linked sign-ins without
/// knowing their IDs.
final class ProviderSession {
    /// The length of the random part of a sign-in ID.
    private static final int BASE_ID_LENGTH = 43;
    /// A mark has 126 bits, which keeps a sign-in ID within the 64 characters that older nodes accept.
    private static final int MARK_LENGTH = 21;
    /// The length of the mark that ends the ID of a sign-in through a proxy. It differs from `MARK_LENGTH`, so that
    /// such an ID can be recognized by its length.
    private static final int PROXY_MARK_LENGTH = 20;

    private ProviderSession() {}

    /// @param session the provider's session ID
    static String mark(ProviderId provider, String session) {
        return Secrets.digest(provider + " " + session).substring(0, MARK_LENGTH);
    }

    /// Returns the mark for a sign-in through a proxy, which has no session ID. The mark changes whenever the
    /// asserted subject or groups change.
    static String mark(Claims claims) {
        String groups = claims.groups().orElse(Set.of()).stream().sorted().collect(Collectors.joining(","));
        return Secrets.digest(
                        claims.subject().provider() + " " + claims.subject().id() + " " + groups)
                .substring(0, PROXY_MARK_LENGTH);
    }

    static Optional<String> markOf(String signInId) {
        return signInId.length() == BASE_ID_LENGTH + MARK_LENGTH
                ? Optional.of(signInId.substring(BASE_ID_LENGTH))
                : Optional.empty();
    }

    static Optional<String> proxyMarkOf(String signInId) {
        return signInId.length() == BASE_ID_LENGTH + PROXY_MARK_LENGTH
                ? Optional.of(signInId.substring(BASE_ID_LENGTH))
                : Optional.empty();
    }
}
