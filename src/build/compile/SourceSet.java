import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/// A tree of Java sources, and a record of the version of each source that its classes were compiled from. The paths
/// of sources are relative to the root of the tree.
///
/// The record is stored beside the output directory. Its first line identifies the compiler and the libraries. Each
/// further line has a source, a checksum of its content, and the time of its class. The time reveals a class that
/// Maven or an IDE has replaced or deleted.
final class SourceSet {
    private static final String OUTDATED = "outdated";

    private final Path sources;
    private final Path output;
    private final Path recordFile;
    private final Map<Path, String> versions = new TreeMap<>();
    private String toolchain = "";

    SourceSet(Path sources, Path output) throws IOException {
        this.sources = sources;
        this.output = output;
        recordFile = Path.of(output + ".sources");
        if (!Files.exists(recordFile)) return;
        List<String> lines = Files.readAllLines(recordFile);
        toolchain = lines.getFirst();
        for (String line : lines.subList(1, lines.size())) {
            String[] fields = line.split("\t", 2);
            versions.put(Path.of(fields[0]), fields[1]);
        }
    }

    Path sources() {
        return sources;
    }

    Path output() {
        return output;
    }

    boolean isEmpty() {
        return versions.isEmpty();
    }

    List<Path> compiledSources() {
        return List.copyOf(versions.keySet());
    }

    /// Starts again from nothing if the classes were not built with this compiler and these libraries.
    /// @return whether the set is empty now
    boolean forgetUnlessBuiltWith(String description) throws IOException {
        String wanted = checksum(description.getBytes(StandardCharsets.UTF_8));
        if (!wanted.equals(toolchain) || isEmpty()) {
            forgetAll();
            Resources.deleteTree(output);
            toolchain = wanted;
        }
        Files.createDirectories(output);
        return isEmpty();
    }

    void forgetAll() throws IOException {
        versions.clear();
        Files.deleteIfExists(recordFile);
    }

    List<Path> removedSources() {
        return versions.keySet().stream()
                .filter(source -> !Files.exists(sources.resolve(source)))
                .toList();
    }

    /// Returns the sources that must be compiled, each with the checksum of its present content.
    Map<Path, String> outdatedSources() throws IOException {
        Map<Path, String> outdated = new TreeMap<>();
        try (Stream<Path> all = Files.walk(sources)) {
            for (Path file : all.filter(SourceSet::isSource).toList()) {
                Path source = sources.relativize(file);
                String checksum = checksum(Files.readAllBytes(file));
                if (!version(source, checksum).equals(versions.get(source))) outdated.put(source, checksum);
            }
        }
        return outdated;
    }

    void markOutdated(List<Path> dependents) throws IOException {
        if (dependents.isEmpty()) return;
        dependents.forEach(source -> versions.put(source, OUTDATED));
        save();
    }

    /// Deletes the classes of the sources.
    void remove(List<Path> obsolete) throws IOException {
        if (obsolete.isEmpty()) return;
        ClassFiles classes = new ClassFiles(output);
        for (Path source : obsolete) for (Path file : classes.filesOf(source)) Files.delete(file);
        obsolete.forEach(versions::remove);
        save();
    }

    /// @param checksums taken before the compiler read the sources, so that an edit in between causes another round
    void record(Map<Path, String> checksums) throws IOException {
        for (var compiled : checksums.entrySet())
            versions.put(compiled.getKey(), version(compiled.getKey(), compiled.getValue()));
        save();
    }

    private String version(Path source, String checksum) {
        return checksum + "\t"
                + output.resolve(source.toString().replace(".java", ".class"))
                        .toFile()
                        .lastModified();
    }

    private void save() throws IOException {
        List<String> lines = new ArrayList<>(List.of(toolchain));
        versions.forEach((source, version) -> lines.add(source + "\t" + version));
        Path next = Files.write(Path.of(recordFile + ".new"), lines);
        Files.move(next, recordFile, StandardCopyOption.ATOMIC_MOVE);
    }

    /// Editors keep locks and drafts in hidden files.
    private static boolean isSource(Path file) {
        String name = file.getFileName().toString();
        return name.endsWith(".java") && !name.startsWith(".");
    }

    private static String checksum(byte[] content) {
        CRC32C checksum = new CRC32C();
        checksum.update(content);
        return content.length + "-" + checksum.getValue();
    }
}
