package org.carrel.base.child;

import java.io.IOException;
import java.time.Duration;

/// A program was killed at its deadline. It may have done a part of its work.
public final class ChildTimeoutException extends IOException {
    private static final long serialVersionUID = 1;

    ChildTimeoutException(String name, Duration timeout) {
        super(name + " did not finish within " + timeout.toSeconds() + " s");
    }
}
