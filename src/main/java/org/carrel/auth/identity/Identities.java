package org.carrel.auth.identity;

import java.util.Optional;
import java.util.Set;
import org.carrel.base.http.Request.AuthMethod;
import org.carrel.base.http.RequestHead;
import org.carrel.domain.route.Origin;
import org.carrel.domain.user.Owner.Unnamed;
import org.carrel.domain.user.Principal;

/// Authenticates a request from its headers. No method blocks, because event loops call them for every request.
public interface Identities {
    /// @param origin the portal, session or service to which the request was sent
    Identity identify(RequestHead head, Origin origin);

    /// Validates the credential of a connection again after a hot restart.
    /// @param authMethod how the connection was authenticated
    /// @param claim the claim from the credential's status
    /// @param original the user who was originally authenticated
    /// @return the identity, or empty if the credential is no longer valid
    default Optional<Identity.Known> revalidate(AuthMethod authMethod, String claim, Principal original) {
        return Optional.empty();
    }

    /// Returns the names of the headers in which authenticating proxies identify users. Authentication may depend
    /// on these headers, and apps never receive them. The set never changes.
    default Set<String> proxyHeaders() {
        return Set.of();
    }

    /// Returns a counter that increases whenever a credential may have become invalid, for example after a
    /// sign-out. Open connections must then check their credentials again. The counter does not increase when a
    /// credential merely expires. The call costs a single read.
    long version();

    sealed interface Identity {
        /// @param credentialStatus tracks whether the credential is still valid
        record Known(Principal principal, AuthMethod authMethod, CredentialStatus credentialStatus)
                implements Identity {
            /// The identity of an anonymous client, for services that allow anonymous access.
            public static final Known ANYBODY = new Known(
                    new Principal(Unnamed.ANYBODY, Set.of(), Set.of()), AuthMethod.NONE, CredentialStatus.ALWAYS_VALID);
        }

        /// The request has no credential.
        record Nobody() implements Identity {}

        /// The request has an invalid credential, such as an expired, forged or duplicated cookie.
        record Refused(int status, String reason) implements Identity {
            /// A valid token that was sent to a session or a service but does not have the scope `use`.
            public static final Refused WITHOUT_USE =
                    new Refused(403, "access to sessions requires a token with the scope \"use\"");
        }
    }
}
