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

/// The program as a jar, which it is for its users too. One that gives up root keeps the jars it has open; classes in a
/// directory it couldn't read any more, when the checkout lies where only root may look, as below /root.
public final class ProgramJar {
    private static final String MAIN = "org.carrel.main.Main";
    private static final List<String> SERVER = flags("SERVER");
    private static final List<String> NO_PROFILES =
            List.of("-XX:+UnlockDiagnosticVMOptions", "-XX:+IgnoreUnrecognizedVMOptions", "-XX:-AOTRecordTraining");
    private static final int TRAINING_SECONDS = 120;
    private static final Path CLASSES = Path.of("target", "classes");

    private static final MadeOnce MADE = new MadeOnce(key());
    private static final Path JAR = MADE.file("carrel.jar", ProgramJar::pack).orElseThrow();

    static {
        // the libraries that only some settings need, where the program looks for them
        MADE.file("lib", link -> {
            Files.createSymbolicLink(link, Path.of("target", "lib").toAbsolutePath());
            return true;
        });
    }

    private ProgramJar() {}

    /// How the program is started, as the script `carrel` does it: the same flags, and the cache that it makes at
    /// its first start. A start takes half the time with it, and these tests start it more than a hundred times.
    /// The optimizing compiler is off because it costs more than it saves in a minute. The script delays
    /// compilation only to hold that compiler back, so the delay is left out too.
    public static List<String> java() {
        List<String> command = new ArrayList<>(common());
        command.addAll(SERVER);
        for (String more : List.of("FRUGAL", "CURVES")) command.addAll(flags(more));
        command.addAll(List.of("-XX:TieredStopAtLevel=1", "-Xmx512m"));
        command.addAll(cached());
        StarterCache.FILE.ifPresent(file -> command.add("-Dcarrel.starter.aot=" + file));
        command.addAll(List.of("-cp", classPath(), MAIN));
        return command;
    }

    /// The same command, knowing a script as the program does that `carrel` started: who takes its place, and the other
    /// nodes of a demo, then start with the flags of a server too.
    /// @param command as `java()` or `command()` give it
    public static List<String> withScript(List<String> command) {
        List<String> with = new ArrayList<>(command);
        with.add(1, "-Dcarrel.program=" + Script.FILE);
        return with;
    }

    private static final class Script {
        static final Path FILE = write(java());

        private static Path write(List<String> server) {
            String words = server.stream().skip(1).map(word -> "'" + word + "'").collect(Collectors.joining(" "));
            String text =
                    "#!/bin/sh\nexec '%s' -Dcarrel.program=\"$0\" %s \"$@\"\n".formatted(server.getFirst(), words);
            return MADE.file(
                            "carrel-" + Integer.toHexString(text.hashCode()),
                            file -> Files.writeString(file, text).toFile().setExecutable(true))
                    .orElseThrow();
        }
    }

    /// How a short command is started: without the cache, which would bring all of a server along.
    public static List<String> command() {
        List<String> command = new ArrayList<>(common());
        command.addAll(List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
        Cache.FILE.ifPresent(file -> command.add("-Dcarrel.aot=" + file));
        command.addAll(List.of("-cp", classPath(), MAIN));
        return command;
    }

    /// How a test's own `main` is started that is made of parts of the program, with the program's cache.
    /// @param flags of the JVM
    public static List<String> beside(Class<?> main, String... flags) {
        List<String> command = new ArrayList<>(common());
        for (String more : List.of("FRUGAL", "CURVES")) command.addAll(flags(more));
        command.addAll(List.of(flags));
        command.addAll(cached());
        command.addAll(List.of(
                "-cp", classPath() + ":" + Path.of("target", "test-classes").toAbsolutePath(), main.getName()));
        return command;
    }

    /// Words for the JVM as they stand in the script, by the name of its variable.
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

    private static List<String> cached() {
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

    /// Made when the first program is started; empty when it could not be made: then each start takes longer.
    private static final class Cache {
        static final Optional<Path> FILE = MADE.file("carrel.aot", file -> {
            List<String> command = new ArrayList<>(common());
            command.addAll(SERVER);
            command.addAll(NO_PROFILES);
            command.addAll(List.of("-XX:AOTCacheOutput=" + file, "-cp", classPath(), MAIN, "warm"));
            return train(command, file);
        });
    }

    /// Root's starter has one of its own.
    private static final class StarterCache {
        static final Optional<Path> FILE = System.getProperty("user.name").equals("root")
                ? MADE.file("starter.aot", StarterCache::make)
                : Optional.empty();

        private static boolean make(Path file) throws IOException {
            List<String> command = new ArrayList<>(common());
            command.addAll(List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-cp", classPath(), MAIN));
            command.addAll(List.of("warm", "--starter", file.toString()));
            return train(command, file);
        }
    }

    /// @param file the cache that comes of it
    private static boolean train(List<String> command, Path file) throws IOException {
        Path said = Path.of(file + ".log");
        try {
            Process training = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(said.toFile())
                    .start();
            boolean ended = training.waitFor(TRAINING_SECONDS, TimeUnit.SECONDS);
            // the cache is written by a child of the training run
            training.descendants().forEach(ProcessHandle::destroyForcibly);
            training.destroyForcibly();
            String log = Files.readString(said);
            // half a run makes half a cache: another one on this machine had its addresses
            if (ended && Files.exists(file) && !log.contains("could not complete")) return true;
            System.out.println("no cache for a quick start of the program: " + log);
            return false;
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /// class path of the program: its own jar, and the libraries as a build puts them beside it
    public static String classPath() {
        try {
            return Stream.concat(Stream.of(JAR), libraries().stream())
                    .map(Path::toString)
                    .collect(Collectors.joining(":"));
        } catch (IOException missing) {
            throw new UncheckedIOException(missing);
        }
    }

    /// Of all that the jar and its caches are made of: the JVM compares time and size of each library, too.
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
            // with its directories: the program looks for some of them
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

    /// Beside them lies what only some need: `Engines`.
    private static List<Path> libraries() throws IOException {
        try (Stream<Path> all = Files.list(Path.of("target", "lib"))) {
            return all.filter(Files::isRegularFile)
                    .map(Path::toAbsolutePath)
                    .sorted()
                    .toList();
        }
    }
}
