package org.carrel.feature.publishing.build;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.carrel.feature.publishing.service.PublishRefusal;

/// The files of an unpacked bundle, or of what a job has made, by names that a stranger gives.
record BundleFiles(Path top) {
    /// of a manifest, a lock file or a list of requirements
    private static final int TEXT_MOST = 8 << 20;
    private static final int NAME_MOST = 1000;
    private static final int BEGINNING_BYTES = 256 << 10;

    /// Whether it is a file, and of the bundle.
    boolean has(String name) {
        if (name.length() > NAME_MOST || name.startsWith("/") || name.chars().anyMatch(Character::isISOControl))
            return false;
        return !List.of(name.split("/")).contains("..") && Files.isRegularFile(top.resolve(name));
    }

    Optional<byte[]> bytes(String name) throws IOException, PublishRefusal {
        return bytes(name, TEXT_MOST);
    }

    Optional<byte[]> bytes(String name, int most) throws IOException, PublishRefusal {
        if (!has(name)) return Optional.empty();
        if (Files.size(top.resolve(name)) > most)
            throw new PublishRefusal(413, name + " is larger than the limit of " + (most >> 20) + " MiB");
        return Optional.of(Files.readAllBytes(top.resolve(name)));
    }

    /// Empty if the file does not exist.
    String beginningOf(String name) throws IOException {
        if (!has(name)) return "";
        try (var in = Files.newInputStream(top.resolve(name))) {
            return text(in.readNBytes(BEGINNING_BYTES));
        }
    }

    /// As editors and shells of Windows write it too.
    static String text(byte[] bytes) {
        boolean isWide = bytes.length > 1 && (bytes[0] & bytes[1] & 0xfe) == 0xfe;
        return new String(bytes, isWide ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8).replaceFirst("^\uFEFF", "");
    }

    /// The file that an app begins with; of Python's apps perhaps `module:object`.
    /// @param named by the manifest; may be empty
    /// @return empty for a kind that has none
    String entry(PublishedKind mode, String named) throws IOException, PublishRefusal {
        if (mode.usualEntries().isEmpty()) return "";
        String name = named.replaceFirst("^\\./", "");
        boolean isModule = mode.beginsWithModule() && name.length() <= NAME_MOST && name.matches("(?U)\\w[\\w./:-]*");
        if (has(name) || isModule) return name;
        if (!name.isEmpty())
            throw new PublishRefusal(
                    400,
                    "manifest.json specifies " + name + " as the main file, but the bundle does not contain"
                            + " that file; add the file and publish again");
        List<String> there;
        try (Stream<Path> all = Files.list(top)) {
            there = all.map(it -> String.valueOf(it.getFileName()))
                    .filter(this::has)
                    .sorted()
                    .toList();
        }
        return mode.usualEntries().stream()
                .map(usual -> Pattern.compile("(?i)" + usual.replace(".", "\\.").replace("*", "[^._].*")))
                .flatMap(usual -> there.stream().filter(usual.asMatchPredicate()))
                .findFirst()
                .orElseThrow(() -> new PublishRefusal(
                        400,
                        "the bundle has no main file; add one of these: " + String.join(", ", mode.usualEntries())));
    }
}
