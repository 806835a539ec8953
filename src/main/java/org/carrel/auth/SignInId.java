package org.carrel.auth;

import java.util.Optional;
import java.util.OptionalLong;

/// Creates and parses the ID of a sign-in (`SignedIn.login`). An ID has these parts:
///
/// 1. The prefix "after".
/// 2. The user's latest sign-out sequence number (see `UserSignOuts`), as seven base-36 digits.
/// 3. 186 random bits.
/// 4. Optionally, the mark of a `ProviderSession`.
///
/// The first three parts take 43 characters. COMPAT(c597d6f5): Earlier Carrel versions made all 43 random, and accept
/// no other length.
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

    /// Returns the sign-out sequence number in the ID, or empty if an earlier Carrel version created the ID.
    static OptionalLong signOutNumber(String id) {
        if (!id.startsWith(PREFIX)) return OptionalLong.empty();
        try {
            return OptionalLong.of(Long.parseUnsignedLong(id, PREFIX.length(), NUMBER_END, RADIX));
        } catch (NumberFormatException | IndexOutOfBoundsException _) {
            return OptionalLong.empty();
        }
    }
}
