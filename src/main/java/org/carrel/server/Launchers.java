package org.carrel.server;

import java.io.IOException;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.carrel.auth.OidcProviders;
import org.carrel.base.file.FileAccessProbe;
import org.carrel.base.mail.MailSettings;
import org.carrel.base.mail.Mailer;
import org.carrel.config.OidcSettings;
import org.carrel.config.Settings;
import org.carrel.domain.app.Attachment;
import org.carrel.domain.machine.Endpoint;
import org.carrel.feature.pools.engine.MachineEngines;
import org.carrel.feature.usage.LedgerSettings;
import org.carrel.launch.process.Directories;
import org.carrel.launch.process.ProcessLauncher;
import org.carrel.launch.process.StarterProcess;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sets up the launcher for this node's sessions, and drops root privileges. The setup has three steps, so that other
/// work that needs root can run between the first two while the privileged starter starts up:
///
/// 1. `start` sends the starter its directories, without waiting for the starter.
/// 2. `dropRootPrivileges` permanently drops root privileges, if the process has them.
/// 3. `launcher` waits for the starter.
///
/// Without root, everything runs under one uid. Closing this object stops the starter, but sessions keep running.
public final class Launchers implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Launchers.class);
    private static final String USER = "carrel";

    /// The file in which the `carrel` user is looked up. If that user does not exist, Carrel uses
    /// `FALLBACK_ACCOUNT`, whose uid is below the range for sessions and outside the ranges for other users.
    private static final Path PASSWD = Path.of("/etc/passwd");
    private static final Account FALLBACK_ACCOUNT = new Account(69_999, 69_999);

    record Account(int uid, int gid) {}

    private record Root(StarterProcess starter, Account account, RootPreloader ahead) {}

    private final Directories directories;
    private final Optional<Root> root;
    private final PasswordProviders passwordProviders;

    private Launchers(Directories directories, Optional<Root> root, PasswordProviders passwordProviders) {
        this.directories = directories;
        this.root = root;
        this.passwordProviders = passwordProviders;
    }

    /// @param uids the location of the users' uid assignments, which all Carrel processes on a machine share
    /// @param ahead the privileged setup that was started in advance for this instance only; if empty, the setup is
    ///     started now
    public static Launchers start(Optional<RootPreloader> ahead, Settings settings, Path uids)
            throws IOException, InterruptedException {
        Optional<RootPreloader> rootSetup = ahead.isPresent() ? ahead : RootPreloader.start();
        if (rootSetup.isEmpty()) return ofOneUid(settings);
        Directories directories = directories(settings);
        Account account = account(PASSWD);
        StarterProcess starter = rootSetup.get().starter();
        starter.configure(directories, uids, account.uid(), account.gid());
        return new Launchers(
                directories,
                Optional.of(new Root(starter, account, rootSetup.get())),
                PasswordProviders.start(settings.providers()));
    }

    public static Launchers ofOneUid(Settings settings) throws IOException {
        if (!settings.accounts().isEmpty())
            log.warn("sessions.accounts has no effect because Carrel was not started as root");
        return new Launchers(directories(settings), Optional.empty(), PasswordProviders.start(settings.providers()));
    }

    public static Directories directories(Settings settings) {
        Directories own = Directories.below(settings.stateDirectory(), settings.runDirectory())
                .withEngine(settings.node().docker().socket())
                .withRservers(settings.apps().stream()
                        .flatMap(app -> app.attachment().stream())
                        .map(Attachment::server)
                        .flatMap(server -> server instanceof Endpoint.Unix(var path) ? Stream.of(path) : Stream.empty())
                        .distinct()
                        .toList());
        return settings.sharedHomes()
                .map(own::withHomes)
                .orElse(own)
                .withAccounts(settings.accounts())
                .withPamService(settings.pamService());
    }

    public void dropRootPrivileges(Settings settings) throws IOException, InterruptedException {
        if (root.isEmpty() || !Privileges.isRoot()) return;
        Account account = root.get().account();
        transferOwnership(settings, account);
        openEveryJar();
        if (settings.pools().stream().anyMatch(pool -> !pool.demo())) MachineEngines.openEc2();
        if (settings.mail().isPresent()) Mailer.openLibrary();
        if (OidcSettings.of(settings.providers()).findAny().isPresent()) OidcProviders.openLibrary();
        root.get().ahead().await();
        Privileges.dropTo(account.uid(), account.gid());
        log.info("dropped root privileges uid={} gid={}", account.uid(), account.gid());
    }

    /// Gives Carrel's own user ownership of the files that it writes after dropping privileges. This method must be
    /// called as root.
    void transferOwnership(Settings settings) throws IOException {
        transferOwnership(settings, root.orElseThrow().account());
    }

    private static void transferOwnership(Settings settings, Account account) throws IOException {
        for (StateDirectory directory : StateDirectory.values()) {
            Path path = directory.in(settings);
            // Published apps may have a million files, and only Carrel's own user ever writes them.
            boolean isDone = directory == StateDirectory.PUBLISHED
                    && Files.exists(path)
                    && Files.getAttribute(path, "unix:uid").equals(account.uid());
            if (!isDone) chownRecursively(account, path);
        }
        // An existing backup directory keeps its owner, because it may belong to another user.
        if (settings.backup().isPresent()
                && Files.notExists(settings.backup().get().to()))
            chownRecursively(account, settings.backup().get().to());
        if (Files.exists(settings.usersFile())) grantReadAccess(account, settings.usersFile());
        Optional<Path> login = settings.node().docker().login().filter(Files::exists);
        if (login.isPresent()) grantReadAccess(account, login.get());
        for (OidcSettings provider : OidcSettings.of(settings.providers()).toList()) {
            Optional<Path> secret = provider.secretFile().filter(Files::exists);
            if (secret.isPresent()) grantReadAccess(account, secret.get());
        }
        Optional<Path> password = settings.ledger().database().flatMap(LedgerSettings.Database::passwordFile);
        if (password.isPresent()) grantReadAccess(account, password.get());
        Optional<Path> mail = settings.mail().flatMap(MailSettings::passwordFile);
        if (mail.isPresent()) grantReadAccess(account, mail.get());
    }

    /// Makes the file readable by Carrel's group. A file on a read-only mount, such as a container secret, is
    /// accepted unchanged if it is already readable.
    private static void grantReadAccess(Account account, Path file) throws IOException {
        try {
            Files.setAttribute(file, "unix:gid", account.gid());
            // Tools that write secrets, such as `docker login`, make the file readable only by its owner.
            Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(file);
            if (permissions.add(PosixFilePermission.GROUP_READ)) Files.setPosixFilePermissions(file, permissions);
        } catch (FileSystemException readOnly) {
            Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(file);
            if (permissions.contains(PosixFilePermission.OTHERS_READ)) return;
            if (permissions.contains(PosixFilePermission.GROUP_READ)
                    && Files.getAttribute(file, "unix:gid").equals(account.gid())) return;
            throw new IOException(
                    file + " must be readable by Carrel's group " + account.gid()
                            + ", but the file's permissions could not be changed (" + readOnly.getReason()
                            + "). If the file is mounted read-only, change the"
                            + " permissions of the original file. Either run `chgrp " + account.gid()
                            + "` and `chmod g+r` on it, or run `chmod o+r` on it",
                    readOnly);
        }
    }

    /// Returns the process launcher, which the caller must close.
    public ProcessLauncher launcher() throws IOException {
        if (root.isPresent() && Privileges.isRoot())
            throw new IllegalStateException("root privileges have not been dropped");
        return root.isPresent() ? root.get().starter().launcher(directories) : ProcessLauncher.ofOneUid(directories);
    }

    /// Returns the password providers, which are closed together with this object.
    PasswordProviders passwordProviders() {
        return passwordProviders;
    }

    @Override
    public void close() throws IOException {
        passwordProviders.close();
        if (root.isPresent()) root.get().starter().close();
    }

    /// Returns the location of the users' uid assignments. If homes are shared, the assignments are stored next to
    /// the homes, because all nodes must use the same uids.
    public static Path uids(Settings settings) {
        return uids(settings.sharedHomes().orElse(settings.stateDirectory()));
    }

    /// Returns the default location of the uid assignments, which applies unless several processes share them.
    public static Path uids(Path stateDirectory) {
        return stateDirectory.resolve("uids");
    }

    public static Path agentDirectory(Settings settings) {
        return StateDirectory.AGENT.in(settings);
    }

    /// Returns the path of the socket through which local commands call the API without a token.
    public static Path localSocket(Settings settings) {
        return agentDirectory(settings).resolve("local.sock");
    }

    public static Path authDirectory(Settings settings) {
        return StateDirectory.AUTH.in(settings);
    }

    public static Path storeDirectory(Settings settings) {
        return StateDirectory.STORE.in(settings);
    }

    public static Path nodeDirectory(Settings settings) {
        return StateDirectory.NODE.in(settings);
    }

    public static Path homeDirectory(Settings settings) {
        return StateDirectory.HOME.in(settings);
    }

    static Path auditDirectory(Settings settings) {
        return StateDirectory.AUDIT.in(settings);
    }

    public static Path ledgerDirectory(Settings settings) {
        return StateDirectory.LEDGER.in(settings);
    }

    static Path sessionLogDirectory(Settings settings) {
        return StateDirectory.SESSION_LOGS.in(settings);
    }

    /// Returns the file that lists the ended sessions. It is stored next to the session logs.
    static Path historyFile(Settings settings) {
        return sessionLogDirectory(settings).resolve("history.jsonl");
    }

    static Path portalDirectory(Settings settings) {
        return StateDirectory.PORTAL.in(settings);
    }

    public static Path publishingDirectory(Settings settings) {
        return StateDirectory.PUBLISHING.in(settings);
    }

    public static Path publishedDirectory(Settings settings) {
        return StateDirectory.PUBLISHED.in(settings);
    }

    static Path membershipDirectory(Settings settings) {
        return StateDirectory.MEMBERSHIP.in(settings);
    }

    /// Returns the identity with which Carrel would read files at runtime if the current user started it now.
    public static FileAccessProbe reader() throws IOException {
        if (!Privileges.isRoot()) return FileAccessProbe.currentUser();
        Account account = account(PASSWD);
        return new FileAccessProbe(account.uid(), account.gid());
    }

    /// Looks up Carrel's system account. The file is read as ISO 8859-1, because the full names in it may use any
    /// encoding.
    static Account account(Path passwd) throws IOException {
        for (String line : Files.readAllLines(passwd, StandardCharsets.ISO_8859_1)) {
            String[] fields = line.split(":");
            if (fields.length > 3 && fields[0].equals(USER))
                return new Account(Integer.parseInt(fields[2]), Integer.parseInt(fields[3]));
        }
        return FALLBACK_ACCOUNT;
    }

    /// Changes the owner of a directory tree. No other user can write to the parent directories, and symbolic links
    /// are not followed, so root cannot be tricked into changing the owner of other files.
    private static void chownRecursively(Account account, Path directory) throws IOException {
        Files.createDirectories(directory);
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path path : (Iterable<Path>) all::iterator) {
                Map<String, Object> present = Files.readAttributes(path, "unix:uid,gid", LinkOption.NOFOLLOW_LINKS);
                // Skip files that already have the right owner, because a read-only file system rejects even a change
                // that has no effect.
                if (present.equals(Map.of("uid", account.uid(), "gid", account.gid()))) continue;
                Files.setAttribute(path, "unix:uid", account.uid(), LinkOption.NOFOLLOW_LINKS);
                Files.setAttribute(path, "unix:gid", account.gid(), LinkOption.NOFOLLOW_LINKS);
            }
        }
    }

    /// Opens all JAR files in advance, because the installation directory may be unreadable after root privileges
    /// are dropped. The JVM opens each JAR lazily and keeps it open. It does so twice: once for class and resource
    /// lookups, and once for reads through a URL.
    private static void openEveryJar() throws IOException {
        ClassLoader loader = Launchers.class.getClassLoader();
        for (String inJars :
                List.of("META-INF/MANIFEST.MF", Launchers.class.getName().replace('.', '/') + ".class"))
            for (URL found : Collections.list(loader.getResources(inJars)))
                found.openConnection().connect();
    }
}
