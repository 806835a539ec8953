package org.carrel.auth;

import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.carrel.domain.user.Claims;
import org.carrel.domain.user.ProviderId;

/// A sign-in at a provider, as it is marked in our own: the name of one (`SignedIn.login`) ends with the mark, so that
/// any gateway can end all that came from there without knowing them.
final class ProviderSession {
    /// of a sign-in's own name, which is random
    private static final int OWN = 43;
    /// 126 bits; with them a name has the 64 characters that nodes of earlier versions take
    private static final int MARK = 21;
    /// shorter, so that it is known as what a proxy says
    private static final int PROXY_MARK = 20;

    private ProviderSession() {}

    /// @param session the provider's own name of it
    static String mark(ProviderId provider, String session) {
        return Secrets.digest(provider + " " + session).substring(0, MARK);
    }

    /// The same of a proxy that has no sessions: it changes with all that counts of what the proxy says.
    static String mark(Claims claims) {
        String groups = claims.groups().orElse(Set.of()).stream().sorted().collect(Collectors.joining(","));
        return Secrets.digest(
                        claims.subject().provider() + " " + claims.subject().id() + " " + groups)
                .substring(0, PROXY_MARK);
    }

    static Optional<String> markOf(String login) {
        return login.length() == OWN + MARK ? Optional.of(login.substring(OWN)) : Optional.empty();
    }

    static Optional<String> proxyMarkOf(String login) {
        return login.length() == OWN + PROXY_MARK ? Optional.of(login.substring(OWN)) : Optional.empty();
    }
}
