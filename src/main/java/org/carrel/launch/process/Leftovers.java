package org.carrel.launch.process;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Working directories that processes of a session had and left behind, each named after its process's pid.
///
/// Everything in there was made by users, and might be a trap: so it is deleted by a shell with the session's own
/// rights, which goes into the directory first, makes sure that no link led it elsewhere, and follows none below. A
/// directory whose pid means a living process is kept, whoever that is.
final class Leftovers {
    private static final Logger log = LoggerFactory.getLogger(Leftovers.class);
    private static final Pattern NAMES = Pattern.compile("[a-z]{1,20}/[a-z]{1,20}");
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String REMOVE = """
            cd -P -- "$1" 2>/dev/null && [ "$(pwd -P)" = "$1" ] || exit 3
            remove() {
              find "$@" -xdev -delete 2>/dev/null && return
              find "$@" -xdev -type d -exec chmod u+rwx {} + 2>/dev/null
              find "$@" -xdev -delete 2>/dev/null
              for d; do [ ! -e "$d" ] || failed=1; done
            }
            name=$2; failed=0; set --
            for d in "$name"[0-9]*; do
              pid=${d#"$name"}
              case $pid in *[!0-9]*) continue ;; esac
              [ -e "/proc/$pid" ] || set -- "$@" "./$d"
              [ $# -lt 200 ] || { remove "$@"; set --; }
            done
            [ $# -eq 0 ] || remove "$@"
            exit $failed
            """;

    private Leftovers() {}

    /// @param tmp  in a directory where only the launcher writes
    /// @param left as in `Forks.sweep`
    /// @param as   the words before a command that give it the session's rights; none where it has them
    static void remove(Path tmp, String left, List<String> as) throws IOException {
        if (!NAMES.matcher(left).matches())
            throw new IllegalArgumentException("invalid name pattern for temporary directories: " + left);
        String[] names = left.split("/");
        Path directory = tmp.toRealPath().resolve(names[0]);
        if (!isAnyLeft(directory, names[1])) return;
        List<String> command = new ArrayList<>(as);
        command.addAll(List.of("/bin/sh", "-c", REMOVE, "carrel-sweep", directory.toString(), names[1]));
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .directory(Path.of("/").toFile());
        builder.environment().clear();
        builder.environment().put("PATH", Spawn.PATH);
        Process process = builder.start();
        try {
            if (!process.waitFor(PATIENCE)) {
                process.destroyForcibly();
                throw new IOException("cleaning up " + directory + " timed out after " + PATIENCE);
            }
            if (process.exitValue() != 0)
                log.warn("could not clean up temporary files directory={} status={}", directory, process.exitValue());
        } catch (InterruptedException e) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while cleaning up " + directory, e);
        }
    }

    /// Only spares the shell: it looks for itself.
    private static boolean isAnyLeft(Path directory, String name) throws IOException {
        if (!Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) return false;
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory, name + "[0-9]*")) {
            for (Path entry : entries) {
                String pid = entry.getFileName().toString().substring(name.length());
                if (!Files.exists(Path.of("/proc", pid))) return true;
            }
            return false;
        } catch (NoSuchFileException gone) {
            return false;
        } catch (DirectoryIteratorException broken) {
            throw broken.getCause();
        }
    }
}
