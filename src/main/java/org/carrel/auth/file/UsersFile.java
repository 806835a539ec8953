package org.carrel.auth.file;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.carrel.auth.Account;
import org.carrel.auth.UserDirectory;
import org.carrel.auth.file.UsersFileContent.Entry;
import org.carrel.auth.file.UsersFileContent.Fault;
import org.carrel.base.Loop;
import org.carrel.base.Trigger;
import org.carrel.base.file.TextFile;
import org.carrel.base.file.watch.FileWatch;
import org.carrel.cluster.FileUsers;
import org.carrel.domain.user.Owner;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Provides the current content of the users file. The file is reloaded within 2 seconds of a change.
/// If the file cannot be read, the previously loaded users stay in effect, and the error is logged and reported by
/// `faults`.
public final class UsersFile implements UserDirectory, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(UsersFile.class);
    public static final Duration POLL_INTERVAL = Duration.ofSeconds(2);
    public static final int MAX_BYTES = 32 << 20;

    private final Path file;
    private final FileWatch watch;
    private final Loop watcher = Loop.of("users-file", POLL_INTERVAL, this::poll);
    private final MissingLines missing;
    private volatile UsersFileContent lines = new UsersFileContent(Map.of(), List.of());
    private volatile long version;
    private volatile Optional<Fault> unreadable = Optional.empty();
    private FileVersion last;
    private final List<Runnable> listeners = new ArrayList<>();

    /// The file attributes that are compared to detect a change.
    private record FileVersion(FileTime modified, long bytes, Optional<Object> inode) {}

    private UsersFile(Path file, InstantSource time) throws IOException {
        this.missing = new MissingLines(time);
        this.file = file;
        this.last = readFileVersion();
        this.lines = read();
        this.watch = new FileWatch(paths -> paths.addFile(file));
    }

    /// @throws IOException if the file does not exist or cannot be read
    public static UsersFile open(Path file) throws IOException {
        return open(file, InstantSource.system());
    }

    public static UsersFile open(Path file, InstantSource time) throws IOException {
        UsersFile usersFile = new UsersFile(file, time);
        usersFile.watcher.startAfter(usersFile.nextPoll());
        return usersFile;
    }

    @Override
    public Optional<Account> find(Owner user) {
        return entry(user).map(Entry::account);
    }

    /// Returns the account of a user whose line has just disappeared from the end of the file.
    @Override
    public Optional<Account> findMissing(Owner user) {
        return missing.find(user);
    }

    @Override
    public boolean reserves(Owner user) {
        return find(user).isPresent()
                || missing.looksCutShort() && findMissing(user).isPresent();
    }

    @Override
    public long version() {
        return version;
    }

    /// Adds a listener that runs immediately and after every reload.
    public synchronized void onChange(Runnable listener) {
        listeners.add(listener);
        listener.run();
    }

    Optional<Entry> entry(Owner user) {
        return Optional.ofNullable(lines.entries().get(user));
    }

    /// Summarizes this file for another node, which has its own users file.
    /// @param knownDigest a digest that the caller already has. If it matches this file, the summary omits the
    ///     users
    public FileUsers summarize(String knownDigest) {
        UsersFileContent now = lines;
        SortedMap<String, String> users = new TreeMap<>();
        for (Entry entry : now.entries().values()) {
            String credential =
                    entry.hash().text() + " " + new TreeSet<>(entry.account().groups());
            users.put(entry.account().user().value(), Account.stampOf(credential));
        }
        String digest = Account.stampOf(users.toString());
        while (users.size() > FileUsers.MAX_USERS) users.remove(users.lastKey());
        return new FileUsers(digest, digest.equals(knownDigest) ? new TreeMap<>() : users);
    }

    public List<Account> accounts() {
        return lines.entries().values().stream().map(Entry::account).toList();
    }

    UsersFileContent lines() {
        return lines;
    }

    public Path file() {
        return file;
    }

    /// Returns the errors in the file, for display to administrators.
    public List<Fault> faults() {
        return unreadable.map(List::of).orElseGet(() -> lines.faults());
    }

    /// Parses the file as Carrel would at startup. An unreadable file results in a single error for the whole file.
    public static UsersFileContent linesOf(Path file) {
        try {
            return UsersFileContent.parse(text(file));
        } catch (IOException failure) {
            // A command may run as any user. Giving the file to that user's group would lock the server out.
            String reason = failure instanceof AccessDeniedException
                    ? "permission denied; run this command with sudo, or as the user who starts Carrel"
                    : describe(failure);
            return new UsersFileContent(Map.of(), List.of(new Fault(0, "could not read the users file: " + reason)));
        }
    }

    /// Reloads the file if it has changed.
    public synchronized void refresh() {
        try {
            FileVersion now = readFileVersion();
            if (!now.equals(last) || missing.hasExpired()) {
                lines = read();
                missing.forgetUsersOf(lines);
                last = now;
                listeners.forEach(Runnable::run);
                version++;
            }
            unreadable = Optional.empty();
        } catch (IOException failure) {
            Fault fault = new Fault(
                    0,
                    "could not read the users file, so the previously loaded users stay in effect: "
                            + describe(failure));
            if (!unreadable.equals(Optional.of(fault)))
                LOG.error("could not load the users file path={} {}", file, fault.what());
            unreadable = Optional.of(fault);
        }
    }

    @Override
    public void close() {
        watcher.stop();
        watch.close();
    }

    private Trigger poll() {
        refresh();
        // A failure, such as a lack of file descriptors, can end without a change to the file.
        if (unreadable.isPresent() || missing.isWaiting()) watch.resumePolling();
        return nextPoll();
    }

    private Trigger nextPoll() {
        return Trigger.event(() -> watch.awaitPoll(POLL_INTERVAL));
    }

    private FileVersion readFileVersion() throws IOException {
        BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
        return new FileVersion(
                attributes.lastModifiedTime(), attributes.size(), Optional.ofNullable(attributes.fileKey()));
    }

    private UsersFileContent read() throws IOException {
        UsersFileContent read = missing.parse(text(file), lines);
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

    private static String describe(IOException failure) {
        return switch (failure) {
            case NoSuchFileException _ -> "the file does not exist";
            case AccessDeniedException denied -> accessDeniedMessage(denied.getFile());
            case TextFile.InvalidTextException unfit ->
                (unfit.line() == 0 ? "the file " : "line " + unfit.line() + " ") + unfit.problem();
            default -> String.valueOf(failure.getMessage());
        };
    }

    private static String accessDeniedMessage(String file) {
        try {
            Object group = Files.getAttribute(Path.of("/proc/self"), "unix:gid");
            return "the user that Carrel runs as has no read permission; run: chgrp " + group + " " + file
                    + " && chmod g+r " + file;
        } catch (IOException unknown) {
            return "the user that Carrel runs as has no read permission";
        }
    }
}
