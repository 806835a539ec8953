package org.carrel.launch;

import java.nio.file.Path;
import java.util.regex.Pattern;

/// The machine's directories to which every session can write.
public enum SharedTmp {
    TMP("/tmp"),
    VAR_TMP("/var/tmp");

    private static final Pattern TMP_PATH = Pattern.compile("(^|[\\s=:'\"])/tmp(?![\\w.-])");

    private final String path;

    SharedTmp(String path) {
        this.path = path;
    }

    /// Returns whether an argument or the value of a variable names `/tmp` or a path in it.
    public static boolean namesPathInTmp(String text) {
        return TMP_PATH.matcher(text).find();
    }

    public Path directory() {
        return Path.of(path);
    }
}
