package org.carrel.server.workbench;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.carrel.base.BackgroundTask;
import org.carrel.base.Digests;

/// Installs the workbench from conda-forge, or from the mirror that the client's own configuration names.
/// @param lock has the format of `sha256sum`, with one line for each archive
record CondaSource(InstallHost host, PackageLock lock, Duration responseTimeout) implements WorkbenchSource {
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(15);
    private static final List<String> CLIENTS = List.of("micromamba", "mamba", "conda");
    private static final Pattern ARCHIVE = Pattern.compile("(\\S+)-([^-]+)-([^-]+)\\.(?:conda|tar\\.bz2)");
    /// The files in the home that hold the clients' settings and credentials.
    private static final List<String> SETTINGS =
            List.of(".condarc", ".mambarc", ".netrc", ".config", ".conda/.condarc", ".conda/condarc", ".mamba/auth");

    CondaSource(InstallHost host, PackageLock lock) {
        this(host, lock, RESPONSE_TIMEOUT);
    }

    @Override
    public String name() {
        return "conda";
    }

    @Override
    public boolean hasClient() {
        return CLIENTS.stream().flatMap(host::onPath).findAny().isPresent();
    }

    @Override
    public void install(Path prefix, Path scratch) throws IOException, InterruptedException {
        Path client = CLIENTS.stream()
                .flatMap(host::onPath)
                .findFirst()
                .orElseThrow(() -> new IOException("neither micromamba, mamba nor conda is on the PATH"));
        host.output().accept("installing JupyterLab from conda-forge with " + client.getFileName());
        Path specs = Files.write(
                scratch.resolve("specs.txt"),
                lock.entries().stream().map(CondaSource::specOf).toList());
        Path cache = Files.createDirectory(scratch.resolve("packages"));
        Map<String, String> variables = variables(cache, scratch);
        try {
            // Installing a package can run its code, so the hashes are checked between the two steps.
            download(command(client, prefix, specs, "--download-only"), variables, cache);
            verify(cache);
            host.run(command(client, prefix, specs, "--offline"), variables);
        } catch (IOException failed) {
            throw new IOException(client.getFileName() + " failed: " + failed.getMessage(), failed);
        }
    }

    private static String specOf(String entry) {
        return ARCHIVE.matcher(entry.substring(entry.lastIndexOf(' ') + 1)).replaceFirst("$1=$2=$3");
    }

    private static List<String> command(Path client, Path prefix, Path specs, String step) {
        return List.of(
                client.toString(),
                "create",
                "--yes",
                "--override-channels",
                "--channel=conda-forge",
                "--prefix=" + prefix,
                "--file=" + specs,
                step);
    }

    private Map<String, String> variables(Path cache, Path scratch) throws IOException {
        return Map.of(
                "CONDA_PKGS_DIRS", cache.toString(),
                "XDG_CACHE_HOME", scratch.resolve("cache").toString(),
                "HOME", createHome(scratch.resolve("home")).toString());
    }

    /// The clients try several URLs, each with retries, so their own timeouts add up to minutes. A client that has
    /// reached its channel stores the channel's index in the cache.
    private void download(List<String> command, Map<String, String> variables, Path cache)
            throws IOException, InterruptedException {
        BackgroundTask<String> client = BackgroundTask.start("conda-download", () -> host.run(command, variables));
        try {
            if (!client.awaitEnd(responseTimeout) && isEmpty(cache))
                throw new IOException("conda-forge did not respond within " + responseTimeout.toSeconds() + " seconds");
            client.result();
        } finally {
            client.cancel();
        }
    }

    private static boolean isEmpty(Path cache) throws IOException {
        try (Stream<Path> files =
                Files.find(cache, Integer.MAX_VALUE, (_, it) -> it.isRegularFile() && it.size() > 0)) {
            return files.findAny().isEmpty();
        } catch (UncheckedIOException renamedByClient) {
            return false;
        }
    }

    /// Micromamba lists every environment in `~/.conda`, and has no option against that. It therefore gets another
    /// home, with links to the user's settings.
    private Path createHome(Path home) throws IOException {
        Path own = Path.of(host.environment().getOrDefault("HOME", "/nonexistent"));
        Files.createDirectory(home);
        for (String file : SETTINGS) {
            if (!Files.exists(own.resolve(file))) continue;
            Files.createDirectories(home.resolve(file).getParent());
            Files.createSymbolicLink(home.resolve(file), own.resolve(file).toAbsolutePath());
        }
        return home;
    }

    /// Requires that the cache has every archive of the lock, and no other.
    private void verify(Path cache) throws IOException {
        Set<String> missing = new TreeSet<>(lock.entries());
        for (Path archive : archivesIn(cache))
            if (!missing.remove(sha256(archive) + "  " + archive.getFileName()))
                throw new IOException(archive.getFileName() + " does not have a hash that Carrel expects");
        if (!missing.isEmpty()) throw new IOException(specOf(missing.iterator().next()) + " was not downloaded");
    }

    /// Micromamba stores the archives in subdirectories that are named after their URLs.
    private static List<Path> archivesIn(Path cache) throws IOException {
        try (Stream<Path> files = Files.walk(cache)) {
            return files.filter(
                            it -> ARCHIVE.matcher(it.getFileName().toString()).matches())
                    .toList();
        }
    }

    private static String sha256(Path file) throws IOException {
        MessageDigest digest = Digests.sha256();
        try (InputStream in = new DigestInputStream(Files.newInputStream(file), digest)) {
            in.transferTo(OutputStream.nullOutputStream());
        }
        return HexFormat.of().formatHex(digest.digest());
    }
}
