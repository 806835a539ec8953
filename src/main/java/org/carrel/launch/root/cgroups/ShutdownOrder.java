package org.carrel.launch.root.cgroups;

import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// Chooses the systemd units that must stay up until a session has ended, so that the session can still save its work
/// during a shutdown. Source: systemd.unit(5), "Before=, After=" and "String Escaping for Inclusion in Unit Names".
///
/// Only the table of mounts is used, because resolving a path blocks while a file server hangs. A mount that is still
/// pending is not in that table, and therefore cannot delay a session's start.
final class ShutdownOrder {
    static final int MAX_MOUNTS = 64;
    private static final int MAX_UNIT_NAME_LENGTH = 255;
    private static final Set<String> TYPES_WITHOUT_WORK =
            Set.of("autofs", "nsfs", "overlay", "ramfs", "squashfs", "tmpfs");
    private static final List<String> KERNEL_DIRECTORIES = List.of("/dev/", "/proc/", "/sys/");

    private ShutdownOrder() {}

    /// @param mounts the file system type of each mount point
    /// @param home the session's home, whose mounts are preferred if there are too many
    static List<String> unitsToKeep(Map<String, String> mounts, String home) {
        Stream<String> mountUnits = mounts.entrySet().stream()
                .filter(mount -> !mount.getKey().equals("/") && !TYPES_WITHOUT_WORK.contains(mount.getValue()))
                .map(Map.Entry::getKey)
                .filter(path -> KERNEL_DIRECTORIES.stream().noneMatch((path + "/")::startsWith))
                .sorted(Comparator.comparing(path -> !(home + "/").startsWith(path + "/")))
                .map(ShutdownOrder::unitOf)
                .filter(unit -> unit.length() <= MAX_UNIT_NAME_LENGTH)
                .limit(MAX_MOUNTS);
        return Stream.concat(Stream.of("network.target"), mountUnits).toList();
    }

    private static String unitOf(String mountPoint) {
        StringBuilder name = new StringBuilder();
        for (byte next : mountPoint.substring(1).getBytes(StandardCharsets.UTF_8)) {
            boolean isPlain = Character.isLetterOrDigit(next) || next == ':' || next == '_';
            if (next == '/') name.append('-');
            else if (isPlain || (next == '.' && !name.isEmpty())) name.append((char) next);
            else name.append("\\x").append(HexFormat.of().toHexDigits(next));
        }
        return name + ".mount";
    }
}
