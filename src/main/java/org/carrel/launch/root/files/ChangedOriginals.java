package org.carrel.launch.root.files;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.carrel.launch.root.accounts.UserProgram;
import org.carrel.launch.root.host.PerlScript;

/// Compares an app's directory with what a running session copied from it. The session controls the record of its
/// copy, so the comparison runs with the session's own privileges, and its time and output are limited.
public final class ChangedOriginals {
    private static final int MAX_PATHS = 10;
    private static final int MAX_OUTPUT_BYTES = 16 << 10;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private ChangedOriginals() {}

    /// @param tmp the session's temporary directory
    /// @param uid the session's uid, or empty to use this process's uid
    public static List<String> find(Path tmp, OptionalInt uid) throws IOException {
        String output = UserProgram.describe(uid, PerlScript.command("changed-originals.pl", tmp, MAX_PATHS))
                .maxOutputBytes(MAX_OUTPUT_BYTES)
                .runAsIo(TIMEOUT)
                .requireSuccess("could not compare the working copy")
                .output();
        return output.isEmpty()
                ? List.of()
                : Stream.of(output.split("\0")).limit(MAX_PATHS).toList();
    }
}
