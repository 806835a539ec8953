package org.carrel.launch.root.files;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.carrel.base.Alert;
import org.carrel.base.AlertType;
import org.carrel.base.KeyedPermits;
import org.carrel.base.file.FileTimeoutException;
import org.carrel.base.file.FileTimeouts;
import org.carrel.base.file.WriteFault;
import org.carrel.domain.home.HomeContents;
import org.carrel.domain.home.HomeLabel;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.SystemAccountMapping;
import org.carrel.domain.user.UserId;
import org.carrel.domain.user.Visitor;
import org.carrel.launch.GroupFolder;
import org.carrel.launch.LaunchException;
import org.carrel.launch.UserHomes;
import org.carrel.launch.protocol.HomeRequest;
import org.carrel.launch.protocol.ProcessSpec;
import org.carrel.launch.protocol.UserFiles;
import org.carrel.launch.root.accounts.SessionAccounts;
import org.carrel.launch.root.accounts.SystemAccounts;
import org.carrel.launch.root.accounts.SystemAccounts.Account;
import org.carrel.launch.root.accounts.UidCleanup;
import org.carrel.launch.root.accounts.Uids;
import org.carrel.launch.root.accounts.UserFileDeleter;
import org.carrel.launch.root.homes.AsideDirectories;
import org.carrel.launch.root.homes.ForeignHomes;
import org.carrel.launch.root.homes.GroupDirectories;
import org.carrel.launch.root.homes.HomesDirectory;
import org.carrel.launch.root.homes.HomesStorage;
import org.carrel.launch.root.homes.LocalHomeFiles;
import org.carrel.launch.root.homes.ReplicaDirectory;
import org.carrel.launch.root.homes.UidLabels;
import org.carrel.launch.root.homes.WrongOwners;
import org.carrel.launch.root.host.Directories;
import org.carrel.launch.root.host.SessionDirectory;
import org.carrel.launch.root.host.SessionDirectory.FileOwner;
import org.carrel.launch.storage.FileWorkers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Accesses home directories, their replicas and the file of assigned uids. All of these may be on a file server, so
/// each operation has a timeout. An operation for one user never waits for another user's files.
public final class LocalUserFiles implements UserFiles {
    private static final AlertType STORAGE_UNAVAILABLE =
            AlertType.error("files.storage-unavailable", "{cause}", UserHomes.STORAGE_ADVICE);

    private static final Logger log = LoggerFactory.getLogger(LocalUserFiles.class);

    /// The timeout for accessing a home. A sleeping disk takes ten seconds to spin up.
    private static final Duration HOME_TIMEOUT = Duration.ofSeconds(20);
    /// The timeout for accessing the home directories while Carrel starts. After a timeout, Carrel starts without
    /// them.
    private static final Duration START_TIMEOUT = Duration.ofSeconds(5);
    /// The timeout for accessing a home directory when the session can also run without that directory.
    private static final Duration OPTIONAL_HOME_TIMEOUT = Duration.ofMillis(500);

    /// The path that is reported as unresponsive when an account lookup hangs.
    private static final Path NAME_SERVICES = Path.of("/etc/nsswitch.conf");

    private final Directories directories;
    private final Optional<Uids> uids;
    private final Optional<SessionAccounts> accounts;
    private final FileOwner self;
    private final HomesStorage storage;
    private final Optional<StorageTrialWatch> trial;
    private final Optional<WrongOwners> wrongOwners;
    private final ForeignHomes foreignHomes;
    private final HomesDirectory directory;
    private final Optional<UidLabels> uidLabels;
    private final GroupDirectories groupDirectories;
    private final LocalHomeFiles homes;
    private final RsyncReplicas replicas;
    private final FileTimeouts timeouts = new FileTimeouts();

    /// Callers have lower limits. These limits also count abandoned workers that hang in the kernel.
    private final KeyedPermits<Owner> workers = new KeyedPermits<>(32, 96);

    private boolean isOpen;
    private Optional<String> openIdentity = Optional.empty();
    /// Whether the last check refused the storage.
    private volatile boolean isRefused;

    private volatile boolean hasTriedHome;
    private volatile boolean hasFailedToRemember;
    private volatile Optional<Alert> ownerProblem = Optional.empty();

