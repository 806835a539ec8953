package org.carrel.tools.simulator;

import java.io.File;
import java.io.IOException;
import java.io.StringWriter;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.carrel.cluster.claim.ClaimScenario;
import org.carrel.domain.content.ContentSimulation;
import org.carrel.tools.simulator.state.StateSimulator;

/// A deliberate bug for mutation testing, stored as a patch against the sources.
///
/// The file contains a line that describes the bug, a line `Found by seed N: RULE`, and a unified diff. The second line
/// says `pool seed` for `PoolSimulator`, `claim seed` for `ClaimScenario`, and `state seeds 1 to N` or
/// `content seeds 1 to N` for `StateSimulator` or `ContentSimulation`. The lines of each hunk must occur exactly once
/// in the source file. Line numbers are ignored.
record PlantedBug(String name, Class<?> simulator, long seed, String rule, String patch) {
    private static final Path SOURCES = Path.of("src", "main", "java");
    private static final Pattern FOUND =
            Pattern.compile("(?m)^Found by (claim |content |pool |state |)seeds? (?:1 to )?(\\d+): (\\w+)$");
    private static final Pattern FILE = Pattern.compile("(?m)^\\+\\+\\+ b/src/main/java/(\\S+)$");

    static PlantedBug read(Path file) throws IOException {
        String name = file.getFileName().toString().replace(".patch", "");
        String patch = Files.readString(file);
        Matcher found = FOUND.matcher(patch);
        if (!found.find()) throw new AssertionError(name + " does not name the seed that finds it");
        Class<?> simulator = switch (found.group(1).strip()) {
            case "claim" -> ClaimScenario.class;
            case "content" -> ContentSimulation.class;
            case "pool" -> SeedSearch.Pool.class;
            case "state" -> StateSimulator.class;
            default -> SeedSearch.Cluster.class;
        };
        return new PlantedBug(name, simulator, Long.parseLong(found.group(2)), found.group(3), patch);
    }

    /// Applies the patch, runs the seed's scenario, and returns the invariant violation, if any.
    /// @param scratch an empty directory
    /// @throws AssertionError if the patch no longer applies or compiles
    Optional<String> brokenBy(Path scratch) throws Exception {
        return brokenWith(patchedClasses(scratch));
    }

    /// Checks a bug that only a long scenario can find.
    /// @throws AssertionError if the patch no longer applies or compiles
    static void requireCompiles(Path file, Path scratch) throws IOException {
        new PlantedBug(file.getFileName().toString(), Void.class, 0, "", Files.readString(file))
                .patchedClasses(scratch);
    }

    private Path patchedClasses(Path scratch) throws IOException {
        List<Path> sources = new ArrayList<>();
        for (String diff : diffs()) {
            Matcher path = FILE.matcher(diff);
            if (!path.find()) throw new AssertionError(name + " patches no file");
            Path file = scratch.resolve("src").resolve(path.group(1));
            Files.createDirectories(file.getParent());
            sources.add(Files.writeString(file, applied(diff, Files.readString(SOURCES.resolve(path.group(1))))));
        }
        Path classes = Files.createDirectories(scratch.resolve("classes"));
        compile(sources, classes);
        return classes;
    }

    /// Returns one diff for each patched file.
    List<String> diffs() {
        return Arrays.stream(patch.split("(?m)^--- a/")).skip(1).toList();
    }

    private Optional<String> brokenWith(Path patchedClasses) throws Exception {
        List<URL> places = new ArrayList<>(List.of(patchedClasses.toUri().toURL()));
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator))
            places.add(Path.of(entry).toUri().toURL());
        // The parent loader has only the JDK, so that every other class is loaded again and sees the patched ones.
        try (URLClassLoader loader =
                new URLClassLoader(places.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            Object answer = loader.loadClass(simulator.getName())
                    .getMethod("brokenBy", long.class)
                    .invoke(null, seed);
            return ((Optional<?>) answer).map(String.class::cast);
        }
    }

    String applied(String diff, String source) {
        String text = source;
        String[] hunks = diff.split("(?m)^@@.*@@.*\n");
        if (hunks.length < 2) throw new AssertionError(name + " changes nothing");
        for (int i = 1; i < hunks.length; i++) {
            String before = lines(hunks[i], ' ', '-');
            int at = text.indexOf(before);
            if (at < 0 || text.indexOf(before, at + 1) >= 0)
                throw new AssertionError(name + " no longer applies; these lines occur "
                        + (at < 0 ? "nowhere" : "twice") + " in the file:\n" + before);
            text = text.substring(0, at) + lines(hunks[i], ' ', '+') + text.substring(at + before.length());
        }
        return text;
    }

    private static String lines(String hunk, char one, char other) {
        StringBuilder lines = new StringBuilder();
        for (String line : hunk.lines().toList())
            if (!line.isEmpty() && (line.charAt(0) == one || line.charAt(0) == other))
                lines.append(line.substring(1)).append('\n');
        return lines.toString();
    }

    private void compile(List<Path> sources, Path to) throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        StringWriter output = new StringWriter();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null)) {
            List<String> options =
                    List.of("-proc:none", "-nowarn", "-cp", System.getProperty("java.class.path"), "-d", to.toString());
            if (!compiler.getTask(output, files, null, options, null, files.getJavaFileObjectsFromPaths(sources))
                    .call()) throw new AssertionError(name + " no longer compiles: " + output);
        }
    }
}
