package org.carrel.home;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.user.Owner;
import org.carrel.file.AtomicFile;
import org.carrel.port.ReplicaDesk.Replica;
import org.carrel.port.ReplicaDesk.Returned;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Which replicas are on this machine, and which machines were silent when a home went on elsewhere from a replica:
/// what
/// only they have is still to come. Every node knows this of every home, since a home may have to go on here tomorrow.
/// On disk, one a line:
///
///     replica <user> <home> <time in ms> <what is missing>
///     restored <user> <home until then> <time in ms>
///     returned <user> <home until then> <time in ms> <folder with what differed there>
///
/// A replica that is not in it is incomplete, and of no use to anybody.
final class ReplicaList {
    private static final Logger log = LoggerFactory.getLogger(ReplicaList.class);
    private static final String REPLICA = "replica";
    private static final String RESTORED = "restored";
    private static final String RETURNED = "returned";
    /// So long users are told of files that came back.
    private static final Duration TOLD = Duration.ofDays(14);

    private final Path file;
    private final Map<Owner, Replica> replicas = new TreeMap<>();
    private final Map<Owner, List<Replica>> restored = new TreeMap<>();
    private final Map<Owner, Returned> returned = new TreeMap<>();

    /// Begins empty when it can't be read: replicas are made anew.
    ReplicaList(Path file) {
        this.file = file;
        if (Files.notExists(file)) return;
        try {
            Files.readAllLines(file).forEach(this::read);
        } catch (IOException unreadable) {
            log.error(
                    "could not read the list of home directory replicas, so the"
                            + " replicas will be created again file={} cause={}",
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

    /// Replicas with which a home went on, each with the machine it was on until then.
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

    /// @param isThere whose homes are on the node that says it
    /// @param said    its `restored`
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

    synchronized void put(Replica replica) throws IOException {
        replicas.put(replica.user(), replica);
        write();
    }

    synchronized void remove(Owner user) throws IOException {
        if (replicas.remove(user) != null) write();
    }

    synchronized void becomesHome(Replica replica) {
        replicas.remove(replica.user());
        add(replica);
        try {
            write();
        } catch (IOException full) {
            log.error(
                    "a home directory was restored, but the record of the restore could not be"
                            + " saved to disk and will be lost when Carrel restarts user={} cause={}",
                    replica.user(),
                    full.toString());
        }
    }

    /// Nothing is to come from an old machine any more.
    /// @param differed what it had and the home hadn't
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
