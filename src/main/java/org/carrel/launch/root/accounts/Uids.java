package org.carrel.launch.root.accounts;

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
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import org.carrel.base.Alert;
import org.carrel.base.SizeWarning;
import org.carrel.base.file.AtomicFile;
import org.carrel.base.file.FileTimeouts;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UidRange;
import org.carrel.domain.user.Visitor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Assigns each user a permanent uid without creating a system account. The assignments are stored in a file with lines
/// of the form `user uid`. `UidLabels` retires a uid when its name passes to another account.
///
/// COMPAT(0.17.0): Carrel 0.17.0 refuses a file with a uid outside the first range, and may share the file. Assignments
/// from the second range (`ExtraUids`) are therefore stored in a second file with the same format.
///
/// Only the privileged starter writes the file. Several Carrel instances on one machine may share the file, so each
/// write takes a lock.
public final class Uids {
    /// The first uid that Carrel assigns. Carrel's range lies between regular users (from 1000) and containers'
    /// subordinate uids (from 100,000). The range avoids systemd's dynamic users (61184 to 65519) and the user
    /// `nobody` (65534).
    public static final int FIRST = 70_000;

    public static final int LAST = 79_999;

    /// `carrel check` uses the uids from here to `LAST`, so they are assigned only if no other uid is left.
    public static final int FIRST_FOR_TRIALS = LAST - 15;

    /// The name of the file, either in the state directory or next to shared homes.
    public static final String FILE = "uids";
    /// The name of a node's copy of the shared file, in the state directory.
    public static final String COPY = "uids-copy";
    /// Added to either name for the assignments from the second range.
    public static final String EXTRA_SUFFIX = ".extra";

    private static final Logger log = LoggerFactory.getLogger(Uids.class);

    private final Path file;
    private final Optional<Path> copy;
    private final Homes homes;
    private final OptionalInt trialUid;
    /// The cached assignments. The map is replaced and never modified.
    private volatile Map<Owner, Integer> uids = Map.of();
    private volatile Set<Integer> serviceUids = Set.of();
    private volatile FileTime readAt = FileTime.fromMillis(0);
    /// The content of the files that `uids` equals. Comparing the content is far cheaper than parsing it, and
    /// safer than trusting a modification time that a file server may cache.
    private volatile Optional<Texts> loaded = Optional.empty();

    private volatile int retiredCount;
    private final Set<Owner> releasing = new HashSet<>();

    /// The content of the files for the first and the second range.
    private record Texts(String first, String extra) {
        static Texts read(Path file) throws IOException {
            String first = Files.readString(file);
            return new Texts(first, Files.exists(extraFile(file)) ? Files.readString(extraFile(file)) : "");
        }
    }

    /// The homes that the uids give access to.
    public interface Homes {
        /// Returns the users whose directories each uid owns. A uid normally has one user.
        Map<Integer, Set<Owner>> usersByUid() throws IOException;

        /// @throws IOException if the uid file is stored with the homes, and that storage is not available
        default void verifyUidFile() throws IOException {}

        default boolean mayHaveSystemAccount(Owner user) {
            return false;
        }
    }

    /// Creates assignments that take no existing homes into account.
    public Uids(Path file) {
        this(file, Optional.empty(), Map::of);
    }

    /// @param copy where to keep a local copy of `file`. The original may be on a file server that is unavailable
    ///     when Carrel starts.
    public Uids(Path file, Optional<Path> copy, Homes homes) {
        this(file, copy, homes, OptionalInt.empty());
    }

    private Uids(Path file, Optional<Path> copy, Homes homes, OptionalInt trialUid) {
        this.trialUid = trialUid;
        this.file = file;
        this.copy = copy;
        this.homes = homes;
    }

    /// Gives every owner the same uid. An empty file would instead hand out the uids of the node's real users.
    public static Uids forTrial(Path file, int uid) {
        return new Uids(file, Optional.empty(), Map::of, OptionalInt.of(uid));
    }

    /// Returns the uids that a node knows to be assigned, without accessing a file server.
    public static Set<Integer> assignedLocally(Path state) throws IOException {
        Set<Integer> assigned = new HashSet<>();
        for (Path file : Set.of(state.resolve(FILE), state.resolve(COPY)))
            if (Files.exists(file)) assigned.addAll(read(file).values());
        return assigned;
    }

    public Path file() {
        return file;
    }

    /// Reads the file. If the homes have moved without the file, restores it from the assignments that this node knows.
    public synchronized void open() throws IOException {
        read();
        try {
            if (Files.notExists(file) && !formerAssignments().isEmpty()) locked(() -> true);
        } catch (IOException unwritable) {
            // System accounts need no file, and the next assignment tries again.
            log.warn("could not create the uid mapping file file={} reason={}", file, unwritable.toString());
        }
    }

