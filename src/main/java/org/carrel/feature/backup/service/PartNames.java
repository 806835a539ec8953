package org.carrel.feature.backup.service;

import java.util.Optional;
import org.carrel.domain.user.Owner;

/// The names of the parts that each node contributes to a backup.
public final class PartNames {
    /// The part that contains the settings, the files that they refer to, and the state directory.
    public static final String FILES = "files.tar";

    /// A consistent copy of the usage ledger.
    public static final String LEDGER = "ledger.db";

    private static final String HOMES = "homes/";
    private static final String TAR = ".tar";

    private PartNames() {}

    public static String home(Owner owner) {
        return HOMES + owner.value() + TAR;
    }

    public static boolean isHome(String part) {
        return part.startsWith(HOMES) && part.endsWith(TAR);
    }

    /// @return empty if the part is not a home directory
    public static Optional<Owner> ownerOf(String part) {
        return isHome(part)
                ? Optional.of(Owner.parse(part.substring(HOMES.length(), part.length() - TAR.length())))
                : Optional.empty();
    }
}
