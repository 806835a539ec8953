package org.carrel.auth;

import java.io.IOException;
import java.util.Optional;
import org.carrel.domain.user.Claims;

/// Makes users of Carrel of people whom a provider knows. Blocks: virtual threads only.
@FunctionalInterface
public interface Enrolments {
    /// Where no provider is named there is nobody to come.
    Enrolments NONE = (claims, _) ->
            new Enrolled.Refused("sign-in with " + claims.subject().provider() + " is not configured");

    /// Somebody who has just proved to be this. Known again by the subject, whatever their name is by now. Returns when
    /// the other nodes know it too, so that the next request may go to any.
    /// @param refreshToken for `SubjectLookup`, sealed: it is kept on every gateway
    Enrolled enrol(Claims claims, Optional<String> refreshToken) throws IOException, InterruptedException;

    default Enrolled enrol(Claims claims) throws IOException, InterruptedException {
        return enrol(claims, Optional.empty());
    }

    sealed interface Enrolled {
        record As(Account account) implements Enrolled {}

        /// @param word for pages, which have sentences of their own; `refused` where they have none
        /// @param why  a sentence for the user, with the next step
        record Refused(String word, String why) implements Enrolled {
            public Refused(String why) {
                this("refused", why);
            }
        }
    }
}
