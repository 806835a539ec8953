package org.carrel.launch.process;

import static org.carrel.domain.Require.require;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.Visitor;
import org.carrel.base.file.AtomicFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Gives every user a uid of their own, always the same, without an entry in the machine's user database.
/// Kept in a file of lines `user uid`; only starters write it, each new line under a lock, since those of several
/// Carrels on one machine may share it.
final class Uids {
    /// Between the ordinary users (from 1000) and the sub-uids of containers (from 100,000), outside systemd's dynamic
    /// users (61184 to 65519) and nobody (65534).
    static final int FIRST = 70_000;

    static final int LAST = 79_999;

    private static final Logger log = LoggerFactory.getLogger(Uids.class);

    private final Path file;
    private final Optional<Path> copy;
    /// replaced as a whole
    private volatile Map<Owner, Integer> uids = Map.of();
    private volatile FileTime readAt = FileTime.fromMillis(0);
    private final Set<Owner> leaving = new HashSet<>();

    Uids(Path file) {
        this(file, Optional.empty());
    }

    /// @param copy on this machine's own disk: a file server that keeps the file may be away when Carrel starts
    Uids(Path file, Optional<Path> copy) {
        this.file = file;
        this.copy = copy;
    }

    Path file() {
        return file;
    }

    /// @throws IllegalArgumentException naming a line that makes no sense
    synchronized void read() throws IOException {
        if (!Files.exists(file)) return;
        readAt = Files.getLastModifiedTime(file);
        uids = read(file);
        remember();
    }

    /// Until the file itself can be read. Waits for nobody.
    void readCopy() {
        if (copy.isEmpty() || Files.notExists(copy.get())) return;
        try {
            uids = read(copy.get());
        } catch (IOException | IllegalArgumentException damaged) {
            log.warn(
                    "could not read this node's copy of the uid mapping file, so"
                            + " the users' uids are not known yet file={} because={}",
                    file,
                    damaged.toString());
        }
    }

    private void remember() {
        if (copy.isEmpty()) return;
        // a visitor's becomes somebody else's
        Map<Owner, Integer> lasting = new TreeMap<>(uids);
        lasting.keySet().removeIf(Visitor.class::isInstance);
        try {
            byte[] text = text(lasting);
            if (Files.notExists(copy.get()) || !Arrays.equals(Files.readAllBytes(copy.get()), text))
                AtomicFile.replace(copy.get(), text, "rw-r--r--");
        } catch (IOException full) {
            log.warn("could not write this node's copy of the uid mapping file because={}", full.toString());
        }
    }

    private static Map<Owner, Integer> read(Path file) throws IOException {
        Map<Owner, Integer> found = new TreeMap<>();
        int number = 0;
        for (String line : Files.readAllLines(file, StandardCharsets.UTF_8)) {
            number++;
            String[] words = line.split(" ");
            require(words.length == 2, file + " line " + number + ": expected \"user uid\"");
            int uid = Integer.parseInt(words[1]);
            require(
                    isOurs(uid),
                    file + " line " + number + ": uid " + uid + " is outside the range " + FIRST + " to " + LAST);
            require(!found.containsValue(uid), file + " line " + number + ": uid " + uid + " is assigned twice");
            found.put(Owner.parse(words[0]), uid);
        }
        return found;
    }

    static boolean isOurs(int uid) {
        return uid >= FIRST && uid <= LAST;
    }

    /// As far as it is in memory; waits for nobody.
    Optional<Integer> known(Owner user) {
        return Optional.ofNullable(uids.get(user));
    }

    /// As the file says now: others than this program may have changed it.
    Optional<Integer> current(Owner user) throws IOException {
        if (Files.exists(file) && !Files.getLastModifiedTime(file).equals(readAt)) read();
        return known(user);
    }

    Map<Owner, Integer> all() {
        return uids;
    }

    /// @throws IOException when it can't be kept, or every uid of the range is taken
    synchronized int of(Owner user) throws IOException {
        Integer known = uids.get(user);
        if (known != null) return known;
        try (FileChannel channel = FileChannel.open(
                        file.resolveSibling(file.getFileName() + ".lock"),
                        StandardOpenOption.CREATE,
                        StandardOpenOption.WRITE);
                FileLock _ = channel.lock()) {
            read(); // another starter may have added some since
            known = uids.get(user);
            return known != null ? known : added(user);
        }
    }