    /// Runs a change with the latest assignments, while other starters have to wait.
    private <T> T locked(FileTimeouts.Work<T> change) throws IOException {
        homes.verifyUidFile();
        try (FileChannel channel = FileChannel.open(
                        file.resolveSibling(file.getFileName() + ".lock"),
                        StandardOpenOption.CREATE,
                        StandardOpenOption.WRITE);
                FileLock _ = channel.lock()) {
            if (Files.notExists(file)) carryOver();
            else read();
            return change.run();
        }
    }

    /// Creates the file from the former assignments, except for uids that own only other users' homes. A uid that
    /// owns nothing here must not take the place of a system account either.
    private void carryOver() throws IOException {
        Map<Owner, Integer> next = new TreeMap<>(formerAssignments());
        if (next.isEmpty()) return;
        Map<Integer, Set<Owner>> onDisk = homes.usersByUid();
        next.entrySet().removeIf(former -> {
            Set<Owner> users = onDisk.get(former.getValue());
            return users == null ? homes.mayHaveSystemAccount(former.getKey()) : !users.contains(former.getKey());
        });
        Optional<Path> retired = localFile().map(Uids::retiredFile).filter(Files::exists);
        if (retired.isPresent() && Files.notExists(retiredFile(file)))
            AtomicFile.replace(retiredFile(file), Files.readAllBytes(retired.get()), "rw-r--r--");
        save(next);
    }

    private Map<Owner, Integer> formerAssignments() throws IOException {
        return uids.isEmpty() ? localAssignments() : uids;
    }

    private Map<Owner, Integer> localAssignments() throws IOException {
        Optional<Path> local = localFile().filter(Files::exists);
        return local.isPresent() ? read(local.get()) : Map.of();
    }

    /// Returns the file that this node used before its homes were shared.
    private Optional<Path> localFile() {
        return copy.map(it -> it.resolveSibling(FILE));
    }

    /// @throws IllegalArgumentException if a line is invalid
    public synchronized void read() throws IOException {
        if (!Files.exists(file)) return;
        homes.verifyUidFile();
        readAt = Files.getLastModifiedTime(file);
        Texts texts = Texts.read(file);
        if (!loaded.equals(Optional.of(texts))) {
            use(parse(file, texts));
            loaded = Optional.of(texts);
        }
        retiredCount = retiredLines().size();
        writeCopy();
    }

    private void use(Map<Owner, Integer> next) {
        Set<Integer> services = new HashSet<>();
        for (Map.Entry<Owner, Integer> one : next.entrySet())
            if (one.getKey().is(Owner.Role.SERVICE)) services.add(one.getValue());
        serviceUids = services;
        uids = next;
    }

    public boolean isOfService(int uid) {
        return serviceUids.contains(uid);
    }

    /// Warns if few uids are left. This method never blocks.
    public Optional<Alert> sizeWarning() {
        int limit = LAST - FIRST + 1 + ExtraUids.size();
        return SizeWarning.ofNode("uids", uids.size() + retiredCount, limit).stream()
                .findFirst();
    }

    /// Loads the uid assignments from this node's local copy, without accessing the file server. These assignments
    /// apply until the original file can be read.
    public void readCopy() {
        if (copy.isEmpty() || Files.notExists(copy.get())) return;
        try {
            use(read(copy.get()));
            loaded = Optional.empty();
        } catch (IOException | IllegalArgumentException damaged) {
            log.warn(
                    "could not read this node's copy of the uid mapping file, so"
                            + " the users' uids are not known yet file={} reason={}",
                    file,
                    damaged.toString());
        }
    }

    private void writeCopy() {
        if (copy.isEmpty()) return;
        // Omit visitors, because their uids are reused.
        Map<Owner, Integer> lasting = new TreeMap<>(uids);
        lasting.keySet().removeIf(Visitor.class::isInstance);
        try {
            writeExtra(copy.get(), text(lasting, true));
            replaceIfChanged(copy.get(), text(lasting, false));
        } catch (IOException full) {
            log.warn("could not write this node's copy of the uid mapping file reason={}", full.toString());
        }
    }

    private static Map<Owner, Integer> read(Path file) throws IOException {
        return parse(file, Texts.read(file));
    }

    /// If a user is in both files, the second one applies, because its uid owns the user's home.
    private static Map<Owner, Integer> parse(Path file, Texts texts) {
        Map<Owner, Integer> found = parseOne(file, texts.first(), false);
        found.putAll(parseOne(extraFile(file), texts.extra(), true));
        return found;
    }