    /// @param uids the uid assignments, if each user has a separate uid
    /// @param self the owner of all files if users have no separate uids
    public LocalUserFiles(
            Directories directories, Optional<Uids> uids, FileOwner self, int carrelUid, UserFileDeleter removal) {
        this.directories = directories;
        this.uids = uids;
        this.accounts = uids.map(kept -> new SessionAccounts(directories.accounts(), kept, directories.homes()));
        this.self = self;
        this.storage = new HomesStorage(directories);
        this.trial = uids.map(_ -> new StorageTrialWatch(directories));
        this.wrongOwners = uids.map(assigned -> new WrongOwners(directories, assigned));
        this.foreignHomes = new ForeignHomes(directories);
        this.directory =
                new HomesDirectory(directories.homes(), uids.isPresent(), self, this::owner, this::homePath, timeouts);
        this.uidLabels = uids.map(assigned -> new UidLabels(assigned, directory, this::owner));
        this.groupDirectories =
                new GroupDirectories(directories, directory, carrelUid, GroupDirectories::isSystemGroup);
        this.homes = new LocalHomeFiles(
                directories.homes(),
                directory,
                uids.isPresent(),
                this::owner,
                this::homePath,
                uids.isPresent() ? directories.accounts() : SystemAccountMapping.NONE,
                uidLabels,
                foreignHomes,
                removal);
        this.replicas = new RsyncReplicas(directory, this::owner);
    }

    HomesDirectory directory() {
        return directory;
    }

    public GroupDirectories groupDirectories() {
        return groupDirectories;
    }

    public void openIfAvailable() {
        uids.ifPresent(Uids::readCopy);
        trial.ifPresent(StorageTrialWatch::refresh);
        try {
            timed(directories.homes(), START_TIMEOUT, this::openAndRemember);
        } catch (IOException unavailable) {
            log.warn(
                    "could not access the home directories at startup"
                            + " (Carrel will try again on first use) cause=\"{}\"",
                    unavailable.toString());
        }
    }

    /// Checks the storage, and initializes it if necessary. Every operation starts with this method, because a file
    /// system can be mounted or unmounted at any time.
    private boolean open() throws IOException {
        try {
            Optional<String> identity = storage.verify();
            isRefused = false;
            initialize(identity);
            return true;
        } catch (HomesStorage.Unavailable refused) {
            isRefused = true;
            throw refused;
        }
    }

    private boolean openAndRemember() throws IOException {
        open();
        try {
            storage.remember();
        } catch (IOException unwritable) {
            // Existing homes stay usable on a full disk, and on a file server that does not let root write.
            if (!hasFailedToRemember)
                log.warn("could not record the identity of the homes directory cause=\"{}\"", unwritable.toString());
            hasFailedToRemember = true;
        }
        return true;
    }

    private boolean checkOwners() {
        try {
            if (wrongOwners.isPresent())
                ownerProblem = wrongOwners.get().lockAll().or(foreignHomes::problem);
        } catch (IOException | IllegalArgumentException failed) {
            log.warn("could not check the uids of the home directories cause={}", failed.toString());
        }
        return true;
    }

    private synchronized void initialize(Optional<String> identity) throws IOException {
        if (isOpen && identity.equals(openIdentity)) return;
        // An existing directory with the homes of system accounts keeps its permissions.
        if (directories.accounts().isEmpty() || Files.notExists(directories.homes()))
            Directories.create(directories.homes(), uids.isPresent());
        if (uids.isPresent()) {
            Directories.requireOnlyRootWrites(directories.homes());
            Directories.requireOnlyRootWrites(uids.get().file().resolveSibling(""));
            uids.get().open();
            directory.sealAll();
            checkOwners();
        }
        isOpen = true;
        openIdentity = identity;
    }

    private <T> T timed(Path path, FileTimeouts.Work<T> work) throws IOException {
        return timed(path, HOME_TIMEOUT, work);
    }

    private <T> T timed(Path path, Duration timeout, FileTimeouts.Work<T> work) throws IOException {
        try {
            return timeouts.run(path, timeout, work);
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for " + path);
        }
    }

