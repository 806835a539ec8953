package org.carrel.server;

import java.io.IOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.carrel.auth.OidcProviders;
import org.carrel.base.file.FileAccessProbe;
import org.carrel.base.mail.MailSettings;
import org.carrel.base.mail.Mailer;
import org.carrel.config.InstallationDefaults;
import org.carrel.config.OidcSettings;
import org.carrel.config.Settings;
import org.carrel.domain.app.Attachment;
import org.carrel.domain.machine.Endpoint;
import org.carrel.launch.process.ProcessLauncher;
import org.carrel.launch.process.StarterProcess;
import org.carrel.launch.root.host.Directories;
import org.carrel.server.host.Privileges;
import org.carrel.server.host.ServiceAccount;
import org.carrel.server.host.StateDirectory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sets up the launcher for this node's sessions, and drops root privileges. The setup has three steps:
///
/// 1. `start` sends the directory layout to the privileged starter, without waiting for the starter.
/// 2. `dropRootPrivileges` permanently drops root privileges, if the process has them.
/// 3. `launcher` waits until the starter is ready.
///
/// Between steps 1 and 2, the caller can do other work that needs root, while the starter initializes.
///
/// Without root, everything runs under one uid. Closing this object stops the starter, but sessions keep running.
public final class PrivilegedStartup implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(PrivilegedStartup.class);

    private record Root(StarterProcess starter, ServiceAccount account, RootPreloader ahead) {}

    private final Directories directories;
    private final boolean hasEngine;
    private final Optional<Root> root;
    private final PasswordProviders passwordProviders;

    private PrivilegedStartup(Settings settings, Optional<Root> root, PasswordProviders passwordProviders) {
        this.directories = directories(settings);
        this.hasEngine = settings.node().engine().isPresent();
        this.root = root;
        this.passwordProviders = passwordProviders;
    }

    /// @param uids the location of the users' uid assignments, which all Carrel processes on a machine share
    /// @param ahead privileged setup that is already running, and that no other `PrivilegedStartup` object may use;
    ///     if empty, this method begins the setup
    public static PrivilegedStartup start(Optional<RootPreloader> ahead, Settings settings, Path uids)
            throws IOException, InterruptedException {
        Optional<RootPreloader> rootSetup = ahead.isPresent() ? ahead : RootPreloader.start();
        if (rootSetup.isEmpty()) return ofOneUid(settings);
        InstallationDefaults.record(settings);
        Directories directories = directories(settings);
        ServiceAccount account = ServiceAccount.ofThisMachine();
        StarterProcess starter = rootSetup.get().starter();
        starter.configure(directories, uids, account.uid(), account.gid());
        return new PrivilegedStartup(
                settings,
                Optional.of(new Root(starter, account, rootSetup.get())),
                PasswordProviders.start(settings.signIn().providers()));
    }

    public static PrivilegedStartup ofOneUid(Settings settings) throws IOException {
        InstallationDefaults.record(settings);
        if (!settings.sessions().accounts().isEmpty())
            log.warn("sessions.accounts has no effect because Carrel was not started as root");
        return new PrivilegedStartup(
                settings,
                Optional.empty(),
                PasswordProviders.start(settings.signIn().providers()));
    }

    public static Directories directories(Settings settings) {
        Directories own = Directories.below(
                        settings.stateDirectory(), settings.storage().runDirectory())
                .withEngine(settings.node().docker().socket())
                .withRservers(settings.catalog().apps().stream()
                        .flatMap(app -> app.attachment().stream())
                        .map(Attachment::server)
                        .flatMap(server -> server instanceof Endpoint.Unix(var path) ? Stream.of(path) : Stream.empty())
                        .distinct()
                        .toList());
        return settings.storage()
                .sharedHomes()
                .map(own::withHomes)
                .orElse(own)
                .withAccounts(settings.sessions().accounts())
                .withSlurm(settings.node().engine().equals(Optional.of("slurm")))
                .withPrivatePorts(settings.sessions().hasPrivatePorts())
                .withPrivateTmp(settings.sessions().hasPrivateTmp())
                .withExtraUids(settings.sessions().extraUids())
                .withPamService(settings.sessions().pamService());
    }

    public void dropRootPrivileges(Settings settings, FeatureSet features) throws IOException, InterruptedException {
        if (root.isEmpty() || !Privileges.isRoot()) return;
        ServiceAccount account = root.get().account();
        transferOwnership(settings, features);
        openEveryJar();
        if (settings.operations().mail().isPresent()) Mailer.openLibrary();
        if (OidcSettings.of(settings.signIn().providers()).findAny().isPresent()) OidcProviders.openLibrary();
        root.get().ahead().await();
        Privileges.dropTo(account.uid(), account.gid());
        log.info("dropped root privileges uid={} gid={}", account.uid(), account.gid());
    }

    /// Makes Carrel's system user the owner of the files that Carrel writes after it drops root privileges. This
    /// method must be called as root.
    void transferOwnership(Settings settings, FeatureSet features) throws IOException {
        ServiceAccount account = root.orElseThrow().account();
        for (StateDirectory directory : StateDirectory.values()) {
            Path path = directory.in(settings);
            // Unpacked apps may have a million files, and only Carrel's own user ever writes them.
            // A restore may add whole apps to the revisions, with the uid that Carrel had on another machine.
            boolean isDone = directory == StateDirectory.PUBLISHED && account.owns(path, 0)
                    || directory == StateDirectory.REVISIONS && account.owns(path, 2);
            if (!isDone) account.chownRecursively(path);
        }
        if (settings.node().engine().isPresent()) account.createDirectory(LauncherRegistry.engineSockets(settings));
        if (Files.exists(settings.signIn().usersFile()))
            account.grantReadAccess(settings.signIn().usersFile());
        Optional<Path> login = settings.node().docker().login().filter(Files::exists);
        if (login.isPresent()) account.grantReadAccess(login.get());
        for (OidcSettings provider :
                OidcSettings.of(settings.signIn().providers()).toList()) {
            Optional<Path> secret = provider.secretFile().filter(Files::exists);
            if (secret.isPresent()) account.grantReadAccess(secret.get());
        }
        for (Feature feature : features) feature.prepareAsRoot(settings, account);
        Optional<Path> mail = settings.operations().mail().flatMap(MailSettings::passwordFile);
        if (mail.isPresent()) account.grantReadAccess(mail.get());
    }

    /// Returns the process launcher, which the caller must close.
    public ProcessLauncher launcher() throws IOException {
        if (root.isPresent() && Privileges.isRoot())
            throw new IllegalStateException("root privileges have not been dropped");
        if (root.isPresent()) return root.get().starter().launcher(directories);
        return hasEngine ? ProcessLauncher.withoutLimits(directories) : ProcessLauncher.ofOneUid(directories);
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
        return uids(settings.storage().sharedHomes().orElse(settings.stateDirectory()));
    }

    /// Returns the default location of the users' uid assignments. The default does not apply if several Carrel
    /// processes share the assignments.
    public static Path uids(Path stateDirectory) {
        return stateDirectory.resolve("uids");
    }

    /// Returns a probe that tests which files a running Carrel could read. If the current user is root, the probe
    /// uses Carrel's service account. Otherwise, it uses the current user.
    public static FileAccessProbe reader() throws IOException {
        if (!Privileges.isRoot()) return FileAccessProbe.currentUser();
        ServiceAccount account = ServiceAccount.ofThisMachine();
        return new FileAccessProbe(account.uid(), account.gid());
    }

    /// Makes a command that root started continue as Carrel's user, so that the command may read a revision.
    public static void continueAsServiceAccount() throws IOException {
        if (!Privileges.isRoot()) return;
        ServiceAccount account = ServiceAccount.ofThisMachine();
        openEveryJar();
        Privileges.dropInCommand(account.uid(), account.gid());
    }

    /// Opens all JAR files in advance, because the installation directory may be unreadable after root privileges
    /// are dropped.
    ///
    /// The JVM opens a JAR on first use and then keeps it open. Each JAR needs two handles: one for class and
    /// resource lookups, and one for reads through a URL.
    private static void openEveryJar() throws IOException {
        ClassLoader loader = PrivilegedStartup.class.getClassLoader();
        for (String inJars : List.of(
                "META-INF/MANIFEST.MF", PrivilegedStartup.class.getName().replace('.', '/') + ".class"))
            for (URL found : Collections.list(loader.getResources(inJars)))
                found.openConnection().connect();
    }
}
