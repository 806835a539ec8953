package org.carrel.base.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.carrel.base.child.ChildProgram;

/// Checks whether a system user can read a file, and if not, finds the cause. The check runs as that user, so
/// permissions, ACLs and mount options all apply. The user's supplementary groups are ignored, because Carrel runs
/// without them after it drops root privileges.
public record FileAccessProbe(int uid, int gid) {
    private static final Path PROC_SELF = Path.of("/proc/self");
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    /// The kernel's limit on symbolic links in a path. See path_resolution(7).
    private static final int MAX_LINKS = 40;

    /// A shell script that prints the index of the first failing test, or nothing if all tests pass.
    private static final String TEST_SCRIPT =
            "i=0; while [ $# -gt 1 ]; do [ \"$1\" \"$2\" ] || { echo $i; exit; }; i=$((i+1)); shift 2; done";

    /// @param test the test(1) option: -x for a parent directory, or -r for the target
    private record Step(String test, Path path) {}

    /// The reason why a user cannot read a file.
    /// @param inParentDirectory whether the cause is a parent directory rather than the file itself
    /// @param message a message that ends with the command that fixes the problem
    public record AccessProblem(boolean inParentDirectory, String message) {}

    /// Returns a probe for the user that this process runs as.
    public static FileAccessProbe currentUser() throws IOException {
        return new FileAccessProbe(
                (int) Files.getAttribute(PROC_SELF, "unix:uid"), (int) Files.getAttribute(PROC_SELF, "unix:gid"));
    }

    /// Explains why this process was denied access to a file.
    /// @return a message to append to the file's name
    public static String explainDenial(Path file) {
        try {
            Optional<AccessProblem> problem = currentUser().findProblem(file);
            if (problem.isPresent()) return problem.get().message();
        } catch (IOException unknown) {
            // Fall back to the message without a command.
        }
        return "is not readable by the user that Carrel runs as";
    }

    /// @param file a file or directory
    /// @return empty if the file is readable, does not exist or could not be checked
    public Optional<AccessProblem> findProblem(Path file) {
        List<Step> steps = steps(file.toAbsolutePath());
        Optional<Step> first =
                isCurrentUser() ? steps.stream().filter(FileAccessProbe::fails).findFirst() : testAsUser(steps);
        return first.filter(step -> Files.exists(step.path()))
                .map(step -> new AccessProblem(step.test().equals("-x"), message(step)));
    }

    private String message(Step step) {
        String path = shellQuote(step.path());
        if (step.test().equals("-x"))
            return "is not accessible to Carrel, which runs as user " + uid + "; run: chmod o+x " + path;
        return "is not readable by Carrel, which runs as user " + uid + "; run: chgrp " + gid + " " + path
                + " && chmod g+r" + (Files.isDirectory(step.path()) ? "x " : " ") + path;
    }

    /// Returns a test for each directory on the path, following symbolic links, and for the file itself.
    private static List<Step> steps(Path file) {
        List<Step> steps = new ArrayList<>();
        Deque<Path> left = new ArrayDeque<>();
        file.forEach(left::add);
        Path here = Path.of("/");
        for (int links = 0; !left.isEmpty() && links < MAX_LINKS; ) {
            steps.add(new Step("-x", here));
            Path next = here.resolve(left.remove()).normalize();
            Optional<Path> target = link(next);
            if (target.isPresent()) {
                links++;
                List<Path> names = new ArrayList<>();
                target.get().forEach(names::add);
                names.reversed().forEach(left::addFirst);
                if (target.get().isAbsolute()) here = Path.of("/");
            } else here = next;
        }
        steps.add(new Step("-r", here));
        return steps;
    }

    private static Optional<Path> link(Path path) {
        try {
            return Files.isSymbolicLink(path) ? Optional.of(Files.readSymbolicLink(path)) : Optional.empty();
        } catch (IOException gone) {
            return Optional.empty();
        }
    }

    private boolean isCurrentUser() {
        try {
            return equals(currentUser());
        } catch (IOException unknown) {
            return true;
        }
    }

    private static boolean fails(Step step) {
        return !(step.test().equals("-x") ? Files.isExecutable(step.path()) : Files.isReadable(step.path()));
    }

    private Optional<Step> testAsUser(List<Step> steps) {
        List<String> command = new ArrayList<>(List.of(
                "/usr/bin/setpriv",
                "--reuid=" + uid,
                "--regid=" + gid,
                "--clear-groups",
                "sh",
                "-c",
                TEST_SCRIPT,
                "sh"));
        for (Step step : steps) command.addAll(List.of(step.test(), step.path().toString()));
        try {
            String output = ChildProgram.of(command).runAsIo(TIMEOUT).output().strip();
            return output.isEmpty() ? Optional.empty() : Optional.of(steps.get(Integer.parseInt(output)));
        } catch (IOException without) {
            return Optional.empty();
        }
    }

    /// Quotes a path for a shell.
    private static String shellQuote(Path path) {
        String text = path.toString();
        return text.matches("[\\p{L}\\p{N}/._+@:,=-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
    }
}
