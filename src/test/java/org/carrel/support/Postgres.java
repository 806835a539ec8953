package org.carrel.support;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// Runs a real PostgreSQL server with its own data directory on a loopback port until this object is closed. PostgreSQL
/// refuses to run as root, so under root it runs as the user `postgres`.
public final class Postgres implements AutoCloseable {
    public static final String USER = "carrel";
    public static final String PASSWORD = "a-word-for-tests";
    private static final Path VERSIONS = Path.of("/usr/lib/postgresql");

    private final Path directory;
    private final int port;
    private Process process;

    private Postgres(Path directory, int port, Process process) {
        this.directory = directory;
        this.port = port;
        this.process = process;
    }

    public static Postgres open() throws Exception {
        Path directory = Files.createTempDirectory(Path.of("/tmp"), "pg");
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxrwxrwx"));
        Path password = Files.writeString(directory.resolve("password"), PASSWORD);
        List<String> arguments = List.of("--auth=scram-sha-256", "--username=" + USER, "--pwfile=" + password);
        run(directory, "initdb", arguments, "--no-sync", "--encoding=UTF8", "--locale=C", "-D", data(directory));
        int port = FreePort.next();
        Postgres postgres = new Postgres(directory, port, start(directory, port));
        postgres.awaitReady();
        return postgres;
    }

    /// Returns the JDBC URL of the default database.
    public String url() {
        return "jdbc:postgresql://127.0.0.1:" + port + "/postgres";
    }

    /// Performs a fast shutdown, which disconnects all clients.
    public void stop() throws Exception {
        new ProcessBuilder("kill", "-INT", Long.toString(process.pid())).start().waitFor();
        if (!process.waitFor(30, TimeUnit.SECONDS)) process.destroyForcibly().waitFor();
    }

    public void startAgain() throws Exception {
        process = start(directory, port);
        awaitReady();
    }

    private void awaitReady() throws Exception {
        Await.until(
                "PostgreSQL answers",
                Duration.ofSeconds(60),
                () -> new ProcessBuilder(program("pg_isready"), "-q", "-h", "127.0.0.1", "-p", Integer.toString(port))
                                .start()
                                .waitFor()
                        == 0);
    }

    private static Process start(Path directory, int port) throws IOException {
        return processBuilder(
                        directory,
                        "postgres",
                        List.of("-D", data(directory), "-h", "127.0.0.1", "-p", Integer.toString(port)))
                .start();
    }

    private static void run(Path directory, String program, List<String> arguments, String... more) throws Exception {
        List<String> all = new ArrayList<>(arguments);
        all.addAll(List.of(more));
        int status = processBuilder(directory, program, all).start().waitFor();
        if (status != 0) throw new AssertionError(program + ": " + Files.readString(directory.resolve("output")));
    }

    private static ProcessBuilder processBuilder(Path directory, String program, List<String> arguments) {
        List<String> command = new ArrayList<>();
        if (System.getProperty("user.name").equals("root"))
            command.addAll(List.of("setpriv", "--reuid=postgres", "--regid=postgres", "--clear-groups"));
        command.add(program(program));
        if (program.equals("postgres"))
            command.addAll(List.of("-c", "fsync=off", "-c", "unix_socket_directories=", "-c", "shared_buffers=16MB"));
        command.addAll(arguments);
        return new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        directory.resolve("output").toFile()));
    }

    private static String data(Path directory) {
        return directory.resolve("data").toString();
    }

    private static String program(String name) {
        return newest().orElseThrow().resolve("bin").resolve(name).toString();
    }

    static boolean isInstalled() {
        return newest().isPresent();
    }

    private static Optional<Path> newest() {
        if (!Files.isDirectory(VERSIONS)) return Optional.empty();
        try (Stream<Path> versions = Files.list(VERSIONS)) {
            return versions.filter(version -> Files.exists(version.resolve("bin/initdb")))
                    .max(Comparator.comparing(Path::toString));
        } catch (IOException none) {
            return Optional.empty();
        }
    }

    @Override
    public void close() throws Exception {
        stop();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) Files.deleteIfExists(file);
        }
    }
}
