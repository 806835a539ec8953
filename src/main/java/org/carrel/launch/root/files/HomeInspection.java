package org.carrel.launch.root.files;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.carrel.base.child.ChildProgram;
import org.carrel.domain.home.HomeContents;

/// Measures a home before it moves, and looks for anything that a copy would leave behind.
final class HomeInspection {
    /// This is shorter than `Starter.IDLE_TIMEOUT`, after which the client stops waiting.
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private static final int MAX_PATH_CHARACTERS = 200;

    /// Prints "KIB ENTRIES PATH". The path is that of the first device, mount point or unreadable entry.
    private static final String SCRIPT = """
        cd "$1" || exit
        find . -xdev \\( -type b -o -type c -o ! -type l ! -readable -o -type d ! -executable \\) \\
          -printf '0 - %P\\0' -quit -o -type d -printf '%k %D %P\\0' -o -printf '%k\\0' |
          perl -0ne 'chomp; my ($kib, $device, $path) = split / /, $_, 3; $sum += $kib; $first //= $device;
            $obstacle //= $path if defined $device && $device ne $first;
            END { print $sum + 0, " $. ", $obstacle // "" }'
        """;

    private HomeInspection() {}

    /// @param asOwner describes a program that runs with the rights of the home's owner
    static HomeContents of(Path home, Function<List<String>, ChildProgram> asOwner)
            throws IOException, InterruptedException {
        List<String> command = List.of("/bin/sh", "-c", SCRIPT, "carrel-walk", home.toString());
        ChildProgram.Result walk =
                asOwner.apply(command).variable("LC_ALL", "C").run(TIMEOUT);
        String[] fields = walk.output().split(" ", 3);
        if (walk.status() != 0 || fields.length < 3 || !(fields[0] + " " + fields[1]).matches("\\d{1,15} \\d{1,15}"))
            throw walk.failure("could not read " + home);
        String path = fields[2]
                .substring(0, Math.min(fields[2].length(), MAX_PATH_CHARACTERS))
                .replaceAll("\\p{Cc}", "?");
        String obstacle = path.isEmpty() ? "" : path + " is unreadable, or is a device or a mount point";
        return new HomeContents(Long.parseLong(fields[0]) << 10, Long.parseLong(fields[1]), obstacle);
    }
}
