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
import org.carrel.feature.usage.LedgerSettings;
import org.carrel.base.mail.MailSettings;
import org.carrel.config.OidcSettings;
import org.carrel.config.Settings;
import org.carrel.domain.app.Attachment;
import org.carrel.domain.machine.Endpoint;
import org.carrel.feature.pools.engine.MachineEngines;
import org.carrel.launch.process.Directories;
import org.carrel.launch.process.ProcessLauncher;
import org.carrel.launch.process.StarterProcess;
import org.carrel.base.mail.Mailer;
import org.carrel.base.file.Reader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What starts this node's sessions, and as whom this program goes on. Three steps, so that what must be done as root
/// stands between the first and the second, and the starter comes up meanwhile:
///
/// 1. `begin`: as root, the privileged starter is told where to work and not waited for
/// 2. `giveUpRoot`: as root, this program gives up root for good; else nothing
/// 3. `launcher`: waits for the starter
///
/// Without root everything runs with one uid. Closing it ends the starter; sessions go on.
public final class Launchers implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Launchers.class);
    private static final String USER = "carrel";

    /// of a machine that has no user `carrel`: below the range of sessions' users, outside everybody else's
    private static final Path PASSWD = Path.of("/etc/passwd");
    private static final Account NOBODY_ELSE = new Account(69_999, 69_999);

    record Account(int uid, int gid) {}

    private record Root(StarterProcess starter, Account account, RootAhead ahead) {}

    private final Directories directories;
    private final Optional<Root> root;
    private final PasswordProviders passwordProviders;

    private Launchers(Directories directories, Optional<Root> root, PasswordProviders passwordProviders) {
        this.directories = directories;
        this.root = root;
        this.passwordProviders = passwordProviders;
    }

    /// @param uids where users' uids are kept; programs that share a machine share it
    /// @param ahead of these launchers alone; where nothing was begun ahead it is begun now
    public static Launchers begin(Optional<RootAhead> ahead, Settings settings, Path uids)
            throws IOException, InterruptedException {
        Optional<RootAhead> mine = ahead.isPresent() ? ahead : RootAhead.begin();
        if (mine.isEmpty()) return ofOneUid(settings);
        Directories directories = directories(settings);
        Account account = account(PASSWD);
        StarterProcess starter = mine.get().starter();
        starter.tell(directories, uids, account.uid(), account.gid());
        return new Launchers(
                directories,
                Optional.of(new Root(starter, account, mine.get())),
                PasswordProviders.begin(settings.providers()));
    }

    public static Launchers ofOneUid(Settings settings) throws IOException {
        if (!settings.accounts().isEmpty())
            log.warn("sessions.accounts has no effect because Carrel was not started as root");
        return new Launchers(directories(settings), Optional.empty(), PasswordProviders.begin(settings.providers()));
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

    public void giveUpRoot(Settings settings) throws IOException, InterruptedException {
        if (root.isEmpty() || !Privileges.isRoot()) return;
        Account account = root.get().account();
        giveAway(settings, account);
        openEveryJar();
        if (settings.pools().stream().anyMatch(pool -> !pool.demo())) MachineEngines.openEc2();
        if (settings.mail().isPresent()) Mailer.openLibrary();
        if (OidcSettings.of(settings.providers()).findAny().isPresent()) OidcProviders.openLibrary();
        root.get().ahead().await();
        Privileges.dropTo(account.uid(), account.gid());
        log.info("dropped root privileges uid={} gid={}", account.uid(), account.gid());
    }

    /// What this program will write as somebody else is made theirs, as root.
    void giveAway(Settings settings) throws IOException {
        giveAway(settings, root.orElseThrow().account());
    }

    private static void giveAway(Settings settings, Account account) throws IOException {
        for (StateDirectory directory : StateDirectory.values()) {
            Path path = directory.in(settings);
            // Published apps may have a million files, and only Carrel's own user ever writes them.
            boolean isDone = directory == StateDirectory.PUBLISHED
                    && Files.exists(path)
                    && Files.getAttribute(path, "unix:uid").equals(account.uid());
            if (!isDone) giveTo(account, path);
        }
        // one that is there may be somebody else's
        if (settings.backup().isPresent()
                && Files.notExists(settings.backup().get().to()))
            giveTo(account, settings.backup().get().to());
        if (Files.exists(settings.usersFile())) letRead(account, settings.usersFile());
        Optional<Path> login = settings.node().docker().login().filter(Files::exists);
        if (login.isPresent()) letRead(account, login.get());
        for (OidcSettings provider : OidcSettings.of(settings.providers()).toList()) {
            Optional<Path> secret = provider.secretFile().filter(Files::exists);
            if (secret.isPresent()) letRead(account, secret.get());
        }
        Optional<Path> password = settings.ledger().database().flatMap(LedgerSettings.Database::passwordFile);
        if (password.isPresent()) letRead(account, password.get());
        Optional<Path> mail = settings.mail().flatMap(MailSettings::passwordFile);
        if (mail.isPresent()) letRead(account, mail.get());
    }

    /// One that is mounted to be read only, as a container's secrets are, stays as it is when that is enough.
    private static void letRead(Account account, Path file) throws IOException {
        try {
            Files.setAttribute(file, "unix:gid", account.gid());
            // programs that write secrets, as docker login does, leave them to their owner alone
            Set<PosixFilePermission> rights = Files.getPosixFilePermissions(file);
            if (rights.add(PosixFilePermission.GROUP_READ)) Files.setPosixFilePermissions(file, rights);
        } catch (FileSystemException fixed) {
            Set<PosixFilePermission> rights = Files.getPosixFilePermissions(file);
            if (rights.contains(PosixFilePermission.OTHERS_READ)) return;
            if (rights.contains(PosixFilePermission.GROUP_READ)
                    && Files.getAttribute(file, "unix:gid").equals(account.gid())) return;
            throw new IOException(
                    file + " must be readable by Carrel's group " + account.gid()
                            + ", but the file's permissions could not be changed (" + fixed.getReason()
                            + "). If the file is mounted read-only, change the"
                            + " permissions of the original file. Either run `chgrp " + account.gid()
                            + "` and `chmod g+r` on it, or run `chmod o+r` on it",
                    fixed);
        }
    }

    /// To be closed by whoever asked.
    public ProcessLauncher launcher() throws IOException {
        if (root.isPresent() && Privileges.isRoot())
            throw new IllegalStateException("root privileges have not been dropped");
        return root.isPresent() ? root.get().starter().launcher(directories) : ProcessLauncher.ofOneUid(directories);
    }

    /// Closed with these launchers.
    PasswordProviders passwordProviders() {
        return passwordProviders;
    }

    @Override
    public void close() throws IOException {
        passwordProviders.close();
        if (root.isPresent()) root.get().starter().close();
    }

    /// Where users' uids are kept: beside homes that several machines share, which must agree on them.
    public static Path uids(Settings settings) {
        return uids(settings.sharedHomes().orElse(settings.stateDirectory()));
    }

    /// where they are kept unless several programs share them
    public static Path uids(Path stateDirectory) {
        return stateDirectory.resolve("uids");
    }

    public static Path agentDirectory(Settings settings) {
        return StateDirectory.AGENT.in(settings);
    }

    /// Where the command line on this machine asks without a token.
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

    /// which sessions have ended, beside what they printed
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

    /// As whom a program started now by this user would read what it needs while it runs.
    public static Reader reader() throws IOException {
        if (!Privileges.isRoot()) return Reader.ourselves();
        Account account = account(PASSWD);
        return new Reader(account.uid(), account.gid());
    }

    /// Full names there may be in any encoding.
    static Account account(Path passwd) throws IOException {
        for (String line : Files.readAllLines(passwd, StandardCharsets.ISO_8859_1)) {
            String[] fields = line.split(":");
            if (fields.length > 3 && fields[0].equals(USER))
                return new Account(Integer.parseInt(fields[2]), Integer.parseInt(fields[3]));
        }
        return NOBODY_ELSE;
    }

    /// Nobody else writes above it, and links are not followed, so root's right to give away can't be led elsewhere.
    private static void giveTo(Account account, Path directory) throws IOException {
        Files.createDirectories(directory);
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path path : (Iterable<Path>) all::iterator) {
                Map<String, Object> present = Files.readAttributes(path, "unix:uid,gid", LinkOption.NOFOLLOW_LINKS);
                // a read-only disk refuses also what changes nothing
                if (present.equals(Map.of("uid", account.uid(), "gid", account.gid()))) continue;
                Files.setAttribute(path, "unix:uid", account.uid(), LinkOption.NOFOLLOW_LINKS);
                Files.setAttribute(path, "unix:gid", account.gid(), LinkOption.NOFOLLOW_LINKS);
            }
        }
    }

    /// Jars are opened when first needed, and stay open: once for classes, by whoever looks for a resource, and
    /// once for what is read by its address. Where this program lies may be closed to the user it becomes.
    private static void openEveryJar() throws IOException {
        ClassLoader loader = Launchers.class.getClassLoader();
        for (String inJars :
                List.of("META-INF/MANIFEST.MF", Launchers.class.getName().replace('.', '/') + ".class"))
            for (URL found : Collections.list(loader.getResources(inJars)))
                found.openConnection().connect();
    }
}
