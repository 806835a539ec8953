package org.carrel.auth.file;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.carrel.base.file.TextFile;
import org.carrel.auth.Account;
import org.carrel.auth.UserDirectory;
import org.carrel.auth.file.UserLines.Entry;
import org.carrel.auth.file.UserLines.Fault;
import org.carrel.domain.user.Owner;
import org.carrel.base.Cadence;
import org.carrel.auth.identity.FileUsers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The users file, as it is now: looked at every 2 s, read again when it changed. What can't be read changes nothing:
/// the users of before stay, and the log and the faults say why.
public final class UsersFile implements UserDirectory, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(UsersFile.class);
    public static final Duration LOOK_EVERY = Duration.ofSeconds(2);
    public static final int MAX_BYTES = 32 << 20;

    private final Path file;
    private final Thread watcher;
    private volatile UserLines lines = new UserLines(Map.of(), List.of());
    private volatile long version;
    private volatile Optional<Fault> unreadable = Optional.empty();
    private Look last;
    private Runnable listener = () -> {};

    /// what tells a changed file from the same one
    private record Look(FileTime modified, long bytes, Optional<Object> inode) {}

    private UsersFile(Path file) throws IOException {
        this.file = file;
        this.last = look();
        this.lines = read();
        this.watcher = Thread.ofVirtual().name("users-file").unstarted(this::watch);
    }

    /// @throws IOException when the file isn't there or can't be read
    public static UsersFile open(Path file) throws IOException {
        UsersFile usersFile = new UsersFile(file);
        usersFile.watcher.start();
        return usersFile;
    }

    @Override
    public Optional<Account> find(Owner user) {
        return entry(user).map(Entry::account);
    }

    @Override
    public long version() {
        return version;
    }

    /// @param listener runs now, and whenever the file has been read again
    public synchronized void onChange(Runnable listener) {
        this.listener = listener;
        listener.run();
    }

    Optional<Entry> entry(Owner user) {
        return Optional.ofNullable(lines.entries().get(user));
    }

    /// For another machine, which has a file of its own.
    /// @param known digest of such a file; of the same one no users are told
    public FileUsers told(String known) {
        UserLines now = lines;
        SortedMap<String, String> users = new TreeMap<>();
        now.entries()
                .forEach((name, entry) -> users.put(
                        name.value(),
                        Account.stampOf(entry.hash().text() + " "
                                + new TreeSet<>(entry.account().groups()))));
        String digest = Account.stampOf(users.toString());
        while (users.size() > FileUsers.MOST) users.remove(users.lastKey());
        return new FileUsers(digest, digest.equals(known) ? new TreeMap<>() : users);
    }

    public List<Account> accounts() {
        return lines.entries().values().stream().map(Entry::account).toList();
    }

    UserLines lines() {
        return lines;
    }

    public Path file() {
        return file;
    }

    /// What doesn't count, with the reason; for the administrator.
    public List<Fault> faults() {
        return unreadable.map(List::of).orElseGet(() -> lines.faults());
    }

    /// What a start with this file would leave out.
    public static List<Fault> faultsOf(Path file) {
        return linesOf(file).faults();
    }

    /// What a start with this file would make of it; when nothing can be read of it, one fault of the whole file.
    public static UserLines linesOf(Path file) {
        try {
            return UserLines.parse(text(file));
        } catch (IOException trouble) {
            return new UserLines(
                    Map.of(), List.of(new Fault(0, "could not read the users file: " + sentence(trouble))));
        }
    }

    /// Reads the file again when it changed.
    public synchronized void refresh() {
        try {
            Look now = look();
            if (!now.equals(last)) {
                lines = read();
                last = now;
                listener.run();
                version++;
            }
            unreadable = Optional.empty();
        } catch (IOException trouble) {
            Fault fault = new Fault(
                    0,
                    "could not read the users file, so the previously loaded users stay in effect: "
                            + sentence(trouble));
            if (!unreadable.equals(Optional.of(fault)))
                LOG.error("could not load the users file path={} {}", file, fault.what());
            unreadable = Optional.of(fault);
        }
    }

    @Override
    public void close() {
        watcher.interrupt();
    }

    private void watch() {
        Cadence cadence = new Cadence();
        try {
            while (true) {
                cadence.sleep(LOOK_EVERY);
                refresh();
            }
        } catch (InterruptedException _) {
            // closed
        }
    }

    private Look look() throws IOException {
        BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
        return new Look(attributes.lastModifiedTime(), attributes.size(), Optional.ofNullable(attributes.fileKey()));
    }

    private UserLines read() throws IOException {
        UserLines read = UserLines.parse(text(file), lines.entries());
        for (Fault fault : read.faults())
            LOG.warn("ignored an invalid line in the users file file={} line={} {}", file, fault.line(), fault.what());
        LOG.info(
                "users file loaded file={} users={} faults={}",
                file,
                read.entries().size(),
                read.faults().size());
        return read;
    }

    private static String text(Path file) throws IOException {
        return TextFile.read(file, MAX_BYTES);
    }

    private static String sentence(IOException trouble) {
        return switch (trouble) {
            case NoSuchFileException _ -> "the file does not exist";
            case AccessDeniedException closed -> closed(closed.getFile());
            case TextFile.UnfitException unfit ->
                (unfit.line() == 0 ? "the file " : "line " + unfit.line() + " ") + unfit.what();
            default -> String.valueOf(trouble.getMessage());
        };
    }

    private static String closed(String file) {
        try {
            Object group = Files.getAttribute(Path.of("/proc/self"), "unix:gid");
            return "the user that Carrel runs as has no read permission; run: chgrp " + group + " " + file
                    + " && chmod g+r " + file;
        } catch (IOException unknown) {
            return "the user that Carrel runs as has no read permission";
        }
    }
}
