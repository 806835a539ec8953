package org.carrel.config.detection;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.carrel.base.json.Json;

/// Builds the manifest that `carrel publish` would send, for a directory that is already on the server.
public final class DirectoryManifest {
    private static final int MAX_LISTED_FILES = 10_000;
    private static final int MAX_READ_FILES = 200;
    private static final Pattern RELEVANT =
            Pattern.compile("(?i)[^.].*\\.(r|py|[rq]md|ipynb|html?)|_quarto\\.ya?ml|manifest\\.json");
    /// Matches files that are not enough to make a directory an app, such as a README. Directories of shared code
    /// or data often contain such files. Treating those directories as apps would expose them to all users.
    private static final Pattern NOT_AN_APP =
            Pattern.compile("(?i)readme\\..*|_.*md|server\\.r|(?!index\\.).*\\.html?");

    private DirectoryManifest() {}

    /// Returns whether the directory appears to be an app, even if its main file is ambiguous. Returns false if the
    /// directory cannot be read.
    public static boolean isApp(Path directory) {
        try {
            return existing(directory).isPresent()
                    || !Entrypoint.candidates(AppFiles.only(directory, relevantFiles(directory)), Optional.empty())
                            .stream()
                            .allMatch(NOT_AN_APP.asMatchPredicate());
        } catch (IOException unreadable) {
            return false;
        }
    }

    /// Returns the manifest as JSON.
    /// @param framework the name of a `BundleKind`
    /// @param entrypoint a file, or `module:object`
    public static byte[] of(Path directory, Optional<String> framework, Optional<String> entrypoint)
            throws IOException, UnpublishableException {
        Optional<Manifest> existing = existing(directory);
        if (existing.isPresent() && framework.isEmpty() && entrypoint.isEmpty())
            return Json.bytes(existing.get().json());
        List<Path> selected = new ArrayList<>(relevantFiles(directory));
        entrypoint.stream()
                .flatMap(Entrypoint::possibleFiles)
                .map(file -> directory.resolve(file).normalize())
                .filter(file -> file.startsWith(directory.normalize()) && Files.isRegularFile(file))
                .forEach(selected::add);
        AppFiles files = AppFiles.only(directory, selected);
        try {
            Manifest generated =
                    Manifest.of(files, Entrypoint.of(files, framework.flatMap(BundleKind::fromName), entrypoint));
            return Json.bytes(
                    existing.map(generated::hidingCodeLike).orElse(generated).json());
        } catch (UnpublishableException unclear) {
            // On the server, settings take the place of the options of `carrel publish`.
            throw new UnpublishableException(String.valueOf(unclear.getMessage())
                    .replace("--entrypoint", "the setting `entrypoint`")
                    .replace("--kind", "the setting `framework`"));
        }
    }

    /// Lists the files that app detection may read, without opening them.
    public static List<Path> relevantFiles(Path directory) {
        return candidateFiles(directory).stream()
                .filter(Files::isRegularFile)
                .limit(MAX_READ_FILES)
                .toList();
    }

    /// Lists the paths at which app detection looks for files. The files need not exist.
    public static List<Path> candidateFiles(Path directory) {
        try (Stream<Path> top = Files.list(directory)) {
            return Stream.concat(
                            top.limit(MAX_LISTED_FILES).map(DirectoryManifest::orPackageFile),
                            Entrypoint.NESTED_MAIN_FILES.stream().map(directory::resolve))
                    .filter(file ->
                            RELEVANT.matcher(file.getFileName().toString()).matches())
                    .sorted(Comparator.comparing((Path file) -> !Entrypoint.hasConventionalName(
                                    file.getFileName().toString()))
                            .thenComparing(Comparator.naturalOrder()))
                    .distinct()
                    .toList();
        } catch (IOException | UncheckedIOException unreadable) {
            return List.of();
        }
    }

    private static Optional<Manifest> existing(Path directory) throws IOException {
        Path file = directory.resolve(Manifest.FILE);
        try {
            return Files.isRegularFile(file) ? Optional.of(Manifest.read(file)) : Optional.empty();
        } catch (UnpublishableException unrelated) {
            // Web app manifests have the same file name.
            return Optional.empty();
        }
    }

    /// If the entry's name has no extension, returns its `__init__.py`, because the entry may be a Python package.
    /// Otherwise returns the entry itself.
    private static Path orPackageFile(Path entry) {
        return entry.getFileName().toString().contains(".") ? entry : entry.resolve("__init__.py");
    }
}
