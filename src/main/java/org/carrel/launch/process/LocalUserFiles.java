package org.carrel.launch.process;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.home.HomeLabel;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.Visitor;
import org.carrel.base.file.FileTimeoutException;
import org.carrel.base.file.FileTimeouts;
import org.carrel.launch.LaunchException;
import org.carrel.launch.process.SessionDirectory.FileOwner;
import org.carrel.launch.process.SystemAccounts.Account;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Homes, replicas and uids, which may all lie on a file server. Whatever is done there waits for its own user's files
/// alone, and for a limited time.
final class LocalUserFiles implements UserFiles {
    private static final Logger log = LoggerFactory.getLogger(LocalUserFiles.class);

    /// A sleeping disk takes ten seconds to wake.
    private static final Duration HOME_TIMEOUT = Duration.ofSeconds(20);
    /// while Carrel starts, which can go on without the homes
    private static final Duration START_TIMEOUT = Duration.ofSeconds(5);
    /// for who can do without it
    private static final Duration SPARE_HOME_TIMEOUT = Duration.ofMillis(500);

    /// what is waited for while an account is looked up
    private static final Path NAME_SERVICES = Path.of("/etc/nsswitch.conf");

    private final Directories directories;
    private final Optional<Uids> uids;
    private final Optional<SessionAccounts> accounts;
    private final FileOwner self;
    private final HomesDirectory directory;
    private final LocalHomeFiles homes;
    private final RsyncReplicas replicas;
    private final FileTimeouts files = new FileTimeouts();
    private boolean isOpen;

    /// @param uids where every user has one of their own
    /// @param self whose all files are elsewhere
    LocalUserFiles(Directories directories, Optional<Uids> uids, FileOwner self, UserRemoval removal) {
        this.directories = directories;
        this.uids = uids;
        this.accounts = uids.map(kept -> new SessionAccounts(directories.accounts(), kept, directories.homes()));
        this.self = self;
        this.directory =
                new HomesDirectory(directories.homes(), uids.isPresent(), self, this::owner, this::place, files);
        this.homes =
                new LocalHomeFiles(directories.homes(), directory, uids.isPresent(), this::owner, this::place, removal);
        this.replicas = new RsyncReplicas(directory, this::owner);
    }

    void openIfThere() {
        uids.ifPresent(Uids::readCopy);
        try {
            timed(directories.homes(), START_TIMEOUT, this::open);
        } catch (IOException away) {
            log.warn(
                    "could not access the home directories at startup"
                            + " (Carrel will try again on first use) cause=\"{}\"",
                    away.toString());
        }
    }

    /// Makes the homes ready for use, once, and before anything else is done there. Their file server, which may keep
    /// the uids too, can be away while Carrel starts.
    private synchronized boolean open() throws IOException {
        if (isOpen) return true;
        // a directory of people's own homes keeps its rights
        if (directories.accounts().isEmpty() || Files.notExists(directories.homes()))
            Directories.make(directories.homes(), uids.isPresent());
        if (uids.isPresent()) {
            Starter.requireOnlyRootWrites(directories.homes());
            Starter.requireOnlyRootWrites(uids.get().file().resolveSibling(""));
            uids.get().read();
            directory.sealAll();
        }
        isOpen = true;
        return true;
    }

    private <T> T timed(Path path, FileTimeouts.Work<T> work) throws IOException {
        return timed(path, HOME_TIMEOUT, work);
    }

    private <T> T timed(Path path, Duration timeout, FileTimeouts.Work<T> work) throws IOException {
        try {
            return files.run(path, timeout, work);
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for " + path);
        }
    }

    /// Before what takes longer is done with a user's home or its replica.
    private void answers(Owner user) throws IOException {
        Path home = homes.at(user);
        timed(home, () -> open() && Files.exists(home));
    }

    private Path home(HomeRequest request) throws IOException {
        open();
        return homes.home(request);
    }

    /// Where its user's files are, after a look whether they and its own directory answer.
    Path home(Job job) throws LaunchException, InterruptedException {
        try {
            owner(job.user()); // known from now on, whatever becomes of the disk
        } catch (IOException e) {
            throw new LaunchException("could not determine a uid for " + job.user() + ": " + e.getMessage(), e);
        }
        if (!job.directory().isEmpty()) {
            Path directory = Path.of(job.directory());
            answering(directory, HOME_TIMEOUT, () -> Files.exists(directory));
        }
        if (directories.pamService().isPresent() && !(job.user() instanceof Visitor)) {
            Path home = at(job.user());
            if (answering(home, HOME_TIMEOUT, () -> isLeftToPam(job.user(), home))) return home;
        }
        return home(job.home(), SessionDirectory.of(directories, job.id()));
    }

    /// pam_mkhomedir fills a home that it makes, and leaves one alone that is there.
    private boolean isLeftToPam(Owner user, Path home) throws IOException {
        if (uids.isEmpty() || directories.pamService().isEmpty()) return false;
        Account account = account(user);
        return !Uids.isOurs(account.uid()) && account.home().equals(home) && Files.notExists(home);
    }

    /// What a visitor keeps there goes with the session, and so it does when a user's files hang and the session can
    /// do without them.
    Path home(HomeRequest request, SessionDirectory sessionDirectory) throws LaunchException, InterruptedException {
        Owner user = request.user();
        if (user instanceof Visitor) return sessionDirectory.tmp();
        Path home = at(user);
        if (request.keepsFiles()) return answering(home, HOME_TIMEOUT, () -> home(request));
        try {
            return files.run(home, SPARE_HOME_TIMEOUT, () -> home(request));
        } catch (FileTimeoutException hung) {
            log.warn(
                    "starting the session without its home directory directory={} because={}",
                    sessionDirectory.directory(),
                    hung.getMessage());
            return sessionDirectory.tmp();
        } catch (IOException e) {
            throw new LaunchException("could not create the home directory of " + user + ": " + e.getMessage(), e);
        }
    }

