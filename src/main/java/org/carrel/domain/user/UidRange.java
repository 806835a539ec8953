package org.carrel.domain.user;

import static org.carrel.domain.Require.require;

/// The value of `sessions.extra-uids`: more uids for Carrel to assign. Both ends belong to the range.
///
/// Each error message completes a sentence that starts with the setting's name.
public record UidRange(int first, int last) {
    /// The lower numbers are for system accounts, Carrel's first range and the gids of group folders.
    public static final int MIN = 100_000;

    /// Each assignment rewrites the list of all assignments, so that list must stay small.
    private static final int MAX_SIZE = 100_000;

    public UidRange {
        require(
                first >= MIN,
                "must start at " + MIN + " or above (system accounts, Carrel's first range of UIDs and the GIDs"
                        + " of group folders use the lower numbers)");
        require(first <= last && last - first < MAX_SIZE, "must contain 1 to " + MAX_SIZE + " UIDs");
    }

    public static UidRange parse(String text) {
        require(text.matches("[0-9]{1,9}-[0-9]{1,9}"), "must be a range such as 700000000-700099999");
        int dash = text.indexOf('-');
        return new UidRange(Integer.parseInt(text.substring(0, dash)), Integer.parseInt(text.substring(dash + 1)));
    }

    public boolean contains(int uid) {
        return uid >= first && uid <= last;
    }

    public boolean overlaps(long start, long count) {
        return count > 0 && start <= last && start + count > first;
    }

    @Override
    public String toString() {
        return first + "-" + last;
    }
}
