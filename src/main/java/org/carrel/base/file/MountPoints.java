package org.carrel.base.file;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Lists this machine's mount points. Source: proc(5), `/proc/self/mountinfo`.
public final class MountPoints {
    private static final Pattern OCTAL = Pattern.compile("\\\\([0-7]{3})");

    private MountPoints() {}

    /// @param directory an absolute path without symbolic links
    public static List<String> below(String directory) throws IOException {
        String inner = directory.endsWith("/") ? directory : directory + "/";
        return types().keySet().stream()
                .filter(mountPoint -> mountPoint.startsWith(inner))
                .toList();
    }

    /// Returns the mount point of the file system that contains an existing path.
    public static Path containing(Path path) throws IOException {
        Map<String, String> mounted = types();
        Path step = path.toRealPath();
        while (step.getParent() != null && !mounted.containsKey(step.toString())) step = step.getParent();
        return step;
    }

    /// Returns a mount point at or above the path that should have been mounted at boot, but is not. Source: fstab(5).
    public static Optional<Path> missingFor(Path path, Path fstab) throws IOException {
        if (!Files.isReadable(fstab)) return Optional.empty();
        Path real = realIfPresent(path);
        for (String line : Files.readAllLines(fstab, StandardCharsets.ISO_8859_1)) {
            String[] fields = line.strip().split("\\s+", 5);
            if (fields.length < 3 || fields[0].startsWith("#") || fields[1].equals("/")) continue;
            if (fields.length > 3 && List.of(fields[3].split(",")).contains("noauto")) continue;
            Path mountPoint = Path.of(decode(fields[1]));
            if ((path.startsWith(mountPoint) || real.startsWith(mountPoint))
                    && !types().containsKey(realIfPresent(mountPoint).toString())) return Optional.of(mountPoint);
        }
        return Optional.empty();
    }

    private static Path realIfPresent(Path path) throws IOException {
        return Files.exists(path) ? path.toRealPath() : path;
    }

    /// Returns the file system type of each mount point. Of several mounts at one path, the last one counts.
    public static Map<String, String> types() throws IOException {
        Map<String, String> types = new LinkedHashMap<>();
        for (String line : Files.readAllLines(Path.of("/proc/self/mountinfo"), StandardCharsets.ISO_8859_1)) {
            int type = line.indexOf(" - ") + " - ".length();
            types.put(decode(line.split(" ", 6)[4]), line.substring(type, line.indexOf(' ', type)));
        }
        return types;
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