    /// Checks that the file system of the user's home responds. Call this method before a long operation on the
    /// home or its replica.
    private void requireResponsive(Owner user) throws IOException {
        Path home = homes.pathOf(user);
        timed(
                home,
                () -> open()
                        && Files.exists(
                                directory.hasMembers(user) ? directory.folders().homeOf(user) : home));
    }

    public void noteReusedName(UserId name, AccountId former) {
        uidLabels.ifPresent(labels -> labels.noteReusedName(name, former));
    }

    /// Opens the storage, and makes sure that the user's uid has served no other account.
    private boolean claimUid(Owner user, Optional<AccountId> account) throws IOException {
        open();
        if (uidLabels.isPresent()) uidLabels.get().claim(user, account);
        return true;
    }

    private Path home(HomeRequest request) throws IOException {
        claimUid(request.user(), request.account());
        Path home = homes.home(request);
        // The first home gives the storage its identity. A session that needs no home does not wait for that.
        if (request.keepsFiles()) openAndRemember();
        return home;
    }

    /// Returns the home for a new process, after checking that the home and the working directory are responsive.
    public Path home(ProcessSpec spec) throws LaunchException, InterruptedException {
        try {
            owner(spec.user()); // Cache the uid now, in case the disk becomes unavailable later.
        } catch (IOException e) {
            throw new LaunchException(
                    "could not determine a uid for " + spec.user() + ": " + WriteFault.describe(e), e);
        }
        // A session may start without its home, but must not enter a group folder with another account's uid.
        if (!spec.folders().isEmpty())
            accessForLaunch(
                    homePathForLaunch(spec.user()),
                    HOME_TIMEOUT,
                    () -> claimUid(spec.user(), spec.home().account()));
        if (!spec.directory().isEmpty()) {
            Path directory = Path.of(spec.directory());
            accessForLaunch(directory, HOME_TIMEOUT, () -> Files.exists(directory));
        }
        if (directories.pamService().isPresent() && !(spec.user() instanceof Visitor)) {
            Path home = homePathForLaunch(spec.user());
            if (accessForLaunch(home, HOME_TIMEOUT, () -> isLeftToPam(spec.user(), home))) return home;
        }
        return home(spec.home(), SessionDirectory.of(directories, spec.id()));
    }

    /// Returns whether Carrel should let PAM create the user's home directory. `pam_mkhomedir` adds the default
    /// files only to a home that it creates itself.
    private boolean isLeftToPam(Owner user, Path home) throws IOException {
        if (uids.isEmpty() || directories.pamService().isEmpty()) return false;
        open(); // PAM would create the home in a bare mount point.
        Account account = account(user);
        return !Uids.isInCarrelRange(account.uid()) && account.home().equals(home) && Files.notExists(home);
    }

    /// Returns the home directory for a session. The session's temporary directory serves as the home in two cases:
    ///
    /// - The user is an anonymous visitor.
    /// - The user's home is not available, and the session can run without it.
    public Path home(HomeRequest request, SessionDirectory sessionDirectory)
            throws LaunchException, InterruptedException {
        Owner user = request.user();
        if (user instanceof Visitor) return sessionDirectory.tmp();
        Path home = homePathForLaunch(user);
        if (request.keepsFiles()) return accessForLaunch(home, HOME_TIMEOUT, () -> home(request));
        try {
            return timeouts.run(home, optionalHomeTimeout(), () -> home(request));
        } catch (FileTimeoutException | HomesStorage.Unavailable unavailable) {
            log.warn(
                    "starting the session without its home directory directory={} reason={}",
                    sessionDirectory.directory(),
                    unavailable.getMessage());
            return sessionDirectory.tmp();
        } catch (IOException e) {
            throw new LaunchException(
                    "could not create the home directory of " + user + ": " + WriteFault.describe(e), e);
        } finally {
            hasTriedHome = true;
        }
    }

    /// The first access after the starter wakes up also loads classes. On a slow machine, that alone can take longer
    /// than `OPTIONAL_HOME_TIMEOUT`.
    public Duration optionalHomeTimeout() {
        return hasTriedHome ? OPTIONAL_HOME_TIMEOUT : START_TIMEOUT;
    }

