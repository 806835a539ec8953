package org.carrel.feature.courses.assignments;

import java.util.Comparator;

/// Changes when a home is replaced, for example by a replica, but not when it moves with all its files. A file
/// that was written to one version may be missing in the next. The component names are stored and must not
/// change.
public record HomeVersion(long number, String node) {
    /// The home has no recorded location, because it is new or on a shared file system.
    static final HomeVersion NONE = new HomeVersion(0, "");

    /// The order in which locations win a merge; see `HomeLocations.Entry`.
    private static final Comparator<HomeVersion> ORDER =
            Comparator.comparingLong(HomeVersion::number).thenComparing(HomeVersion::node, Comparator.reverseOrder());

    /// A home's first location replaces nothing.
    boolean replaces(HomeVersion earlier) {
        return earlier.equals(NONE) ? number > 1 : ORDER.compare(this, earlier) > 0;
    }

    HomeVersion max(HomeVersion other) {
        return ORDER.compare(this, other) >= 0 ? this : other;
    }

    HomeVersion min(HomeVersion other) {
        return ORDER.compare(this, other) <= 0 ? this : other;
    }
}