    private static Map<Owner, Integer> parseOne(Path file, String text, boolean isExtra) {
        Map<Owner, Integer> found = new TreeMap<>();
        Set<Integer> seen = new HashSet<>();
        int first = isExtra ? UidRange.MIN : FIRST;
        int last = isExtra ? Integer.MAX_VALUE : LAST;
        int number = 0;
        for (String line : text.lines().toList()) {
            number++;
            String[] fields = line.split(" ");
            require(fields.length == 2, file + " line " + number + ": expected \"user uid\"");
            int uid = Integer.parseInt(fields[1]);
            require(
                    uid >= first && uid <= last,
                    file + " line " + number + ": uid " + uid + " is outside the range " + first + " to " + last);
            require(seen.add(uid), file + " line " + number + ": uid " + uid + " is assigned twice");
            found.put(Owner.parse(fields[0]), uid);
        }
        return found;
    }

    public static boolean isInCarrelRange(int uid) {
        return (uid >= FIRST && uid <= LAST) || ExtraUids.contains(uid);
    }

    /// Returns the user's uid from memory, without blocking.
    Optional<Integer> cached(Owner user) {
        return Optional.ofNullable(uids.get(user));
    }

    /// Returns the user's uid. If another process has changed the uid file, reloads the file first.
    public Optional<Integer> current(Owner user) throws IOException {
        return Optional.ofNullable(current().get(user));
    }

    public Map<Owner, Integer> current() throws IOException {
        if (Files.exists(file) && !Files.getLastModifiedTime(file).equals(readAt)) read();
        return uids;
    }

    public Map<Owner, Integer> all() {
        return uids;
    }

    /// Returns the user's uid, assigning a new one if necessary.
    /// @throws IOException if the assignment cannot be saved or all uids are in use
    public synchronized int of(Owner user) throws IOException {
        if (trialUid.isPresent()) return trialUid.getAsInt();
        Integer known = uids.get(user);
        if (known != null) return known;
        return locked(() -> {
            Integer assignedMeanwhile = uids.get(user);
            return assignedMeanwhile != null ? assignedMeanwhile : assign(user);
        });
    }

    public interface Cleanup {
        void release(int uid) throws IOException;
    }

    /// Releases the uid of a user who will never return.
    /// @param cleanup removes the user's remaining processes and files
    public void release(Owner user, Cleanup cleanup) throws IOException {
        Optional<Integer> uid = markReleasing(user);
        if (uid.isEmpty()) return;
        try {
            // The cleanup can be slow, so it runs without the lock that other assignments need.
            cleanup.release(uid.get());
            remove(user);
        } finally {
            unmarkReleasing(user);
        }
    }

    /// Records that the user's uid is being released, and returns that uid.
    ///
    /// If a release is already in progress, the method fails. The first release could free the uid for a new user,
    /// and the second release would then kill that user's processes.
    private synchronized Optional<Integer> markReleasing(Owner user) throws IOException {
        Optional<Integer> uid = Optional.ofNullable(uids.get(user));
        if (uid.isPresent() && !releasing.add(user))
            throw new IOException("the files and processes of " + user + " are already being removed");
        return uid;
    }

    private synchronized void unmarkReleasing(Owner user) {
        releasing.remove(user);
    }

    /// Retires the uid of a user whose sessions now run with another uid. A retired uid is never reassigned,
    /// because it may still own files elsewhere.
    public synchronized void retire(Owner user) throws IOException {
        Integer uid = uids.get(user);
        if (uid == null) return;
        locked(() -> {
            // Another node may have replaced the uid already, and the new uid must stay.
            if (!uid.equals(uids.get(user))) return false;
            markRetired(uid);
            Map<Owner, Integer> next = new TreeMap<>(uids);
            next.remove(user);
            save(next);
            return true;
        });
    }

    private void markRetired(int uid) throws IOException {
        Files.writeString(
                retiredFile(file),
                uid + "\n",
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND,
                StandardOpenOption.SYNC);
        retiredCount = retiredLines().size();
    }

    private List<String> retiredLines() throws IOException {
        return Files.exists(retiredFile(file)) ? Files.readAllLines(retiredFile(file)) : List.of();
    }

    private static Path extraFile(Path file) {
        return file.resolveSibling(file.getFileName() + EXTRA_SUFFIX);
    }

    private static Path retiredFile(Path file) {
        return file.resolveSibling(file.getFileName() + ".retired");
    }

    private synchronized void remove(Owner user) throws IOException {
        locked(() -> {
            Map<Owner, Integer> next = new TreeMap<>(uids);
            if (next.remove(user) != null) save(next);
            return true;
        });
    }

    private int assign(Owner user) throws IOException {
        int uid = chooseUid(user);
        Map<Owner, Integer> next = new TreeMap<>(uids);
        next.put(user, uid);
        save(next);
        return uid;
    }

