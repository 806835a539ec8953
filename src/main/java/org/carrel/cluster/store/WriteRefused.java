package org.carrel.cluster.store;

import java.io.IOException;

/// The store did not accept a change, and nothing was changed. The message tells an administrator what to do.
public final class WriteRefused extends IOException {
    WriteRefused(String message) {
        super(message);
    }
}
