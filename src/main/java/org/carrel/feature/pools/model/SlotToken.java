package org.carrel.feature.pools.model;

import static org.carrel.domain.Require.require;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Names one machine for ever, before it exists. Whoever launches by the same token, however often, gets the same
/// machine. Everything that makes the machine (image, user data, tags) must be a function of it and of the user it is
/// bound to: an engine refuses the same token with something else.
/// @param pool 1 to 31 of `a-z 0-9 -`, first a letter
/// @param slot 1 to 1000
public record SlotToken(String pool, int slot, Generation generation) {
    public static final int SLOTS_MOST = 1000;
    private static final Pattern NAME = Pattern.compile("[a-z][a-z0-9-]{0,30}");
    private static final Pattern TEXT = Pattern.compile("carrel-(" + NAME + ")-([0-9]{1,4})-([0-9]{1,9})-([0-9]{1,6})");

    public SlotToken {
        require(NAME.matcher(pool).matches(), "a pool name must match " + NAME);
        require(
                slot >= 1 && slot <= SLOTS_MOST,
                "the slot number must be between 1 and " + SLOTS_MOST + ", not " + slot);
    }

    /// At most 64 characters of ASCII, as an EC2 client token must be.
    public String text() {
        return "carrel-" + pool + "-" + slot + "-" + generation;
    }

    /// @return empty when it is none of ours
    public static Optional<SlotToken> parse(String text) {
        Matcher parts = TEXT.matcher(text);
        if (!parts.matches()) return Optional.empty();
        int slot = Integer.parseInt(parts.group(2));
        int number = Integer.parseInt(parts.group(4));
        if (slot < 1 || slot > SLOTS_MOST || number < 1) return Optional.empty();
        return Optional.of(new SlotToken(parts.group(1), slot, new Generation(Long.parseLong(parts.group(3)), number)));
    }

    @Override
    public String toString() {
        return text();
    }
}
