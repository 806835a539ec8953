package org.carrel.server.workbench;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.carrel.base.Digests;

/// The exact packages that a source installs, with their hashes. `src/build/workbench/renew_locks.py` writes the locks.
record PackageLock(String text) {
    /// @param client `conda` or `pip`
    /// @return empty if Carrel has no lock for this machine's processor
    static Optional<PackageLock> bundled(String client) {
        String processor = System.getProperty("os.arch").replace("amd64", "x86_64");
        try (InputStream in =
                PackageLock.class.getResourceAsStream("/server/workbench/" + client + "-" + processor + ".txt")) {
            if (in == null) return Optional.empty();
            return Optional.of(new PackageLock(new String(in.readAllBytes(), StandardCharsets.UTF_8)));
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    /// Returns the lines that are not comments.
    List<String> entries() {
        return text.lines().filter(it -> !it.isBlank() && !it.startsWith("#")).toList();
    }

    /// Returns the words of a comment such as `# Python: 3.11 3.12`.
    List<String> header(String name) {
        String start = "# " + name + ": ";
        return text.lines()
                .filter(line -> line.startsWith(start))
                .flatMap(line -> List.of(line.substring(start.length()).split(" ")).stream())
                .toList();
    }

    String digest() {
        return HexFormat.of().formatHex(Digests.sha256(String.join("\n", entries())));
    }
}