    /// Returns the uid that already owns the user's files and nobody else's, or else a uid that owns no home.
    private int chooseUid(Owner user) throws IOException {
        Set<Integer> taken = new HashSet<>(uids.values());
        taken.addAll(localUids());
        retiredLines().forEach(uid -> taken.add(Integer.parseInt(uid)));
        Map<Integer, Set<Owner>> onDisk = homes.usersByUid();
        for (Map.Entry<Integer, Set<Owner>> owner : onDisk.entrySet()) {
            int uid = owner.getKey();
            if (owner.getValue().equals(Set.of(user))
                    && !taken.contains(uid)
                    && SystemAccounts.of(uid).isEmpty()) return uid;
        }
        taken.addAll(onDisk.keySet());
        // These uids own the homes that were left in the state directory.
        taken.addAll(localAssignments().values());
        return findFreeUid(taken, user instanceof Visitor);
    }

    /// Finds an unused uid.
    ///
    /// A visitor's uid is later released and reused. Visitors therefore get a random uid, which gives stray files
    /// time to disappear before the reuse.
    ///
    /// Visitors' uids also come from the upper half of the range. Another Carrel instance on this machine may
    /// assign the lower uids independently. Releasing one of those uids would kill that instance's processes.
    /// @param isVisitor whether the uid is for an anonymous visitor
    private static int findFreeUid(Set<Integer> taken, boolean isVisitor) throws IOException {
        OptionalInt free = findBetween(FIRST, FIRST_FOR_TRIALS - 1, taken, isVisitor);
        if (free.isPresent()) return free.getAsInt();
        Optional<UidRange> extra = ExtraUids.assignable();
        if (extra.isPresent())
            free = findBetween(extra.get().first(), extra.get().last(), taken, isVisitor);
        if (free.isEmpty()) free = findBetween(FIRST_FOR_TRIALS, LAST, taken, false);
        return free.orElseThrow(() -> new IOException("all uids from " + FIRST + " to " + LAST + " are in use. An"
                + " administrator can add more with the setting sessions.extra-uids, and then run `carrel check`"));
    }

    private static OptionalInt findBetween(int first, int last, Set<Integer> taken, boolean isVisitor) {
        int count = last - first + 1;
        int start = isVisitor ? ThreadLocalRandom.current().nextInt(count / 2, count) : 0;
        for (int i = 0; i < count; i++) {
            int uid = first + (start + i) % count;
            if (!taken.contains(uid) && SystemAccounts.of(uid).isEmpty()) return OptionalInt.of(uid);
        }
        return OptionalInt.empty();
    }

    /// Returns the uids in `/etc/passwd`. Accounts from directory services such as LDAP are left out, because
    /// listing them can take minutes. The caller looks up each candidate uid there instead.
    private static Set<Integer> localUids() throws IOException {
        Set<Integer> uids = new HashSet<>();
        for (String line : Files.readAllLines(Path.of("/etc/passwd"), StandardCharsets.ISO_8859_1)) {
            String[] fields = line.split(":");
            if (fields.length > 2 && fields[2].matches("[0-9]{1,9}")) uids.add(Integer.parseInt(fields[2]));
        }
        return uids;
    }

    private void save(Map<Owner, Integer> next) throws IOException {
        // COMPAT(0.17.0): Carrel 0.17.0 does not read the second file, so it may have given one of its users another
        // uid.
        if (Files.exists(file) && Files.exists(extraFile(file)))
            for (Map.Entry<Owner, Integer> one :
                    parseOne(file, Files.readString(file), false).entrySet())
                if (uids.getOrDefault(one.getKey(), FIRST) > LAST) markRetired(one.getValue());
        Texts texts = new Texts(text(next, false), text(next, true));
        writeExtra(file, texts.extra());
        // Other nodes notice a change of either file by the time of this one.
        AtomicFile.replace(file, texts.first().getBytes(StandardCharsets.UTF_8), "rw-r--r--");
        use(next);
        loaded = Optional.of(texts);
        writeCopy();
    }

    private static void writeExtra(Path file, String text) throws IOException {
        if (!text.isEmpty() || Files.exists(extraFile(file))) replaceIfChanged(extraFile(file), text);
    }

    private static void replaceIfChanged(Path file, String text) throws IOException {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        if (Files.notExists(file) || !Arrays.equals(Files.readAllBytes(file), bytes))
            AtomicFile.replace(file, bytes, "rw-r--r--");
    }

    private static String text(Map<Owner, Integer> uids, boolean isExtra) {
        StringBuilder text = new StringBuilder();
        uids.forEach((user, uid) -> {
            if ((uid > LAST) == isExtra)
                text.append(user).append(' ').append(uid).append('\n');
        });
        return text.toString();
    }
}
