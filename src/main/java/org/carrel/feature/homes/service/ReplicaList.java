package org.carrel.feature.homes.service;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.carrel.base.file.AtomicFile;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.Owner;
import org.carrel.feature.homes.service.ReplicaService.Replica;
import org.carrel.feature.homes.service.ReplicaService.Returned;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Lists the replicas on this node, the homes that were restored from a replica, and the folders that were returned to
/// users. The file has one entry per line:
/// ```
/// replica <user> <home's node> <time in ms> <missing files>
/// restored <user> <former node> <time in ms>
/// returned <user> <former node> <time in ms> <folder>
/// ```
/// For replicas, the directories on disk are authoritative; see `reconcile`. COMPAT(c597d6f5): The replica lines
/// describe replicas that an earlier version left without a label, and let that version find the replicas if an upgrade
/// fails.
final class ReplicaList {
    /// COMPAT(0.17.0): The list of a node's replicas must fit into one response, and Carrel 0.17.0 accepts no longer
    /// list.
    static final int MAX_REPLICAS = 20_000;

    private static final Logger log = LoggerFactory.getLogger(ReplicaList.class);
    private static final String REPLICA = "replica";
    private static final String RESTORED = "restored";
    private static final String RETURNED = "returned";
    /// How long users see the notice that they got files back from a former home directory.
    private static final Duration NOTICE_TIME = Duration.ofDays(14);

    private final Path file;
    private final Map<Owner, Replica> replicas = new TreeMap<>();
    private final Map<Owner, List<Replica>> restored = new TreeMap<>();
    private final Map<Owner, Returned> returned = new TreeMap<>();
    /// The content of the file, if it is known.
    private Optional<String> saved = Optional.empty();

    /// Loads the list from the file. If the file cannot be read, the list is empty.
    ReplicaList(Path file) {
        this.file = file;
        if (Files.notExists(file)) return;
        try {
            String text = Files.readString(file);
            text.lines().forEach(this::read);
            saved = Optional.of(text);
        } catch (IOException unreadable) {
            log.error(
                    "could not read the list of home directory replicas; any"
                            + " replica without a label file will be recreated file={} cause={}",
                    file,
                    unreadable.toString());
        }
    }

    private void read(String line) {
        String[] fields = line.split(" ", 5);
        try {
            Owner user = Owner.parse(fields[1]);
            NodeName home = new NodeName(fields[2]);
            Instant at = Instant.ofEpochMilli(Long.parseLong(fields[3]));
            String rest = fields.length > 4 ? fields[4] : "";
            if (fields[0].equals(RETURNED)) returned.put(user, new Returned(user, home, at, rest));
            else if (fields[0].equals(RESTORED)) add(new Replica(user, home, at, rest));
            else replicas.put(user, new Replica(user, home, at, rest));
        } catch (IllegalArgumentException | ArrayIndexOutOfBoundsException invalid) {
            log.error("ignored an invalid line in the list of home directory replicas file={} line=\"{}\"", file, line);
        }
    }

    synchronized List<Replica> replicas() {
        return List.copyOf(replicas.values());
    }

    private void add(Replica replica) {
        List<Replica> all = restored.computeIfAbsent(replica.user(), user -> new ArrayList<>());
        all.removeIf(one -> one.home().equals(replica.home()));
        all.add(replica);
    }

    /// Returns the replicas that have become home directories. Each entry names the former home node.
    synchronized List<Replica> restored() {
        return restored.values().stream().flatMap(List::stream).toList();
    }

    synchronized List<Returned> returned(Instant now) {
        return returned.values().stream()
                .filter(one -> one.at().plus(NOTICE_TIME).isAfter(now))
                .toList();
    }

    synchronized Optional<Replica> of(Owner user) {
        return Optional.ofNullable(replicas.get(user));
    }

