package org.carrel.domain.kind;

import java.util.regex.Pattern;
import org.carrel.domain.Require;

/// Identifies an app kind. The kind determines how an app is launched, probed and proxied, and when it is idle.
/// @param value the name as written in `carrel.yaml`, for example `shiny`
public record KindId(String value) {
    private static final Pattern PATTERN = Pattern.compile("[a-z][a-z0-9-]{0,19}");

    public KindId {
        Require.matching(PATTERN, value, "an app kind");
    }

    @Override
    public String toString() {
        return value;
    }
}
