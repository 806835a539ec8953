package org.carrel.launch.root.accounts;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.user.UidRange;
import org.carrel.launch.root.host.Directories;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The second range of uids, from the setting `sessions.extra-uids` (docs/adr/0136).
///
/// The range applies to the whole process, as the first range does, because every check of a file's or a process's
/// owner depends on it. It comes only from the settings that root has read.
public final class ExtraUids {
    private static final Logger log = LoggerFactory.getLogger(ExtraUids.class);
    private static final Path ETC = Path.of("/etc");
    private static final String NUMBER = "[0-9]{1,10}";

    private static volatile Optional<UidRange> active = Optional.empty();

    private ExtraUids() {}

    /// Makes the configured range Carrel's, unless the machine uses a part of it. Such a conflict can arise long
    /// after the setting was made, so it must not stop the users of the first range.
    public static void activate(Directories directories) {
        Optional<String> problem = problem(directories);
        if (problem.isPresent()) log.error("could not use the second range of uids reason=\"{}\"", problem.get());
        else if (directories.extraUids().isPresent()) active = directories.extraUids();
    }

    static boolean contains(int uid) {
        return active.filter(range -> range.contains(uid)).isPresent();
    }

    static int size() {
        return active.map(range -> range.last() - range.first() + 1).orElse(0);
    }

    /// Returns the range for a new assignment.
    /// @throws IOException if the machine has started to use a part of the range
    static Optional<UidRange> assignable() throws IOException {
        Optional<UidRange> range = active;
        Optional<String> problem = range.flatMap(it -> problem(it, ETC));
        if (problem.isPresent()) throw new IOException(problem.get());
        return range;
    }

    /// Returns why this machine cannot use the configured range, if there is a reason.
    public static Optional<String> problem(Directories directories) {
        return directories.extraUids().flatMap(range -> problem(range, ETC));
    }

    /// Groups count too, because each uid is also its user's gid. Directory services such as LDAP cannot be listed
    /// quickly, so `Uids` looks up each uid there before it assigns the uid.
    static Optional<String> problem(UidRange range, Path etc) {
        for (String name : List.of("passwd", "group", "subuid", "subgid")) {
            Path file = etc.resolve(name);
            try {
                Optional<String> entry = firstOverlap(range, file, name.startsWith("sub"));
                if (entry.isPresent())
                    return Optional.of("sessions.extra-uids (" + range + ") overlaps with the entry " + entry.get()
                            + " in " + file + "; change that entry, or choose another range");
            } catch (IOException unreadable) {
                return Optional.of("could not check sessions.extra-uids against " + file + ": " + unreadable);
            }
        }
        return Optional.empty();
    }

    /// Returns the name of the first entry in the range. Sources: passwd(5), group(5) and subuid(5).
    /// @param hasRanges whether the lines are `name:first:count` instead of `name:password:id:...`
    private static Optional<String> firstOverlap(UidRange range, Path file, boolean hasRanges) throws IOException {
        if (Files.notExists(file)) return Optional.empty();
        for (String line : Files.readAllLines(file, StandardCharsets.ISO_8859_1)) {
            String[] fields = line.strip().split(":", -1);
            if (fields.length < 3 || fields[0].startsWith("#")) continue;
            String first = hasRanges ? fields[1] : fields[2];
            String count = hasRanges ? fields[2] : "1";
            if (first.matches(NUMBER)
                    && count.matches(NUMBER)
                    && range.overlaps(Long.parseLong(first), Long.parseLong(count))) return Optional.of(fields[0]);
        }
        return Optional.empty();
    }
}
