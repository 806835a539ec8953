package org.carrel.domain;

import java.util.Arrays;
import java.util.List;

/// The sets of default settings, oldest first. An installation keeps the set that it started with, so an upgrade does
/// not change its behavior (docs/adr/0086).
///
/// To change a default for new installations, add a constant unless the latest one is still unreleased. Then declare
/// the new default with `Setting.Builder.changedIn`.
public enum Defaults {
    /// COMPAT(0.10.0): The defaults of all versions up to 0.10.
    V0_10("0.10"),
    /// COMPAT(0.17.0): Turns on `node.overcommit`, `notify.webhook-alerts` and `sessions.private-ports`.
    V0_11("0.11"),
    /// Turns on `homes.replicas.limit-snapshots`, `sessions.disk-guard`, `sessions.editor-settings`,
    /// `sessions.http-proxy`, `sessions.previews` and `sessions.private-tmp`. This set is not released yet.
    V0_18("0.18");

    public static final Defaults LATEST = values()[values().length - 1];

    private final String version;

    Defaults(String version) {
        this.version = version;
    }

    /// Parses a stored version. An unknown version comes from a later release, so the latest set is the closest.
    public static Defaults of(String version) {
        int index = versions().indexOf(version);
        return index < 0 ? LATEST : values()[index];
    }

    public static List<String> versions() {
        return Arrays.stream(values()).map(Defaults::version).toList();
    }

    public String version() {
        return version;
    }

    public boolean isAtLeast(Defaults other) {
        return compareTo(other) >= 0;
    }
}
