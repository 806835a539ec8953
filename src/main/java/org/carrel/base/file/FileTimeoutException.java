package org.carrel.base.file;

import java.io.IOException;
import java.nio.file.Path;

/// A disk or a file server has not answered in time; it may later.
public final class FileTimeoutException extends IOException {
    private static final long serialVersionUID = 1;

    FileTimeoutException(Path path) {
        super("the disk or file server for " + path.normalize()
                + " is not responding; try again later, or contact your administrator");
    }
}
