package org.carrel.base.file;

import java.time.Duration;

/// A program that rewrites a file in place leaves it empty or cut short for a while (docs/adr/0094).
public final class Rewrites {
    /// After this time, a file's missing end counts as deleted. It covers 30 seconds and the delay of the polls.
    public static final Duration TIMEOUT = Duration.ofSeconds(35);

    private Rewrites() {}
}
