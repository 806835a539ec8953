package org.carrel.server.workbench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.carrel.base.child.ChildProgram;
import org.carrel.domain.Excerpts;
import org.carrel.server.host.SystemPackages;

/// The machine on which the workbench is installed, as the user who installs it sees the machine.
/// @param root the root of the file system, in which installed programs are found
/// @param environment the user's variables, which include the `PATH`, proxies and the settings of the package clients
/// @param output receives progress messages for the user, one line at a time
public record InstallHost(
        Path root, Map<String, String> environment, SystemPackages packages, Consumer<String> output) {
    private static final Duration TIMEOUT = Duration.ofMinutes(15);
    private static final int LAST_LINES = 3;
    private static final int MAX_MESSAGE_LENGTH = 400;

    /// Finds a program on the user's `PATH`.
    Stream<Path> onPath(String program) {
        return Stream.of(environment.getOrDefault("PATH", "").split(":", -1))
                .filter(directory -> directory.startsWith("/"))
                .map(directory -> Path.of(directory, program))
                .filter(Files::isExecutable);
    }

    /// Finds a program that sessions can run, first on their own `PATH`.
    public Stream<Path> forSessions(String program) {
        return forSessions(program, List.of(ChildProgram.SYSTEM_PATH.split(":")));
    }

    /// Finds a program that sessions can run, in the directories and then on the user's `PATH`.
    Stream<Path> forSessions(String program, List<String> directories) {
        Stream<Path> standard = directories.stream()
                .map(directory -> root.resolve(directory.substring(1)).resolve(program))
                .filter(Files::isExecutable);
        return Stream.concat(standard, onPath(program))
                .filter(it -> !packages.tools().isRoot() || isOpenToOthers(it));
    }

    /// Root's sessions run as other users, who cannot reach a program in `/root`.
    private static boolean isOpenToOthers(Path program) {
        try {
            for (Path start : List.of(program, program.toRealPath()))
                for (Path path = start; path != null; path = path.getParent())
                    if (!Files.getPosixFilePermissions(path).contains(PosixFilePermission.OTHERS_EXECUTE)) return false;
            return true;
        } catch (IOException unreadable) {
            return false;
        }
    }

    /// Runs a program with the user's variables and these additional ones.
    /// @return the last line of the output
    /// @throws IOException with the last lines of the output, if the program fails
    public String run(List<String> command, Map<String, String> variables) throws IOException, InterruptedException {
        Deque<String> last = new ArrayDeque<>();
        int status = ChildProgram.of(command)
                .directory(Path.of("/"))
                .environment(all -> {
                    all.clear();
                    all.putAll(environment);
                    all.putAll(variables);
                })
                .mergeErrors()
                .streamLines(TIMEOUT, line -> {
                    if (!line.isBlank()) last.addLast(line.strip());
                    if (last.size() > LAST_LINES) last.removeFirst();
                })
                .status();
        if (status == 0) return last.isEmpty() ? "" : last.getLast();
        String cause = last.isEmpty() ? "exit status " + status : String.join(" ", last);
        throw new IOException(Excerpts.printable(Excerpts.withoutCredentials(cause), MAX_MESSAGE_LENGTH));
    }
}
