package org.carrel.cluster.membership;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.membership.AbsentMembers;
import org.carrel.domain.membership.Candidate;
import org.carrel.base.file.AtomicFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What membership must know again after a restart: the island it was in, whose doors it may ask, and how
/// often it was started. The file `members`, one fact a line, on disk before it counts:
///
///     run <number>
///     island <id>
///     door <host:port>      at most 200
///     member <name>         at most 200
///
/// Lines that make no sense are passed over: at worst this node has to look for the others anew.
final class MembershipFile {
    private static final Logger log = LoggerFactory.getLogger(MembershipFile.class);
    static final int DOORS_MOST = 200;
    private static final int BYTES_MOST = 100_000;

    private final Path file;
    private long run;
    private Optional<String> island = Optional.empty();
    private List<Candidate> doors = List.of();
    private Set<NodeName> members = new HashSet<>();
    private final Optional<String> islandAtStart;

    /// @param directory of membership's own, there already
    static MembershipFile open(Path directory) {
        return new MembershipFile(directory.resolve("members"));
    }

    private MembershipFile(Path file) {
        this.file = file;
        List<Candidate> found = new ArrayList<>();
        for (String line : lines()) {
            int space = line.indexOf(' ');
            if (space > 0 && !read(line.substring(0, space), line.substring(space + 1), found))
                log.warn("ignored an invalid line in {} length={}", file, line.length());
        }
        doors = List.copyOf(found);
        islandAtStart = island;
        // Older versions stored no names.
        if (members.isEmpty()) doors.stream().map(AbsentMembers::nameAt).forEach(members::add);
    }

    private List<String> lines() {
        try {
            if (Files.size(file) > BYTES_MOST) {
                log.warn("{} exceeds the size limit and is ignored", file);
                return List.of();
            }
            return new String(Files.readAllBytes(file), StandardCharsets.UTF_8)
                    .lines()
                    .toList();
        } catch (NoSuchFileException first) {
            return List.of();
        } catch (IOException unreadable) {
            log.warn(
                    "could not read {}, so this node will discover its peers again cause={}",
                    file,
                    unreadable.toString());
            return List.of();
        }
    }

    private boolean read(String word, String value, List<Candidate> found) {
        switch (word) {
            case "run" -> {
                if (!value.matches("\\d{1,9}")) return false;
                run = Long.parseLong(value);
            }
            case "island" -> {
                if (!value.matches("[0-9a-z-]{1,64}")) return false;
                island = Optional.of(value);
            }
            case "door" -> {
                if (found.size() >= DOORS_MOST) return false;
                try {
                    found.add(Candidate.of(value));
                } catch (IllegalArgumentException unfit) {
                    return false;
                }
            }
            case "member" -> {
                if (members.size() >= DOORS_MOST) return false;
                try {
                    members.add(new NodeName(value));
                } catch (IllegalArgumentException invalid) {
                    return false;
                }
            }
            default -> {
                return false;
            }
        }
        return true;
    }

    synchronized Optional<String> island() {
        return island;
    }

    synchronized List<Candidate> doors() {
        return doors;
    }

    synchronized Set<NodeName> members() {
        return Set.copyOf(members);
    }

    /// Whether this node was in that island when it last ran.
    boolean wasIn(String id) {
        return islandAtStart.equals(Optional.of(id));
    }

    /// @return greater than for any run before
    synchronized long nextRun() throws IOException {
        run = Math.min(run + 1, 999_999_999);
        write();
        return run;
    }

    /// Writes only what changed.
    synchronized void put(Optional<String> newIsland, List<Candidate> newDoors, Set<NodeName> newMembers)
            throws IOException {
        List<Candidate> some = newDoors.stream().sorted().limit(DOORS_MOST).toList();
        Set<NodeName> names = newMembers.stream()
                .sorted(Comparator.comparing(NodeName::value))
                .limit(DOORS_MOST)
                .collect(Collectors.toSet());
        if (island.equals(newIsland) && doors.equals(some) && members.equals(names)) return;
        members = names;
        island = newIsland;
        doors = some;
        write();
    }

    private void write() throws IOException {
        StringBuilder text = new StringBuilder("run " + run + "\n");
        island.ifPresent(id -> text.append("island ").append(id).append('\n'));
        for (Candidate door : doors) text.append("door ").append(door).append('\n');
        for (NodeName member : members) text.append("member ").append(member).append('\n');
        AtomicFile.replace(file, text.toString().getBytes(StandardCharsets.UTF_8));
    }
}