    private <T> T accessForLaunch(Path path, Duration timeout, FileTimeouts.Work<T> work)
            throws LaunchException, InterruptedException {
        try {
            return timeouts.run(path, timeout, work);
        } catch (FileTimeoutException | HomesStorage.Unavailable unavailable) {
            throw new LaunchException(String.valueOf(unavailable.getMessage()), unavailable);
        } catch (IOException e) {
            throw new LaunchException(path + " is not accessible: " + WriteFault.describe(e), e);
        }
    }

    private Path homePathForLaunch(Owner user) throws LaunchException {
        try {
            return homes.pathOf(user);
        } catch (IOException e) {
            throw new LaunchException(String.valueOf(e.getMessage()), e);
        }
    }

    /// Returns the path of the user's home, which may not exist yet.
    private Path homePath(Owner user) throws IOException {
        return accounts.isEmpty() || directories.accounts().isEmpty()
                ? directories.homes().resolve(user.value())
                : timed(NAME_SERVICES, () -> accounts.get().home(user));
    }

    @Override
    public void awaitHome(HomeRequest request) throws LaunchException, InterruptedException {
        Owner user = request.user();
        if (user instanceof Visitor) return;
        Path home = homePathForLaunch(user);
        accessForLaunch(home, HOME_TIMEOUT, () -> isLeftToPam(user, home) ? home : home(request));
    }

    @Override
    public List<String> hungFiles() {
        return timeouts.hungPaths(FileTimeouts.HANG_THRESHOLD).stream()
                .map(Path::toString)
                .toList();
    }

    @Override
    public Optional<Alert> storageProblem() throws IOException {
        trial.ifPresent(StorageTrialWatch::refresh);
        Optional<Alert> refusal = trial.flatMap(StorageTrialWatch::problem);
        try {
            return identityOrOwnerProblem().or(() -> refusal).or(this::uidWarning);
        } catch (IOException denied) {
            if (refusal.isEmpty()) throw denied;
            return refusal;
        }
    }

    private Optional<Alert> uidWarning() {
        return uids.flatMap(Uids::sizeWarning);
    }

    private Optional<Alert> identityOrOwnerProblem() throws IOException {
        if (!isRefused && ownerProblem.isEmpty() && foreignHomes.isEmpty()) return Optional.empty();
        try {
            timed(directories.homes(), START_TIMEOUT, () -> open() && checkOwners());
            return ownerProblem;
        } catch (FileTimeoutException slow) {
            return ownerProblem;
        } catch (HomesStorage.Unavailable refused) {
            return Optional.of(STORAGE_UNAVAILABLE.with("cause", refused.problem));
        }
    }

    public boolean isIdle() {
        // A sleeping starter reports no problems.
        return timeouts.hungPaths(Duration.ZERO).isEmpty()
                && ownerProblem.isEmpty()
                && foreignHomes.isEmpty()
                && uidWarning().isEmpty()
                && trial.flatMap(StorageTrialWatch::problem).isEmpty();
    }

    /// Returns the uid and gid with which the user's sessions run.
    public FileOwner owner(Owner user) throws IOException {
        return accounts.isEmpty() ? self : account(user, accounts.get()).owner();
    }

    /// Returns the account that runs the user's sessions. The account is not necessarily in the system's user
    /// database.
    public Account account(Owner user) throws IOException {
        return accounts.isEmpty()
                ? new Account(
                        user.value(),
                        self.uid(),
                        self.gid(),
                        directories.homes().resolve(user.value()),
                        SystemAccounts.ASSIGNED_SHELL)
                : account(user, accounts.get());
    }

    private Account account(Owner user, SessionAccounts accounts) throws IOException {
        Optional<Account> known = accounts.cached(user);
        try {
            return known.isPresent() ? known.get() : timed(accounts.uids().file(), () -> accounts.of(user));
        } catch (HomesStorage.Unavailable refused) {
            isRefused = true;
            throw refused;
        }
    }

    /// Releases the uid of a visitor who has left, so that the uid can be reused.
    public void release(Visitor gone) throws IOException {
        if (uids.isEmpty()) return;
        Uids known = uids.get();
        timed(known.file(), () -> Files.exists(known.file()));
        known.release(gone, UidCleanup::remove);
    }

