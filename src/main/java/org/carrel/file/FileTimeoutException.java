package org.carrel.file;

import java.io.IOException;
import java.nio.file.Path;

/// A disk or a file server has not answered in time; it may later.
public final class FileTimeoutException extends IOException {
    private static final long serialVersionUID = 1;

    FileTimeoutException(Path path) {
        super("the disk or file server that holds " + path.normalize()
                + " doesn't answer; try again when it does, or tell your administrator");
    }
}