    interface Before {
        void release(int uid) throws IOException;
    }

    /// For users who never come again.
    /// @param before removes what they have left
    void release(Owner user, Before before) throws IOException {
        Optional<Integer> uid = leave(user);
        if (uid.isEmpty()) return;
        try {
            before.release(uid.get()); // takes its time, in which others get their uids
            remove(user);
        } finally {
            stay(user);
        }
    }

    /// One at a time: a second one would end processes of whoever has the uid next.
    private synchronized Optional<Integer> leave(Owner user) throws IOException {
        Optional<Integer> uid = Optional.ofNullable(uids.get(user));
        if (uid.isPresent() && !leaving.add(user))
            throw new IOException("the files and processes of " + user + " are already being removed");
        return uid;
    }

    private synchronized void stay(Owner user) {
        leaving.remove(user);
    }

    /// For a user whose sessions run with another one from now on. Files elsewhere may still belong to this one, so it
    /// is given to nobody.
    synchronized void retire(Owner user) throws IOException {
        Integer uid = uids.get(user);
        if (uid == null) return;
        Files.writeString(retired(), uid + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        remove(user);
    }

    private Path retired() {
        return file.resolveSibling(file.getFileName() + ".retired");
    }

    private synchronized void remove(Owner user) throws IOException {
        try (FileChannel channel = FileChannel.open(
                        file.resolveSibling(file.getFileName() + ".lock"),
                        StandardOpenOption.CREATE,
                        StandardOpenOption.WRITE);
                FileLock _ = channel.lock()) {
            read();
            Map<Owner, Integer> next = new TreeMap<>(uids);
            if (next.remove(user) == null) return;
            keep(next);
            uids = next;
            remember();
        }
    }

    private int added(Owner user) throws IOException {
        int uid = free(user instanceof Visitor);
        Map<Owner, Integer> next = new TreeMap<>(uids);
        next.put(user, uid);
        keep(next);
        uids = next;
        remember();
        return uid;
    }

    /// @param visits whose uid is given to others later: so late that nothing can be left that somebody put elsewhere.
    ///               From the upper half: whatever runs with it is ended then, and another Carrel of this
    ///               machine that keeps a file of its own gives its users the lower ones
    private int free(boolean visits) throws IOException {
        Set<Integer> taken = new HashSet<>(uids.values());
        taken.addAll(ofTheMachine());
        if (Files.exists(retired())) Files.readAllLines(retired()).forEach(uid -> taken.add(Integer.parseInt(uid)));
        int all = LAST - FIRST + 1;
        int first = visits ? all / 2 + ThreadLocalRandom.current().nextInt(all / 2) : 0;
        for (int i = 0; i < all; i++) {
            int uid = FIRST + (first + i) % all;
            if (!taken.contains(uid) && SystemAccounts.of(uid).isEmpty()) return uid;
        }
        throw new IOException("all uids from " + FIRST + " to " + LAST + " are in use");
    }

    /// Uids of that range which belong to somebody already. Directory services are asked for single ones only: listing
    /// theirs may take minutes.
    private static Set<Integer> ofTheMachine() throws IOException {
        Set<Integer> uids = new HashSet<>();
        for (String line : Files.readAllLines(Path.of("/etc/passwd"), StandardCharsets.ISO_8859_1)) {
            String[] fields = line.split(":");
            if (fields.length > 2 && fields[2].matches("[0-9]{1,9}")) uids.add(Integer.parseInt(fields[2]));
        }
        return uids;
    }

    private void keep(Map<Owner, Integer> next) throws IOException {
        AtomicFile.replace(file, text(next), "rw-r--r--");
    }

    private static byte[] text(Map<Owner, Integer> uids) {
        StringBuilder text = new StringBuilder();
        uids.forEach((user, uid) -> text.append(user).append(' ').append(uid).append('\n'));
        return text.toString().getBytes(StandardCharsets.UTF_8);
    }
}
