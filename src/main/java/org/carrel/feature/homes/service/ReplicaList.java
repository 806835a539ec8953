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
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.user.Owner;
import org.carrel.base.file.AtomicFile;
import org.carrel.feature.homes.service.ReplicaDesk.Replica;
import org.carrel.feature.homes.service.ReplicaDesk.Returned;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Lists the replicas on this node, the homes that were restored from a replica, and the folders that were returned to
/// users. The file has one entry on each line:
///
///     replica <user> <home's node> <time in ms> <missing files>
///     restored <user> <former node> <time in ms>
///     returned <user> <former node> <time in ms> <folder>
///
/// The disk has the last word about replicas: see `reconcile`. Their lines describe the replicas that an earlier
/// version left without a label, and let that version find the replicas if an upgrade fails.
final class ReplicaList {
    private static final Logger log = LoggerFactory.getLogger(ReplicaList.class);
    private static final String REPLICA = "replica";
    private static final String RESTORED = "restored";
    private static final String RETURNED = "returned";
    /// How long users are told about a returned folder.
    private static final Duration TOLD = Duration.ofDays(14);

    private final Path file;
    private final Map<Owner, Replica> replicas = new TreeMap<>();
    private final Map<Owner, List<Replica>> restored = new TreeMap<>();
    private final Map<Owner, Returned> returned = new TreeMap<>();

    /// Starts empty if the file cannot be read.
    ReplicaList(Path file) {
        this.file = file;
        if (Files.notExists(file)) return;
        try {
            Files.readAllLines(file).forEach(this::read);
        } catch (IOException unreadable) {
            log.error(
                    "could not read the list of home directory replicas; any"
                            + " replica without a label file will be recreated file={} cause={}",
                    file,
                    unreadable.toString());
        }
    }

    private void read(String line) {
        String[] words = line.split(" ", 5);
        try {
            Owner user = Owner.parse(words[1]);
            NodeName home = new NodeName(words[2]);
            Instant at = Instant.ofEpochMilli(Long.parseLong(words[3]));
            String rest = words.length > 4 ? words[4] : "";
            if (words[0].equals(RETURNED)) returned.put(user, new Returned(user, home, at, rest));
            else if (words[0].equals(RESTORED)) add(new Replica(user, home, at, rest));
            else replicas.put(user, new Replica(user, home, at, rest));
        } catch (IllegalArgumentException | ArrayIndexOutOfBoundsException senseless) {
            log.error("ignored an invalid line in the list of home directory replicas file={} line=\"{}\"", file, line);
        }
    }

    synchronized List<Replica> replicas() {
        return List.copyOf(replicas.values());
    }

    private void add(Replica begun) {
        List<Replica> all = restored.computeIfAbsent(begun.user(), user -> new ArrayList<>());
        all.removeIf(one -> one.home().equals(begun.home()));
        all.add(begun);
    }

    /// The replicas that became homes, each with the home's former node.
    synchronized List<Replica> restored() {
        return restored.values().stream().flatMap(List::stream).toList();
    }

    synchronized List<Returned> returned(Instant now) {
        return returned.values().stream()
                .filter(one -> one.at().plus(TOLD).isAfter(now))
                .toList();
    }

    synchronized Optional<Replica> of(Owner user) {
        return Optional.ofNullable(replicas.get(user));
    }

    /// Every node keeps these entries for all homes, because a home may be restored again on any node.
    /// @param isThere whether a user's home is on the reporting node
    /// @param said    that node's `restored`
    synchronized void learn(Predicate<Owner> isThere, List<Replica> said) throws IOException {
        List<Replica> before = restored();
        restored.keySet().removeIf(isThere);
        said.stream().filter(one -> isThere.test(one.user())).forEach(this::add);
        if (!restored().equals(before)) write();
    }

    /// @return false when there is no room for another
    synchronized boolean hasRoomFor(Owner user) {
        return replicas.containsKey(user) || replicas.size() < HomeLocations.MOST;
    }

    /// Makes the list agree with these directories. A replica whose directory is missing is no replica, whatever a
    /// list from a backup says.
    /// @param isComplete `onDisk` has every replica on this node
    synchronized void reconcile(List<StoredCopy> onDisk, boolean isComplete) {
        Map<Owner, Replica> before = new HashMap<>(replicas);
        if (isComplete) replicas.clear();
        for (StoredCopy copy : onDisk) {
            replicas.remove(copy.user());
            boolean isEmpty = copy.content() == StoredCopy.Content.EMPTY;
            if (copy.exists())
                copy.label()
                        .transfer()
                        .map(last -> new Replica(copy.user(), last.from(), last.at(), last.missing()))
                        .or(() -> Optional.ofNullable(before.get(copy.user())))
                        .ifPresent(it -> replicas.put(
                                it.user(),
                                new Replica(it.user(), it.home(), it.at(), it.missing(), copy.label(), isEmpty)));
        }
        if (!replicas.equals(before)) writeIfPossible();
    }

    synchronized void becomesHome(Replica replica) {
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

    /// Records that a former node has returned its files.
    /// @param differed the folder, if any file differed
    synchronized void hasGiven(Owner user, NodeName old, Optional<Returned> differed) throws IOException {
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
        AtomicFile.replace(file, text.toString().getBytes(StandardCharsets.UTF_8));
    }

    private static String line(String what, Owner user, NodeName home, Instant at, String rest) {
        return what + " " + user + " " + home + " " + at.toEpochMilli() + " " + rest.replaceAll("\\s+", " ") + "\n";
    }
}
