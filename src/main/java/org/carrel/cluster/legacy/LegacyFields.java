package org.carrel.cluster.legacy;

import org.jspecify.annotations.Nullable;

/// Checks the records that arrive from earlier versions.
final class LegacyFields {
    private LegacyFields() {}

    static void require(@Nullable Object field, String name) {
        if (field == null) throw new IllegalArgumentException("the required field " + name + " is missing");
    }
}
