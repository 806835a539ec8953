package org.carrel.launch.root.files;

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
import org.carrel.base.child.ChildProgram;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Deletes the working directories that a session's exited processes have left behind. Each directory's name ends with
/// a pid. While any process has that pid, the directory is kept.
///
/// The user controls these directories, so a shell deletes them with only the user's privileges. The shell enters their
/// parent directory and verifies that the path contained no symbolic link. It also follows no links while deleting.
public final class StaleDirectoryCleaner {
    private static final Logger log = LoggerFactory.getLogger(StaleDirectoryCleaner.class);
    private static final Pattern NAMES = Pattern.compile("[a-z]{1,20}/[a-z]{1,20}");
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String REMOVE_SCRIPT = """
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

    private StaleDirectoryCleaner() {}

    /// @param tmp the session's temporary directory. Only the launcher can write to its parent.
    /// @param pathPrefix the path prefix of the directories to delete; see `ForkingServers.sweep`
    /// @param runAs the command prefix that switches to the session's user, or an empty list if no switch is needed
    public static void remove(Path tmp, String pathPrefix, List<String> runAs) throws IOException {
        if (!NAMES.matcher(pathPrefix).matches())
            throw new IllegalArgumentException("invalid name pattern for temporary directories: " + pathPrefix);
        String[] names = pathPrefix.split("/");
        Path directory = tmp.toRealPath().resolve(names[0]);
        if (!hasStaleDirectories(directory, names[1])) return;
        List<String> command = new ArrayList<>(runAs);
        command.addAll(List.of("/bin/sh", "-c", REMOVE_SCRIPT, "carrel-sweep", directory.toString(), names[1]));
        int status = ChildProgram.isolated(command)
                .named("cleaning up " + directory)
                .runAsIo(TIMEOUT)
                .status();
        if (status != 0) log.warn("could not clean up temporary files directory={} status={}", directory, status);
    }

    /// Returns whether any working directory belongs to a process that has exited. This quick check avoids running
    /// `REMOVE_SCRIPT` unnecessarily. The script checks each directory again.
    private static boolean hasStaleDirectories(Path directory, String name) throws IOException {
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
