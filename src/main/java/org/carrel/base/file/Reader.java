package org.carrel.base.file;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// A user who is to read a file, and what keeps them from it. The kernel is asked, as that very user, so that modes,
/// access lists and mounts all have their say. Groups but the first don't count: Carrel gives them up with root.
public record Reader(int uid, int gid) {
    private static final Path OURSELVES = Path.of("/proc/self");
    private static final int PATIENCE_SECONDS = 10;
    /// as the kernel does it; source: path_resolution(7)
    private static final int LINKS_MOST = 40;

    /// Prints the number of the first thing that can't be done, and nothing when all can.
    private static final String TRY_ALL =
            "i=0; while [ $# -gt 1 ]; do [ \"$1\" \"$2\" ] || { echo $i; exit; }; i=$((i+1)); shift 2; done";

    /// @param test as test(1) names it: -x for a directory on the way, -r for what is to be read
    private record Step(String test, Path path) {}

    /// What keeps somebody from reading a file.
    /// @param onTheWay a directory that leads there, not the file itself
    /// @param sentence ends with the command that clears it
    public record Obstacle(boolean onTheWay, String sentence) {}

    /// As whom this program runs now.
    public static Reader ourselves() throws IOException {
        return new Reader(
                (int) Files.getAttribute(OURSELVES, "unix:uid"), (int) Files.getAttribute(OURSELVES, "unix:gid"));
    }

    /// Of a file that was refused to this program.
    /// @return a sentence that begins behind the file's name
    public static String refused(Path file) {
        try {
            Optional<Obstacle> obstacle = ourselves().obstacle(file);
            if (obstacle.isPresent()) return obstacle.get().sentence();
        } catch (IOException unknown) {
            // said without the command, then
        }
        return "is not readable by the user that Carrel runs as";
    }

    /// @param file also a directory
    /// @return empty when it may be read, isn't there, or nobody can say
    public Optional<Obstacle> obstacle(Path file) {
        List<Step> steps = steps(file.toAbsolutePath());
        Optional<Step> first =
                isOurselves() ? steps.stream().filter(Reader::fails).findFirst() : asked(steps);
        return first.filter(step -> Files.exists(step.path()))
                .map(step -> new Obstacle(step.test().equals("-x"), sentence(step)));
    }

    private String sentence(Step step) {
        String path = word(step.path());
        if (step.test().equals("-x"))
            return "is not accessible to Carrel, which runs as user " + uid + "; run: chmod o+x " + path;
        return "is not readable by Carrel, which runs as user " + uid + "; run: chgrp " + gid + " " + path
                + " && chmod g+r" + (Files.isDirectory(step.path()) ? "x " : " ") + path;
    }

    /// Each directory on the way, also those that links lead through, and the file itself.
    private static List<Step> steps(Path file) {
        List<Step> steps = new ArrayList<>();
        Deque<Path> left = new ArrayDeque<>();
        file.forEach(left::add);
        Path here = Path.of("/");
        for (int links = 0; !left.isEmpty() && links < LINKS_MOST; ) {
            steps.add(new Step("-x", here));
            Path next = here.resolve(left.remove()).normalize();
            Optional<Path> leads = link(next);
            if (leads.isPresent()) {
                links++;
                List<Path> names = new ArrayList<>();
                leads.get().forEach(names::add);
                names.reversed().forEach(left::addFirst);
                if (leads.get().isAbsolute()) here = Path.of("/");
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

    private boolean isOurselves() {
        try {
            return equals(ourselves());
        } catch (IOException unknown) {
            return true;
        }
    }

    private static boolean fails(Step step) {
        return !(step.test().equals("-x") ? Files.isExecutable(step.path()) : Files.isReadable(step.path()));
    }

    private Optional<Step> asked(List<Step> steps) {
        List<String> command = new ArrayList<>(List.of(
                "/usr/bin/setpriv", "--reuid=" + uid, "--regid=" + gid, "--clear-groups", "sh", "-c", TRY_ALL, "sh"));
        for (Step step : steps) command.addAll(List.of(step.test(), step.path().toString()));
        try {
            Process process = new ProcessBuilder(command)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            process.getOutputStream().close();
            if (!process.waitFor(PATIENCE_SECONDS, TimeUnit.SECONDS)) {
                process.destroyForcibly();
                return Optional.empty();
            }
            String said = new String(process.getInputStream().readNBytes(16), StandardCharsets.US_ASCII).strip();
            return said.isEmpty() ? Optional.empty() : Optional.of(steps.get(Integer.parseInt(said)));
        } catch (IOException without) {
            return Optional.empty();
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }

    /// as a shell reads it
    private static String word(Path path) {
        String text = path.toString();
        return text.matches("[\\p{L}\\p{N}/._+@:,=-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
    }
}