    private <T> T answering(Path path, Duration timeout, FileTimeouts.Work<T> work)
            throws LaunchException, InterruptedException {
        try {
            return files.run(path, timeout, work);
        } catch (FileTimeoutException hung) {
            throw new LaunchException(String.valueOf(hung.getMessage()), hung);
        } catch (IOException e) {
            throw new LaunchException(path + " is not accessible: " + e.getMessage(), e);
        }
    }

    private Path at(Owner user) throws LaunchException {
        try {
            return homes.at(user);
        } catch (IOException e) {
            throw new LaunchException(String.valueOf(e.getMessage()), e);
        }
    }

    /// Where they keep their files, or would.
    private Path place(Owner user) throws IOException {
        return accounts.isEmpty() || directories.accounts().isEmpty()
                ? directories.homes().resolve(user.value())
                : timed(NAME_SERVICES, () -> accounts.get().home(user));
    }

    @Override
    public void awaitHome(HomeRequest request) throws LaunchException, InterruptedException {
        Owner user = request.user();
        if (user instanceof Visitor) return;
        Path home = at(user);
        answering(home, HOME_TIMEOUT, () -> isLeftToPam(user, home) ? home : home(request));
    }

    @Override
    public List<String> hungFiles() {
        return files.hung(FileTimeouts.HANGS).stream().map(Path::toString).toList();
    }

    /// With whose rights a user's sessions run.
    FileOwner owner(Owner user) throws IOException {
        return accounts.isEmpty() ? self : account(user, accounts.get()).owner();
    }

    /// The same as an account, which may be one that only Carrel knows.
    Account account(Owner user) throws IOException {
        return accounts.isEmpty()
                ? new Account(
                        user.value(),
                        self.uid(),
                        self.gid(),
                        directories.homes().resolve(user.value()),
                        SystemAccounts.USUAL_SHELL)
                : account(user, accounts.get());
    }

    private Account account(Owner user, SessionAccounts accounts) throws IOException {
        Optional<Account> known = accounts.known(user);
        return known.isPresent() ? known.get() : timed(accounts.uids().file(), () -> accounts.of(user));
    }

    /// The uid of a visitor who is gone may be somebody else's from now on.
    void release(Visitor gone) throws IOException {
        if (uids.isEmpty()) return;
        Uids known = uids.get();
        timed(known.file(), () -> Files.exists(known.file()));
        known.release(gone, UserLeftovers::remove);
    }

    @Override
    public void pack(Owner user, OutputStream to) throws IOException, InterruptedException {
        answers(user);
        homes.pack(user, to);
    }

    @Override
    public List<String> packInUse(Owner user, OutputStream to) throws IOException, InterruptedException {
        answers(user);
        return homes.packInUse(user, to);
    }

    @Override
    public List<Owner> present() throws IOException {
        return timed(directories.homes(), () -> open() ? homes.present() : List.of());
    }

    @Override
    public void unpack(Owner user, InputStream from) throws IOException, InterruptedException {
        answers(user);
        homes.unpack(user, from);
    }

    @Override
    public void setAside(Owner user) throws IOException {
        answers(user);
        homes.setAside(user);
    }

    @Override
    public Optional<String> obstacle() {
        return replicas.obstacle();
    }

    @Override
    public void serve(StoredCopy copy, Owner user, InputStream from, OutputStream to)
            throws IOException, InterruptedException {
        answers(user);
        replicas.serve(copy, user, from, to);
    }

    @Override
    public void receive(Owner user, HomeLabel label, long bytesPerSecond, InputStream from, OutputStream to)
            throws IOException, InterruptedException {
        answers(user);
        replicas.receive(user, label, bytesPerSecond, from, to);
    }

    @Override
    public Optional<String> receiveBeside(
            Owner user, String folder, long bytesPerSecond, InputStream from, OutputStream to)
            throws IOException, InterruptedException {
        answers(user);
        return replicas.receiveBeside(user, folder, bytesPerSecond, from, to);
    }

    @Override
    public void restore(Owner user) throws IOException, InterruptedException {
        answers(user);
        replicas.restore(user);
    }

    @Override
    public void prune(Owner user, boolean isObsolete, Instant now) throws IOException, InterruptedException {
        answers(user);
        replicas.prune(user, isObsolete, now);
    }

    @Override
    public List<StoredCopy> all() throws IOException {
        timed(directories.homes(), () -> open() && Files.exists(directories.homes()));
        return directory.all();
    }

    @Override
    public StoredCopy find(Owner user, StoredCopy.Kind kind) throws IOException {
        answers(user);
        return directory.find(user, kind);
    }

    @Override
    public boolean relabel(StoredCopy copy, HomeLabel label) throws IOException {
        answers(copy.user());
        return directory.relabel(copy, label);
    }

    @Override
    public boolean hold(StoredCopy copy, boolean isAccountGone) throws IOException {
        answers(copy.user());
        return directory.hold(copy, isAccountGone);
    }

    @Override
    public Optional<String> bringBack(StoredCopy held, Owner user, AccountId account, String folder)
            throws IOException, InterruptedException {
        answers(user);
        return directory.bringBack(held, user, account, folder);
    }
}
