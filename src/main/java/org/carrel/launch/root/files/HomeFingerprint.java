package org.carrel.launch.root.files;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import org.carrel.base.child.ChildProgram;
import org.carrel.domain.home.HomeLabel;

/// Digests the change time (ctime) and the size of every entry in a home, with one `lstat` for each (ADR 153).
///
/// The kernel sets the change time at every write, rename, link, chmod and chown, and no program can keep it. A
/// folder's change time also covers the names in it. Digests are only compared for equality, so a clock that
/// was set back hides no change. Source: inode(7).
final class HomeFingerprint {
    /// This is shorter than `Starter.IDLE_TIMEOUT`, after which the client stops waiting.
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /// Any error output means doubt. The walk stops at the first entry that changed between `$2` and `$3`,
    /// because a second change could get the same timestamp. Replicas leave out `.cache`.
    private static final String SCRIPT = """
            cd "$1" || exit
            { find . -type d -path ./.cache -prune \\
                -o -newerct "@$2" ! -newerct "@$3" -fprintf /dev/stderr recent -quit \\
                -o -printf '%C@ %s,' || echo failed >&2; } | b2sum --length=256
            """;

    private HomeFingerprint() {}

    /// @param asOwner describes a program that runs with the rights of the home's owner
    /// @return an empty string if the home has a recent change, or could not be read completely
    static String of(Path home, Duration minAge, Function<List<String>, ChildProgram> asOwner)
            throws IOException, InterruptedException {
        Instant now = Instant.now();
        // Without the upper bound, a file from a clock that was once far ahead would count as recent for years.
        String until = seconds(now.plus(TIMEOUT).plus(minAge));
        List<String> command =
                List.of("/bin/sh", "-c", SCRIPT, "carrel-walk", home.toString(), seconds(now.minus(minAge)), until);
        // Matching a path is faster without multibyte characters.
        ChildProgram.Result walk =
                asOwner.apply(command).variable("LC_ALL", "C").run(TIMEOUT);
        boolean isCertain =
                walk.status() == 0 && walk.errors().isEmpty() && walk.output().matches("[0-9a-f]{64} +-\n");
        return isCertain ? walk.output().substring(0, HomeLabel.FINGERPRINT_CHARACTERS) : "";
    }

    private static String seconds(Instant time) {
        return String.format(Locale.ROOT, "%d.%09d", time.getEpochSecond(), time.getNano());
    }
}
