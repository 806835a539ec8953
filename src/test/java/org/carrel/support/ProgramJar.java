package org.carrel.support;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/// Packages Carrel as a jar, as users run it, and builds the commands that start it.
///
/// A process that drops root privileges can still read the jars that it has open. It could no longer read a class
/// directory in a checkout that only root can access, such as one below /root.
public final class ProgramJar {
    private static final String MAIN = "org.carrel.main.Main";
    private static final List<String> SERVER = flags("SERVER");
    private static final List<String> NO_PROFILES =
            List.of("-XX:+UnlockDiagnosticVMOptions", "-XX:+IgnoreUnrecognizedVMOptions", "-XX:-AOTRecordTraining");
    /// The training shares the cores with the other test JVMs. Without its cache, every node of the run costs twice as
    /// much.
    private static final int TRAINING_SECONDS = 420;
    /// The runner turns the training off for a single class, which then uses only a cache that already exists.
    private static final boolean MAY_TRAIN = !"false".equals(System.getProperty("carrel.train"));
    private static final Path CLASSES = Path.of("target", "classes");

    private static final TestArtifactCache ARTIFACTS = new TestArtifactCache(key());
    private static final Path JAR =
            ARTIFACTS.file("carrel.jar", ProgramJar::pack).orElseThrow();

    static {
        // Link the optional libraries to the location where the program looks for them.
        ARTIFACTS.file("lib", link -> {
            Files.createSymbolicLink(link, Path.of("target", "lib").toAbsolutePath());
            return true;
        });
    }

    private ProgramJar() {}

    /// Returns the command that starts a server with the same JVM flags as the `carrel` script. Its AOT cache has only
    /// one layer, which saves a training run.
    ///
    /// The cache halves the startup time, and the tests start the program more than a hundred times. The optimizing
    /// compiler is off because it costs more than it saves in a minute. The script delays compilation only to hold
    /// that compiler back, so the delay is omitted too.
    public static List<String> java() {
        List<String> command = new ArrayList<>(common());
        command.addAll(SERVER);
        for (String more : List.of("FRUGAL", "CURVES")) command.addAll(flags(more));
        command.addAll(List.of("-XX:TieredStopAtLevel=1", "-Xmx512m"));
        command.addAll(cacheFlags());
        StarterCache.FILE.ifPresent(file -> command.add("-Dcarrel.starter.aot=" + file));
        command.addAll(List.of("-cp", classPath(), MAIN));
        return command;
    }

    /// Adds the path of a launcher script to the command, as the `carrel` script does. The new process of a hot
    /// restart and the other nodes of a demo then also start with server flags.
    /// @param command the result of `java()` or `command()`
    public static List<String> withScript(List<String> command) {
        List<String> with = new ArrayList<>(command);
        with.add(1, "-Dcarrel.program=" + Script.FILE);
        return with;
    }

    private static final class Script {
        static final Path FILE = write(java());

        private static Path write(List<String> server) {
            String arguments =
                    server.stream().skip(1).map(word -> "'" + word + "'").collect(Collectors.joining(" "));
            String text =
                    "#!/bin/sh\nexec '%s' -Dcarrel.program=\"$0\" %s \"$@\"\n".formatted(server.getFirst(), arguments);
            return ARTIFACTS
                    .file(
                            "carrel-" + Integer.toHexString(text.hashCode()),
                            file -> Files.writeString(file, text).toFile().setExecutable(true))
                    .orElseThrow();
        }
    }

