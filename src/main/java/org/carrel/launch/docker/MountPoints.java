package org.carrel.launch.docker;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Lists this machine's mount points. Source: proc(5), `/proc/self/mountinfo`.
final class MountPoints {
    private static final Pattern OCTAL = Pattern.compile("\\\\([0-7]{3})");

    private MountPoints() {}

    /// @param directory an absolute path without symbolic links
    static List<String> below(String directory) throws IOException {
        String inner = directory.endsWith("/") ? directory : directory + "/";
        try (Stream<String> lines = Files.lines(Path.of("/proc/self/mountinfo"), StandardCharsets.ISO_8859_1)) {
            return lines.map(line -> decode(line.split(" ", 6)[4]))
                    .filter(mountPoint -> mountPoint.startsWith(inner))
                    .distinct()
                    .toList();
        }
    }

    /// Decodes a mount point. The kernel writes spaces and similar characters as octal escapes, and all other
    /// characters as raw bytes.
    private static String decode(String written) {
        String bytes = OCTAL.matcher(written)
                .replaceAll(
                        octal -> Matcher.quoteReplacement(String.valueOf((char) Integer.parseInt(octal.group(1), 8))));
        return new String(bytes.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
    }
}
