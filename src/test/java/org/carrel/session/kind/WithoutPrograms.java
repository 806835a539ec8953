package org.carrel.session.kind;

import java.util.List;

/// Creates kind drivers that behave as if no programs were installed.
public final class WithoutPrograms {
    private WithoutPrograms() {}

    public static KindDriver shiny() {
        return new ShinyDriver(new InstalledPrograms(List.of()), false);
    }
}
