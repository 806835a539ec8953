package org.carrel.base.file;

import java.io.IOException;
import java.nio.file.Path;

/// Signals that a disk or file server did not respond in time. The operation may still complete later.
public final class FileTimeoutException extends IOException {
    private static final long serialVersionUID = 1;

    FileTimeoutException(Path path) {
        super("the disk or file server for " + path.normalize()
                + " is not responding; try again later, or contact your administrator");
    }
}
