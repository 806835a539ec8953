package org.carrel.launch.root;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// Compares an app's directory with what a running session copied from it. The session controls the record of its
/// copy, so the comparison runs with the session's own privileges, and its time and output are limited.
final class ChangedOriginals {
    private static final int MAX_PATHS = 10;
    private static final int MAX_OUTPUT_BYTES = 16 << 10;
    private static final int TIMEOUT_SECONDS = 10;

    private ChangedOriginals() {}

    /// @param tmp the session's temporary directory
    /// @param uid the session's uid, or empty to use this process's uid
    static List<String> find(Path tmp, OptionalInt uid) throws IOException {
        try (UserProgram script =
                UserProgram.start(uid, PerlScript.command("changed-originals.pl", tmp, MAX_PATHS), Map.of())) {
            CompletableFuture.delayedExecutor(TIMEOUT_SECONDS, TimeUnit.SECONDS).execute(script::kill);
            String output = new String(script.output().readNBytes(MAX_OUTPUT_BYTES), UTF_8);
            script.awaitSuccess("could not compare the working copy");
            return output.isEmpty()
                    ? List.of()
                    : Stream.of(output.split("\0")).limit(MAX_PATHS).toList();
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while comparing a working copy");
        }
    }
}
