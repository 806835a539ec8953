package org.carrel.auth;

import java.util.Locale;
import java.util.Optional;
import org.carrel.domain.user.Claims;
import org.carrel.domain.user.UserId;

/// A method of authenticating users by name and password. Carrel tries the authenticators in order. The first verdict
/// that decides the matter applies; `UnknownUser`, `WrongForAlias` and `Unreachable` do not.
public interface Authenticator {
    /// Returns a one-word name for log messages.
    String name();

    /// Checks the credentials, taking the same time for an unknown user as for an incorrect password. This method
    /// may block, so call it only on a virtual thread.
    Verdict authenticate(Credentials credentials) throws InterruptedException;

    /// @param name the name as typed, without surrounding whitespace, of 1 to 256 characters; for example `ada`,
    ///     `LAB\ada` or `ada@lab.example`
    /// @param password the password as typed, of at most 1,024 characters; it is never logged
    record Credentials(String name, String password) {
        /// Interprets the typed name as a Carrel user ID, for authenticators that identify users by those IDs.
        public Optional<UserId> user() {
            return Credentials.user(name);
        }

        static Optional<UserId> user(String name) {
            // Reject non-ASCII names before lowercasing, which would turn the Kelvin sign into a k.
            if (!name.chars().allMatch(c -> c < 0x80)) return Optional.empty();
            return UserId.ofTyped(name.toLowerCase(Locale.ROOT));
        }

        @Override
        public String toString() {
            return "Credentials[" + name + "]";
        }
    }

    sealed interface Verdict {
        record Authenticated(Account account) implements Verdict {}

        /// The password is correct, but this user must sign in at an identity provider.
        record ConfirmsOnly(Account account) implements Verdict {}

        /// An external directory has authenticated the person, who is then registered as a user.
        record ExternallyAuthenticated(Claims claims) implements Verdict {}

        /// Authentication failed, and the user must enter the credentials again.
        /// @param reason the reason, for the log only; users must not be able to distinguish an unknown name
        ///     from an incorrect password
        record Rejected(String reason) implements Verdict {}

        /// The password is correct, but the account is currently blocked.
        /// @param reason the reason, for the log
        record Blocked(Restriction restriction, String reason) implements Verdict {}

        /// This authenticator does not know the user, but another authenticator may.
        record UnknownUser() implements Verdict {}

        /// The name is a user's email address, and the password is not that user's. Another authenticator may
        /// know another person by this name.
        record WrongForAlias() implements Verdict {}

        /// The credentials cannot be checked at the moment. Another authenticator may still know the user.
        /// @param reason the reason, for the log
        /// @param mayHaveChecked whether the provider received the password. It might have accepted the
        ///     right one, so the attempt counts as a guess
        record Unreachable(String reason, boolean mayHaveChecked) implements Verdict {
            public Unreachable(String reason) {
                this(reason, false);
            }
        }
    }

    /// A problem that users must resolve at their identity provider before they can sign in.
    enum Restriction {
        PASSWORD(
                "password-expired",
                "Your password has expired or must be changed. Change it with"
                        + " your organization's account service, then sign in again."),
        ACCOUNT(
                "account-closed",
                "Your account is disabled or has expired. Ask your"
                        + " organization's account administrator to enable it.");

        private final String code;
        private final String message;

        Restriction(String code, String message) {
            this.code = code;
            this.message = message;
        }

        /// Returns the key under which the portal's pages look up their text for this restriction.
        public String code() {
            return code;
        }

        /// Returns the message for the user.
        public String message() {
            return message;
        }
    }
}