    /// Merges another node's list of home directories that were restored from replicas. Every node keeps the whole
    /// cluster's entries, because any node may be the next to restore the same directory.
    /// @param isThere tests whether a user's home directory is on the reporting node
    /// @param reported the entries from that node
    synchronized void mergeRestored(Predicate<Owner> isThere, List<Replica> reported) throws IOException {
        List<Replica> before = restored();
        restored.keySet().removeIf(isThere);
        reported.stream().filter(one -> isThere.test(one.user())).forEach(this::add);
        if (!restored().equals(before)) write();
    }

    /// Returns whether this node can store a replica for the user. The limit on the number of replicas applies only
    /// to new replicas.
    synchronized boolean hasRoomFor(Owner user) {
        return replicas.containsKey(user) || replicas.size() < MAX_REPLICAS;
    }

    /// Updates the list of replicas to match the directories on disk. An entry without a directory is removed. Such
    /// entries can come from a restored backup.
    /// @param isComplete whether `onDisk` contains every replica on this node
    synchronized void reconcile(List<StoredCopy> onDisk, boolean isComplete) {
        Map<Owner, Replica> before = new HashMap<>(replicas);
        if (isComplete) replicas.clear();
        for (StoredCopy copy : onDisk) {
            replicas.remove(copy.user());
            boolean isEmpty = copy.content() == StoredCopy.Content.EMPTY;
            if (!copy.exists()) continue;
            Replica known = before.get(copy.user());
            // The label lacks the time of the last confirmation.
            if (known != null && known.label().equals(copy.label()) && known.isEmpty() == isEmpty) {
                replicas.put(copy.user(), known);
                continue;
            }
            copy.label()
                    .transfer()
                    .map(last -> new Replica(copy.user(), last.from(), last.at(), last.missing()))
                    .or(() -> Optional.ofNullable(before.get(copy.user())))
                    .map(it -> new Replica(it.user(), it.home(), it.at(), it.missing(), copy.label(), isEmpty))
                    .ifPresent(it -> replicas.put(it.user(), it));
        }
        if (!replicas.equals(before)) writeIfPossible();
    }

    /// Updates the time of a replica that equals its home. The time is not saved, because an unchanged home must
    /// cause no writes. After a restart, the replica has the time of its transfer until it is confirmed again.
    synchronized void recordConfirmation(Owner user, Instant walkStart) {
        replicas.computeIfPresent(
                user, (_, it) -> new Replica(user, it.home(), walkStart, it.missing(), it.label(), it.isEmpty()));
    }

    synchronized void recordPromotion(Replica replica) {
        replicas.remove(replica.user());
        add(new Replica(replica.user(), replica.home(), replica.at(), replica.missing()));
        writeIfPossible();
    }

    private void writeIfPossible() {
        try {
            write();
        } catch (IOException full) {
            log.error("could not save the list of home directory replicas file={} cause={}", file, full.toString());
        }
    }

    /// Records that the user's former home node, `old`, has sent back its copy of the user's files.
    /// @param differed the folder with the files that differed from the current ones. Empty if none differed
    synchronized void recordReturn(Owner user, NodeName old, Optional<Returned> differed) throws IOException {
        differed.ifPresent(one -> returned.put(user, one));
        restored.getOrDefault(user, new ArrayList<>())
                .removeIf(one -> one.home().equals(old));
        write();
    }

    private void write() throws IOException {
        StringBuilder text = new StringBuilder();
        replicas.values().forEach(one -> text.append(line(REPLICA, one.user(), one.home(), one.at(), one.missing())));
        restored().forEach(one -> text.append(line(RESTORED, one.user(), one.home(), one.at(), one.missing())));
        returned.values().forEach(one -> text.append(line(RETURNED, one.user(), one.from(), one.at(), one.folder())));
        Optional<String> content = Optional.of(text.toString());
        if (content.equals(saved)) return;
        saved = Optional.empty();
        AtomicFile.replace(file, text.toString().getBytes(StandardCharsets.UTF_8));
        saved = content;
    }

    private static String line(String what, Owner user, NodeName home, Instant at, String rest) {
        return what + " " + user + " " + home + " " + at.toEpochMilli() + " " + rest.replaceAll("\\s+", " ") + "\n";
    }
}
