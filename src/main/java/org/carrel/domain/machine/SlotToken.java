package org.carrel.domain.machine;

import static org.carrel.domain.Require.require;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The idempotency token that permanently identifies a machine, even before the machine exists. All launches with the
/// same token yield the same machine.
///
/// The cloud provider rejects a repeated token with a different image, user data or tags. Those parameters must
/// therefore depend only on the token and on the user for whom the machine is launched.
/// @param pool the pool's name: 1 to 31 characters from `a-z 0-9 -`, starting with a letter
/// @param slot the slot number, 1 to 1000
public record SlotToken(String pool, int slot, Generation generation) {
    public static final int MAX_SLOTS = 1000;
    private static final Pattern NAME = Pattern.compile("[a-z][a-z0-9-]{0,30}");
    private static final Pattern TEXT = Pattern.compile("carrel-(" + NAME + ")-([0-9]{1,4})-([0-9]{1,9})-([0-9]{1,6})");

    public SlotToken {
        require(NAME.matcher(pool).matches(), "a pool name must match " + NAME);
        require(slot >= 1 && slot <= MAX_SLOTS, "the slot number must be between 1 and " + MAX_SLOTS + ", not " + slot);
    }

    /// Formats the token as at most 64 ASCII characters, as EC2 requires for a client token.
    public String text() {
        return "carrel-" + pool + "-" + slot + "-" + generation;
    }

    /// Parses a token. Returns empty if the text is not a Carrel token.
    public static Optional<SlotToken> parse(String text) {
        Matcher parts = TEXT.matcher(text);
        if (!parts.matches()) return Optional.empty();
        int slot = Integer.parseInt(parts.group(2));
        int number = Integer.parseInt(parts.group(4));
        if (slot < 1 || slot > MAX_SLOTS || number < 1) return Optional.empty();
        return Optional.of(new SlotToken(parts.group(1), slot, new Generation(Long.parseLong(parts.group(3)), number)));
    }

    @Override
    public String toString() {
        return text();
    }
}
