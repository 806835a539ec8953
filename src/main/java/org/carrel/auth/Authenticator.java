package org.carrel.auth;

import java.util.Locale;
import java.util.Optional;
import org.carrel.domain.user.Claims;
import org.carrel.domain.user.UserId;

/// One way to prove who somebody is. Several may stand in line; the first that does not say NotMine decides.
public interface Authenticator {
    /// one word, for logs
    String name();

    /// Takes the same time for unknown users and for wrong passwords. May block: virtual threads only.
    Verdict authenticate(Credentials credentials) throws InterruptedException;

    /// @param name     as typed, without blanks around it, 1 to 256 characters: `ada`, `LAB\ada`, `ada@lab.example`
    /// @param password as typed, at most 1,024 characters; never logged
    record Credentials(String name, String password) {
        /// The user whom the name means as it stands, for those who know users by Carrel's own names.
        public Optional<UserId> user() {
            return Credentials.user(name);
        }

        static Optional<UserId> user(String name) {
            // before lower case is made: the Kelvin sign would become a k
            if (!name.chars().allMatch(c -> c < 0x80)) return Optional.empty();
            return UserId.ofTyped(name.toLowerCase(Locale.ROOT));
        }

        @Override
        public String toString() {
            return "Credentials[" + name + "]";
        }
    }

    sealed interface Verdict {
        record Known(Account account) implements Verdict {}

        /// The password is correct, but this user must sign in at an identity provider.
        record ConfirmsOnly(Account account) implements Verdict {}

        /// Somebody of a directory, who becomes a user by it.
        record Vouched(Claims claims) implements Verdict {}

        /// This user is to be asked again.
        /// @param why for the log, not for the user: unknown and wrong look the same from outside
        record Challenge(String why) implements Verdict {}

        /// The password is right, and nobody may come in by it for now.
        /// @param why for the log
        record Barred(Bar bar, String why) implements Verdict {}

        /// Others may know this user.
        record NotMine() implements Verdict {}

        /// It can't be told now; others may still know this user.
        /// @param why for the log
        record Unreachable(String why) implements Verdict {}
    }

    /// What somebody must see to at their provider before they can sign in here.
    enum Bar {
        PASSWORD(
                "password-expired",
                "Your password has expired or must be changed. Change it with"
                        + " your organization's account service, then sign in again."),
        ACCOUNT(
                "account-closed",
                "Your account is disabled or has expired. Ask your"
                        + " organization's account administrator to enable it.");

        private final String word;
        private final String sentence;

        Bar(String word, String sentence) {
            this.word = word;
            this.sentence = sentence;
        }

        /// for pages, which have sentences of their own
        public String word() {
            return word;
        }

        /// for the user
        public String sentence() {
            return sentence;
        }
    }
}
