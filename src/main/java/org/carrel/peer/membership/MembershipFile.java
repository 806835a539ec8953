package org.carrel.peer.membership;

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
import org.carrel.base.file.AtomicFile;
import org.carrel.cluster.view.View;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.membership.AbsentMembers;
import org.carrel.domain.membership.Candidate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Stores the membership state that must survive a restart of Carrel. Changes are written to disk before they take
/// effect. The file is named "members" and has one entry per line:
///
/// - `run <number>`: how often the membership service has started
/// - `island <id>`: the part of the cluster that this node belongs to
/// - `door <host:port>`: a peer's address, at most 200 entries
/// - `member <name>`: a member's node name, at most 200 entries
///
/// Invalid lines are ignored. At worst, this node has to discover its peers again.
final class MembershipFile {
    private static final Logger log = LoggerFactory.getLogger(MembershipFile.class);
    static final int MAX_PEERS = View.MAX_NODES;
    private static final int MAX_FILE_BYTES = 100_000;

    private final Path file;
    private long run;
    private Optional<String> island = Optional.empty();
    private List<Candidate> peers = List.of();
    private Set<NodeName> members = new HashSet<>();
    private final Optional<String> islandAtStart;

    /// Loads the file if it exists.
    /// @param directory the membership service's directory, which must already exist
    static MembershipFile open(Path directory) {
        return new MembershipFile(directory.resolve("members"));
    }

    private MembershipFile(Path file) {
        this.file = file;
        List<Candidate> found = new ArrayList<>();
        for (String line : lines()) {
            int space = line.indexOf(' ');
            if (space > 0 && !parseEntry(line.substring(0, space), line.substring(space + 1), found))
                log.warn("ignored an invalid line in {} length={}", file, line.length());
        }
        peers = List.copyOf(found);
        islandAtStart = island;
        // COMPAT(c597d6f5): Older versions of Carrel did not store member names.
        if (members.isEmpty()) peers.stream().map(AbsentMembers::nameAt).forEach(members::add);
    }

    private List<String> lines() {
        try {
            if (Files.size(file) > MAX_FILE_BYTES) {
                log.warn("{} exceeds the size limit and is ignored", file);
                return List.of();
            }
            return new String(Files.readAllBytes(file), StandardCharsets.UTF_8)
                    .lines()
                    .toList();
        } catch (NoSuchFileException missing) {
            return List.of();
        } catch (IOException unreadable) {
            log.warn(
                    "could not read {}, so this node will discover its peers again cause={}",
                    file,
                    unreadable.toString());
            return List.of();
        }
    }

    private boolean parseEntry(String key, String value, List<Candidate> found) {
        try {
            if (key.equals("run") && value.matches("\\d{1,9}")) run = Long.parseLong(value);
            else if (key.equals("island") && value.matches("[0-9a-z-]{1,64}")) island = Optional.of(value);
            else if (key.equals("door") && found.size() < MAX_PEERS) found.add(Candidate.of(value));
            else if (key.equals("member") && members.size() < MAX_PEERS) members.add(new NodeName(value));
            else return false;
            return true;
        } catch (IllegalArgumentException invalid) {
            return false;
        }
    }

    synchronized Optional<String> island() {
        return island;
    }

    synchronized List<Candidate> peers() {
        return peers;
    }

    synchronized Set<NodeName> members() {
        return Set.copyOf(members);
    }

    /// Returns whether this node belonged to the given island when it last ran.
    boolean wasIn(String id) {
        return islandAtStart.equals(Optional.of(id));
    }

    /// Increments and saves the run counter.
    /// @return a number greater than that of any earlier run
    synchronized long nextRun() throws IOException {
        run = Math.min(run + 1, 999_999_999);
        write();
        return run;
    }

    /// Updates the state, and writes the file only if something has changed.
    synchronized void put(Optional<String> newIsland, List<Candidate> newPeers, Set<NodeName> newMembers)
            throws IOException {
        List<Candidate> limited = newPeers.stream().sorted().limit(MAX_PEERS).toList();
        Set<NodeName> names = newMembers.stream()
                .sorted(Comparator.comparing(NodeName::value))
                .limit(MAX_PEERS)
                .collect(Collectors.toSet());
        if (island.equals(newIsland) && peers.equals(limited) && members.equals(names)) return;
        members = names;
        island = newIsland;
        peers = limited;
        write();
    }

    private void write() throws IOException {
        StringBuilder text = new StringBuilder("run " + run + "\n");
        island.ifPresent(id -> text.append("island ").append(id).append('\n'));
        for (Candidate peer : peers) text.append("door ").append(peer).append('\n');
        for (NodeName member : members) text.append("member ").append(member).append('\n');
        AtomicFile.replace(file, text.toString().getBytes(StandardCharsets.UTF_8));
    }
}
