package org.carrel.launch;

import java.nio.file.Path;

/// The machine's directories to which every session can write.
public enum SharedTmp {
    TMP("/tmp"),
    VAR_TMP("/var/tmp");

    private final String path;

    SharedTmp(String path) {
        this.path = path;
    }

    public Path directory() {
        return Path.of(path);
    }
}
