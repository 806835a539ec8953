package org.carrel.feature.publishing.build;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.carrel.base.file.TextFile;
import org.carrel.feature.publishing.service.PublishRefusal;

/// Reads files from an unpacked app upload or from a build step's output. The file names are treated as untrusted
/// input.
record BundleFiles(Path root) {
    /// The maximum size of a manifest, a lock file or a requirements file.
    private static final int MAX_TEXT_BYTES = 8 << 20;
    private static final int MAX_NAME_LENGTH = 1000;
    private static final int HEAD_BYTES = 256 << 10;

    /// Returns whether the name refers to a regular file inside the bundle.
    boolean has(String name) {
        if (name.length() > MAX_NAME_LENGTH
                || name.startsWith("/")
                || name.chars().anyMatch(Character::isISOControl)) return false;
        return !List.of(name.split("/")).contains("..") && Files.isRegularFile(root.resolve(name));
    }

    Optional<byte[]> bytes(String name) throws IOException, PublishRefusal {
        return bytes(name, MAX_TEXT_BYTES);
    }

    Optional<byte[]> bytes(String name, int maxBytes) throws IOException, PublishRefusal {
        if (!has(name)) return Optional.empty();
        if (Files.size(root.resolve(name)) > maxBytes)
            throw new PublishRefusal(413, name + " is larger than the limit of " + (maxBytes >> 20) + " MiB");
        return Optional.of(Files.readAllBytes(root.resolve(name)));
    }

    /// Returns the start of a text file, or an empty string if the file does not exist.
    String readHead(String name) throws IOException {
        if (!has(name)) return "";
        try (var in = Files.newInputStream(root.resolve(name))) {
            return text(in.readNBytes(HEAD_BYTES));
        }
    }

    static String text(byte[] bytes) {
        return TextFile.decodeUtf8OrUtf16(bytes);
    }

    /// Returns the app's main file, or `module:object` for some Python apps. Returns an empty string if the kind
    /// has no entry point.
    /// @param declared the entry point in the manifest, which may be empty
    String entry(PublishedKind mode, String declared) throws IOException, PublishRefusal {
        if (mode.defaultEntries().isEmpty()) return "";
        String name = declared.replaceFirst("^\\./", "");
        boolean isModule =
                mode.hasModuleEntry() && name.length() <= MAX_NAME_LENGTH && name.matches("(?U)\\w[\\w./:-]*");
        if (has(name) || isModule) return name;
        if (!name.isEmpty())
            throw PublishRefusal.badRequest(
                    "manifest.json specifies " + name + " as the main file, but the bundle does not contain"
                            + " that file; add the file and publish again");
        List<String> existing;
        try (Stream<Path> all = Files.list(root)) {
            existing = all.map(it -> String.valueOf(it.getFileName()))
                    .filter(this::has)
                    .sorted()
                    .toList();
        }
        return mode.defaultEntries().stream()
                .map(pattern ->
                        Pattern.compile("(?i)" + pattern.replace(".", "\\.").replace("*", "[^._].*")))
                .flatMap(pattern -> existing.stream().filter(pattern.asMatchPredicate()))
                .findFirst()
                .orElseThrow(() -> PublishRefusal.badRequest(
                        "the bundle has no main file; add one of these: " + String.join(", ", mode.defaultEntries())));
    }
}