    @Override
    public void pack(Owner user, OutputStream to) throws IOException, InterruptedException {
        requireResponsive(user);
        homes.pack(user, to);
    }

    @Override
    public List<String> packInUse(Owner user, OutputStream to) throws IOException, InterruptedException {
        requireResponsive(user);
        return homes.packInUse(user, to);
    }

    @Override
    public List<Owner> present() throws IOException {
        return timed(directories.homes(), () -> open() ? homes.present() : List.of());
    }

    @Override
    public void unpack(Owner user, InputStream from) throws IOException, InterruptedException {
        requireResponsive(user);
        homes.unpack(user, from);
        timed(directories.homes(), this::openAndRemember);
    }

    @Override
    public void setAside(Owner user, boolean isRedundant) throws IOException {
        requireResponsive(user);
        homes.setAside(user, isRedundant);
    }

    @Override
    public boolean runWorker(FileWorkers.Spec spec, InputStream from, OutputStream to)
            throws IOException, InterruptedException {
        Owner user = spec.user();
        Map<Instant, Path> roots = spec.folder().isPresent()
                ? folderFor(spec, spec.folder().get())
                : timed(homes.pathOf(user), () -> spec.access().usesHome() ? homeFor(spec) : versionsFor(spec));
        if (roots.isEmpty()) return false;
        OptionalInt uid = uids.isPresent() ? OptionalInt.of(owner(user).uid()) : OptionalInt.empty();
        OptionalInt folderGid = spec.folder().isPresent()
                ? OptionalInt.of(
                        groupDirectories.gidsOf(List.of(spec.folder().get())).getFirst())
                : OptionalInt.empty();
        if (!workers.tryAcquire(user, Duration.ZERO))
            throw new IOException("too many file operations are waiting for the disk");
        FileWorkerProcess worker;
        try {
            worker = FileWorkerProcess.start(uid, folderGid, spec.access(), roots);
        } catch (IOException | RuntimeException failed) {
            workers.release(user);
            throw failed;
        }
        worker.relay(from, to, () -> workers.release(user));
        return true;
    }

    private Map<Instant, Path> folderFor(FileWorkers.Spec spec, GroupFolder folder)
            throws IOException, InterruptedException {
        if (uids.isEmpty()) throw new IOException("group folders need a Carrel that was started as root");
        // This fails while the uid still belongs to an earlier account with the same name.
        timed(homes.pathOf(spec.user()), () -> {
            claimUid(spec.user(), Optional.of(spec.account()));
            return homes.existingHome(new HomeRequest(spec.user(), Optional.of(spec.account()), true));
        });
        Path prepared = groupDirectories.prepare(folder);
        return Map.of(spec.version(), folder.writable() ? prepared : prepared.resolve(GroupFolder.CURRENT));
    }

    private Map<Instant, Path> homeFor(FileWorkers.Spec spec) throws IOException {
        open();
        HomeRequest request = new HomeRequest(spec.user(), Optional.of(spec.account()), true);
        boolean mayCreate = spec.access().changesHome() && !isLeftToPam(spec.user(), homes.pathOf(spec.user()));
        Optional<Path> home = mayCreate ? Optional.of(home(request)) : homes.existingHome(request);
        return home.map(it -> Map.of(spec.version(), it)).orElse(Map.of());
    }

    private Map<Instant, Path> versionsFor(FileWorkers.Spec spec) throws IOException {
        open();
        StoredCopy copy = directory.find(spec.user(), StoredCopy.Kind.REPLICA);
        if (!copy.label().account().equals(Optional.of(spec.account()))) return Map.of();
        ReplicaDirectory replica = directory.replica(spec.user());
        if (spec.access() == FileWorkers.Access.REPLICA)
            return copy.exists() ? Map.of(spec.version(), replica.current()) : Map.of();
        Optional<Instant> time = copy.label().transfer().map(HomeLabel.Transfer::at);
        if (spec.access() == FileWorkers.Access.VERSIONS) return replica.versions(time);
        return replica.version(spec.version(), time)
                .map(it -> Map.of(spec.version(), it))
                .orElse(Map.of());
    }

    @Override
    public Optional<String> transferProblem() {
        return replicas.transferProblem();
    }

