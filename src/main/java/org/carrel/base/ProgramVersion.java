package org.carrel.base;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/// A version of Carrel and the commit that it was built from. The display form is `0.2.0 (1a2b3c4d)`. Machine-readable
/// output has a separate field for each part.
/// @param commit the abbreviated commit hash; null for a build without Git, and for a node that does not report its
///     commit
public record ProgramVersion(String number, @Nullable String commit) {
    private static final int COMMIT_LENGTH = 8;
    private static final ProgramVersion CURRENT = load();

    /// The version of this program.
    public static ProgramVersion current() {
        return CURRENT;
    }

    /// Parses the format that `toString()` produces.
    public static ProgramVersion parse(String text) {
        int open = text.indexOf(" (");
        return open < 0 || !text.endsWith(")")
                ? new ProgramVersion(text, null)
                : new ProgramVersion(text.substring(0, open), text.substring(open + 2, text.length() - 1));
    }

    /// Reads the version from `carrel-version.properties`, which `./carrel build` and Maven write. A build with another
    /// tool lacks this resource.
    private static ProgramVersion load() {
        Properties build = new Properties();
        try (InputStream in = ProgramVersion.class.getResourceAsStream("/carrel-version.properties")) {
            if (in != null) build.load(in);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
        return of(build);
    }

    static ProgramVersion of(Properties build) {
        String commit = build.getProperty("commit", "");
        return new ProgramVersion(
                build.getProperty("version", "development"),
                commit.length() < COMMIT_LENGTH ? null : commit.substring(0, COMMIT_LENGTH));
    }

    @Override
    public String toString() {
        return commit == null ? number : number + " (" + commit + ")";
    }
}
