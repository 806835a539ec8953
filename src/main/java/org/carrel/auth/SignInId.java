package org.carrel.auth;

import java.util.Optional;
import java.util.OptionalLong;

/// Creates and parses the ID of a sign-in (`SignedIn.login`).
///
/// The first 43 characters consist of the prefix "after", seven base-36 digits and 186 random bits. The digits are the
/// number of the user's last sign-out from all browsers. The marker of a `ProviderSession` may follow. Earlier versions
/// made all 43 characters random, and accept no other length.
final class SignInId {
    private static final String PREFIX = "after";
    private static final int DIGITS = 7;
    private static final int RADIX = 36;
    private static final int NUMBER_END = PREFIX.length() + DIGITS;

    private SignInId() {}

    static String create(long signOutNumber, Optional<String> providerMark) {
        String digits = Long.toString(signOutNumber, RADIX);
        return PREFIX
                + "0".repeat(DIGITS - digits.length())
                + digits
                + Secrets.random().substring(NUMBER_END)
                + providerMark.orElse("");
    }

    /// Returns the sign-out number in the ID, or empty if an earlier version created the ID.
    static OptionalLong signOutNumber(String id) {
        if (!id.startsWith(PREFIX)) return OptionalLong.empty();
        try {
            return OptionalLong.of(Long.parseUnsignedLong(id, PREFIX.length(), NUMBER_END, RADIX));
        } catch (NumberFormatException | IndexOutOfBoundsException _) {
            return OptionalLong.empty();
        }
    }
}