    @Override
    public void serve(StoredCopy copy, Owner user, InputStream from, OutputStream to)
            throws IOException, InterruptedException {
        requireResponsive(user);
        replicas.serve(copy, user, from, to);
    }

    @Override
    public void receive(Owner user, HomeLabel label, long bytesPerSecond, InputStream from, OutputStream to)
            throws IOException, InterruptedException {
        requireResponsive(user);
        timed(homes.pathOf(user), () -> claimUid(user, label.account()));
        replicas.receive(user, label, bytesPerSecond, from, to);
    }

    @Override
    public Optional<String> receiveIntoFolder(
            Owner user, String folder, boolean isHandOver, long bytesPerSecond, InputStream from, OutputStream to)
            throws IOException, InterruptedException {
        requireResponsive(user);
        return replicas.receiveIntoFolder(user, folder, isHandOver, bytesPerSecond, from, to);
    }

    @Override
    public void restore(Owner user) throws IOException, InterruptedException {
        requireResponsive(user);
        replicas.restore(user);
    }

    @Override
    public String fingerprint(Owner user, Duration minAge) throws IOException, InterruptedException {
        requireResponsive(user);
        return replicas.fingerprint(user, minAge);
    }

    @Override
    public HomeContents inspect(Owner user) throws IOException, InterruptedException {
        requireResponsive(user);
        return replicas.inspect(user);
    }

    @Override
    public void receiveWhole(Owner user, HomeLabel label, InputStream from, OutputStream to)
            throws IOException, InterruptedException {
        requireResponsive(user);
        timed(homes.pathOf(user), () -> claimUid(user, label.account()));
        replicas.receiveWhole(user, label, from, to);
        timed(directories.homes(), this::openAndRemember);
    }

    @Override
    public void demote(Owner user, HomeLabel label) throws IOException, InterruptedException {
        requireResponsive(user);
        replicas.demote(user, label);
    }

    @Override
    public void flush(Owner user) throws IOException {
        requireResponsive(user);
        replicas.flush(user);
    }

    @Override
    public void prune(Owner user, boolean isObsolete, Instant now) throws IOException, InterruptedException {
        requireResponsive(user);
        replicas.prune(user, isObsolete, now);
    }

    @Override
    public boolean unshareSnapshots(Owner user) throws IOException, InterruptedException {
        requireResponsive(user);
        return replicas.unshareSnapshots(user);
    }

    @Override
    public void limitSnapshots(Owner user, long maxBytes, Instant now) throws IOException, InterruptedException {
        requireResponsive(user);
        replicas.limitSnapshots(user, maxBytes, now);
    }

    @Override
    public List<StoredCopy> all() throws IOException {
        timed(directories.homes(), () -> openAndRemember() && checkOwners());
        return directory.all();
    }

    @Override
    public StoredCopy find(Owner user, StoredCopy.Kind kind) throws IOException {
        requireResponsive(user);
        return directory.find(user, kind);
    }

    @Override
    public boolean relabel(StoredCopy copy, HomeLabel label) throws IOException {
        requireResponsive(copy.user());
        return directory.relabel(copy, label);
    }

    @Override
    public List<StoredCopy> formerCopies() throws IOException {
        timed(directories.homes(), this::open);
        return new AsideDirectories(directory, uids.isPresent()).formerCopies();
    }

    @Override
    public void erase(StoredCopy former) throws IOException, InterruptedException {
        timed(directories.homes(), this::open);
        if (uidLabels.isPresent()) uidLabels.get().rememberSetAside(former.user());
        new AsideDirectories(directory, uids.isPresent()).erase(former);
    }

    @Override
    public boolean hold(StoredCopy copy, boolean isAccountGone) throws IOException {
        requireResponsive(copy.user());
        if (isAccountGone && uidLabels.isPresent()) uidLabels.get().remember(copy);
        return directory.hold(copy, isAccountGone);
    }

    @Override
    public Optional<String> returnToUser(StoredCopy held, Owner user, AccountId account, String folder)
            throws IOException, InterruptedException {
        requireResponsive(user);
        timed(homes.pathOf(user), () -> claimUid(user, Optional.of(account)));
        return directory.returnToUser(held, user, account, folder);
    }
}
