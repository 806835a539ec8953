package org.carrel.support;

import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;

/// A CRAN-style repository in a world-readable directory, built from the source archives of Debian's R packages. Each
/// archive is downloaded once into `target/cran`, using private apt package lists.
public final class LocalCran implements AutoCloseable {
    private static final Path CACHE = Path.of("target", "cran").toAbsolutePath();
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private final Path directory;
    private final Map<String, String> descriptions = new LinkedHashMap<>();

    /// @param names R package names, with dependencies first, such as `rprojroot` and then `here`
    public LocalCran(String... names) throws IOException, InterruptedException {
        fetch(List.of(names));
        directory = readable(Files.createTempDirectory(Path.of("/tmp"), "cran"));
        readable(Files.createDirectory(directory.resolve("src")));
        readable(Files.createDirectory(directory.resolve("src/contrib")));
        for (String name : names) add(name, cachedSource(name));
    }

    /// Returns the URL for the setting `publishing.cran` and for R's `repos` option.
    public String address() {
        return "file://" + directory;
    }

    public String version(String name) {
        return Pattern.compile("(?m)^Version:\\s*(\\S+)")
                .matcher(descriptions.get(name))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
    }

    public Path source(String name) {
        return directory.resolve("src/contrib/" + name + "_" + version(name) + ".tar.gz");
    }

    /// Adds a source archive as the package's current version, and moves the previous version to the repository's
    /// archive directory.
    public void add(String name, Path source) throws IOException {
        if (descriptions.containsKey(name)) {
            Path archive = readable(Files.createDirectories(directory.resolve("src/contrib/Archive/" + name)));
            readable(archive.getParent());
            Files.move(source(name), archive.resolve(source(name).getFileName()));
        }
        descriptions.put(name, description(source).strip() + "\n");
        readable(Files.copy(source, source(name)));
        readable(
                Files.writeString(directory.resolve("src/contrib/PACKAGES"), String.join("\n", descriptions.values())));
    }

    /// Gives each package a version that the machine does not have, so that a build must install it.
    public void raiseVersions() throws IOException, InterruptedException {
        String repack =
                "tar -xf \"$1\" && sed -i 's/^Version: [-.0-9]*/&.1/' */DESCRIPTION && rm -f */MD5 && tar -czf new.tgz */";
        for (String name : List.copyOf(descriptions.keySet())) {
            Path work = Files.createTempDirectory(directory, name);
            run(work, List.of("sh", "-c", repack, "sh", source(name).toString()));
            add(name, work.resolve("new.tgz"));
            remove(work);
        }
    }

    /// Installs all packages into the library, as on a publisher's computer.
    public void installInto(Path library) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("R", "CMD", "INSTALL", "--no-docs", "--no-byte-compile"));
        command.addAll(List.of("--no-test-load", "--library=" + Files.createDirectories(library)));
        for (String name : descriptions.keySet()) command.add(source(name).toString());
        run(library, command);
    }

    private static String description(Path source) throws IOException {
        try (InputStream file = Files.newInputStream(source);
                TarArchiveInputStream tar = new TarArchiveInputStream(new GZIPInputStream(file))) {
            for (TarArchiveEntry entry = tar.getNextEntry(); entry != null; entry = tar.getNextEntry())
                if (entry.getName().matches("[^/]+/DESCRIPTION"))
                    return new String(tar.readAllBytes(), StandardCharsets.UTF_8);
        }
        throw new IOException(source + " is no R package");
    }

    private static Path cachedSource(String name) {
        return CACHE.resolve(name + ".tar.gz");
    }

    private static String debian(String name) {
        return "r-cran-" + name.toLowerCase(Locale.ROOT);
    }

    private static synchronized void fetch(List<String> names) throws IOException, InterruptedException {
        Path lockFile = Files.createDirectories(CACHE).resolve("turn");
        try (FileChannel channel = FileChannel.open(lockFile, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                FileLock _ = channel.lock()) {
            List<String> lacking = names.stream()
                    .filter(name -> Files.notExists(cachedSource(name)))
                    .toList();
            if (lacking.isEmpty()) return;
            Path work = Files.createTempDirectory(CACHE, "apt");
            try {
                download(lacking, work);
            } finally {
                remove(work);
            }
        }
    }

    private static void download(List<String> names, Path work) throws IOException, InterruptedException {
        String known = run(work, List.of("apt-get", "indextargets", "--format", "$(ORIGIN) $(REPO_URI) $(RELEASE)"));
        String sources = known.lines()
                .filter(line -> line.matches("Debian \\S+ [a-z]+"))
                .distinct()
                .map(line -> "deb-src " + line.substring("Debian ".length()) + " main\n")
                .collect(Collectors.joining());
        if (sources.isEmpty()) throw new IOException("apt knows no mirror of Debian: run apt-get update");
        Files.createDirectories(work.resolve("lists/partial"));
        List<String> apt = List.of(
                "apt-get",
                "-qq",
                "-oAcquire::Retries=3",
                "-oDir::Etc::SourceList=" + Files.writeString(work.resolve("sources.list"), sources),
                "-oDir::Etc::SourceParts=-",
                "-oDir::State::Lists=" + work.resolve("lists"),
                "-oDir::Cache=" + work);
        run(work, Stream.concat(apt.stream(), Stream.of("update")).toList());
        List<String> command = new ArrayList<>(apt);
        command.addAll(List.of("source", "--download-only", "--tar-only"));
        names.forEach(name -> command.add(debian(name)));
        run(work, command);
        for (String name : names)
            try (var found = Files.newDirectoryStream(work, debian(name) + "_*.orig.tar.gz")) {
                Files.move(found.iterator().next(), cachedSource(name), StandardCopyOption.ATOMIC_MOVE);
            }
    }

    private static String run(Path in, List<String> command) throws IOException, InterruptedException {
        Path output = Files.createTempFile("cran", ".log");
        try {
            Process process = new ProcessBuilder(command)
                    .directory(in.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start();
            if (!process.waitFor(TIMEOUT)) process.destroyForcibly();
            if (process.waitFor() != 0) throw new IOException(command + " failed: " + Files.readString(output));
            return Files.readString(output);
        } finally {
            Files.delete(output);
        }
    }

    private static Path readable(Path path) throws IOException {
        return Files.setPosixFilePermissions(
                path, PosixFilePermissions.fromString(Files.isDirectory(path) ? "rwxr-xr-x" : "rw-r--r--"));
    }

    private static void remove(Path top) throws IOException {
        try (Stream<Path> all = Files.walk(top)) {
            for (Path path : all.sorted(Comparator.reverseOrder()).toList()) Files.delete(path);
        }
    }

    @Override
    public void close() throws IOException {
        remove(directory);
    }
}