    /// Returns the command that starts a short CLI command. It does not use the AOT cache, so it also works on
    /// a copy of the program.
    public static List<String> command() {
        List<String> command = new ArrayList<>(common());
        command.addAll(List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
        Cache.FILE.ifPresent(file -> command.add("-Dcarrel.aot=" + file));
        command.addAll(List.of("-cp", classPath(), MAIN));
        return command;
    }

    /// Returns `command()` with the server's AOT cache, which saves a third of a command's CPU time.
    public static List<String> cachedCommand() {
        List<String> command = new ArrayList<>(common());
        command.addAll(List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
        command.addAll(flags("FRUGAL"));
        command.addAll(cacheFlags());
        command.addAll(List.of("-cp", classPath(), MAIN));
        return command;
    }

    /// Returns the command that starts a test's own main class with the program's classes and AOT cache.
    /// @param flags additional JVM flags
    public static List<String> testMainCommand(Class<?> main, String... flags) {
        List<String> command = new ArrayList<>(common());
        for (String more : List.of("FRUGAL", "CURVES")) command.addAll(flags(more));
        command.addAll(List.of(flags));
        command.addAll(cacheFlags());
        command.addAll(List.of(
                "-cp", classPath() + ":" + Path.of("target", "test-classes").toAbsolutePath(), main.getName()));
        return command;
    }

    /// Returns the JVM flags that the `carrel` script assigns to the given variable.
    public static List<String> flags(String variable) {
        try (Stream<String> lines = Files.lines(Path.of("carrel"))) {
            String start = variable + "='";
            String line =
                    lines.filter(each -> each.startsWith(start)).findFirst().orElseThrow();
            return List.of(line.substring(start.length(), line.length() - 1).split(" "));
        } catch (IOException missing) {
            throw new UncheckedIOException(missing);
        }
    }

    private static List<String> cacheFlags() {
        return Cache.FILE
                .map(file ->
                        List.of("-XX:AOTCache=" + file, "-Dcarrel.aot=" + file, "-Xlog:aot*=off", "-Xlog:cds*=off"))
                .orElse(List.of());
    }

    private static List<String> common() {
        return List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-XX:+UseCompactObjectHeaders");
    }

    /// The AOT cache, which is created on first use. If it cannot be created, each start takes longer.
    private static final class Cache {
        static final Optional<Path> FILE = ARTIFACTS.file("carrel.aot", file -> {
            List<String> command = new ArrayList<>(common());
            command.addAll(SERVER);
            command.addAll(NO_PROFILES);
            command.add("-XX:TieredStopAtLevel=1");
            command.addAll(List.of("-XX:AOTCacheOutput=" + file, "-cp", classPath(), MAIN, "warm"));
            return train(command, file);
        });
    }

    /// The separate AOT cache of the privileged starter.
    private static final class StarterCache {
        static final Optional<Path> FILE = System.getProperty("user.name").equals("root")
                ? ARTIFACTS.file("starter.aot", StarterCache::make)
                : Optional.empty();

        private static boolean make(Path file) throws IOException {
            List<String> command = new ArrayList<>(common());
            command.addAll(List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-cp", classPath(), MAIN));
            command.addAll(List.of("warm", "--starter", file.toString()));
            return train(command, file);
        }
    }

    /// Runs the training command and returns whether it created the cache file.
    private static boolean train(List<String> command, Path file) throws IOException {
        if (!MAY_TRAIN) return false;
        Path logFile = Path.of(file + ".log");
        try {
            Process training = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(logFile.toFile())
                    .start();
            boolean ended = training.waitFor(TRAINING_SECONDS, TimeUnit.SECONDS);
            // A child process of the training run writes the cache.
            training.descendants().forEach(ProcessHandle::destroyForcibly);
            training.destroyForcibly();
            String log = Files.readString(logFile);
            // An incomplete run creates an incomplete cache. This happens if another run on this machine uses the same
            // addresses.
            if (ended && Files.exists(file) && !log.contains("could not complete")) return true;
            System.out.println("no cache for a quick start of the program: " + log);
            return false;
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /// Returns the program's class path, which consists of its jar and the libraries from the build.
    public static String classPath() {
        try {
            return Stream.concat(Stream.of(JAR), libraries().stream())
                    .map(Path::toString)
                    .collect(Collectors.joining(":"));
        } catch (IOException missing) {
            throw new UncheckedIOException(missing);
        }
    }

    /// Returns a digest of all inputs of the jar and its caches. The digest includes each library's size and
    /// modification time, because the JVM checks those too.
    private static String key() {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            digest.update(
                    (System.getProperty("java.home") + Runtime.version() + SERVER).getBytes(StandardCharsets.UTF_8));
            for (Path library : libraries())
                digest.update((library + " " + Files.size(library) + " " + Files.getLastModifiedTime(library))
                        .getBytes(StandardCharsets.UTF_8));
            for (Path path : classes()) {
                digest.update(path.toString().getBytes(StandardCharsets.UTF_8));
                if (Files.isRegularFile(path)) digest.update(Files.readAllBytes(path));
            }
            return HexFormat.of().formatHex(digest.digest(), 0, 8);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    private static boolean pack(Path jar) throws IOException {
        try (OutputStream out = Files.newOutputStream(jar);
                ZipOutputStream zip = new ZipOutputStream(out)) {
            // Include directory entries, because the program looks up some directories.
            for (Path path : classes()) {
                boolean directory = Files.isDirectory(path);
                zip.putNextEntry(new ZipEntry(CLASSES.relativize(path) + (directory ? "/" : "")));
                if (!directory) Files.copy(path, zip);
                zip.closeEntry();
            }
        }
        return true;
    }

    private static List<Path> classes() throws IOException {
        try (Stream<Path> all = Files.walk(CLASSES)) {
            return all.filter(path -> !path.equals(CLASSES)).sorted().toList();
        }
    }

    /// Returns the required libraries, without the optional ones that `Engines` loads.
    private static List<Path> libraries() throws IOException {
        try (Stream<Path> all = Files.list(Path.of("target", "lib"))) {
            return all.filter(Files::isRegularFile)
                    .map(Path::toAbsolutePath)
                    .sorted()
                    .toList();
        }
    }
}
