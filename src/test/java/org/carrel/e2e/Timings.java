package org.carrel.e2e;

/// Separates a scenario's limits on time and CPU use from its assertions about behavior (ADR 163).
final class Timings {
    /// False with `--small`, and therefore in the release check. `bench/scenarios` checks these limits.
    static final boolean ARE_CHECKED = Boolean.parseBoolean(System.getProperty("carrel.timings", "true"));

    private Timings() {}
}
