package org.carrel.session.kind;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.carrel.base.Alert;
import org.carrel.domain.app.App;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.kind.KindTrait;
import org.carrel.launch.Signal;

/// Runs Rserve, an R process that forks a child for each connection. Rserve speaks the QAP protocol instead of HTTP. It
/// listens only on a Unix socket, and clients reach it through a TCP front.
///
/// The driver relies on this behavior of Rserve 1.8-11:
///
/// - The server sends a 32-byte greeting, and listens with a backlog of 16.
/// - TERM stops the parent immediately but not its children. Carrel therefore signals all processes of the session.
/// - Each child has its own working directory under `workdir`, and often leaves that directory behind.
public final class RserveDriver implements KindDriver {
    public static final KindId ID = new KindId("rserve");

    /// The script that runs once before the first connection. Everything that it loads is available in every
    /// connection.
    public static final String STARTUP_SCRIPT = "rserve.R";

    static final Probe.Greeting GREETING = new Probe.Greeting("Rsrv0103QAP1", 32);

    private static final String WORK = "rserve";
    private static final String CONFIGURATION = "Rserv.conf";
    private static final String SHARED_TEMPDIR = "shared-tempdir.R";
    private static final Map<String, String> SCRIPTS =
            BundledFiles.read("/session/kind/rserve/", List.of(SHARED_TEMPDIR));
    /// The maximum size of a client message, in KiB. The value equals Rserve's default. Carrel sets it explicitly,
    /// because it must match the TCP front's limit.
    static final int MAX_MESSAGE_KIB = 262_144;

    /// The system-wide configuration file, which Rserve always reads first. The configuration file that Carrel
    /// writes for a session overrides individual settings.
    private static final Path SYSTEM_CONFIGURATION = Path.of("/etc/Rserv.conf");

    private final InstalledPrograms installedPrograms;
    private final RserveSystemFile systemFile;

    public RserveDriver() {
        this(InstalledPrograms.ofThisMachine(), SYSTEM_CONFIGURATION);
    }

    /// @param systemConfiguration the system-wide Rserve configuration file
    RserveDriver(InstalledPrograms installedPrograms, Path systemConfiguration) {
        this.installedPrograms = installedPrograms;
        this.systemFile = new RserveSystemFile(systemConfiguration);
    }

    @Override
    public KindId id() {
        return ID;
    }

    @Override
    public Set<KindTrait> traits() {
        return Set.of(KindTrait.NEEDS_ACCOUNT);
    }

    @Override
    public Optional<Probe.Greeting> greeting() {
        return Optional.of(GREETING);
    }

    @Override
    public Optional<String> childDirectories() {
        return Optional.of(WORK + "/conn");
    }

    @Override
    public Plan plan(App app, Site site) {
        Map<String, String> environment = new TreeMap<>(app.environment());
        installedPrograms.rLibrary().ifPresent(library -> environment.putIfAbsent("R_LIBS", library));
        Map<String, String> files = new TreeMap<>(SCRIPTS);
        files.put(CONFIGURATION, configuration(app, site));
        return new Plan(
                List.of(
                        "R",
                        "CMD",
                        installedPrograms.rserve().orElse("Rserve"),
                        "--no-save",
                        "--no-restore",
                        "--RS-conf",
                        site.baseDirectory() + "/" + CONFIGURATION),
                environment,
                app.directory().orElse(""),
                files,
                List.of(),
                GREETING);
    }

    /// Returns the session's Rserve configuration, which overrides `/etc/Rserv.conf`. The configuration explicitly
    /// disables the settings that open ports or switch the system user. For Rserve, `uid 0` means "keep the current
    /// user". `RserveSystemFile` must report every option that is overridden here.
    private static String configuration(App app, Site site) {
        String before = app.directory()
                .map(directory -> Path.of(directory, STARTUP_SCRIPT))
                .filter(Files::isRegularFile)
                .map(file -> "source " + file + "\n")
                .orElse("");
        return """
                remote disable
                socket %s
                sockmod 0660
                workdir %s/tmp/%s
                workdir.clean enable
                maxinbuf %d
                maxsendbuf 0
                interactive no
                encoding utf8
                daemon disable
                shutdown disable
                auth disable
                qap enable
                qap.oc disable
                switch.qap.tls disable
                websockets.qap disable
                websockets.text disable
                su now
                uid 0
                gid 0
                random.uid disable
                auto.uid disable
                source %2$s/%5$s
                """.formatted(KindDriver.socketOf(site), site.baseDirectory(), WORK, MAX_MESSAGE_KIB, SHARED_TEMPDIR)
                + before;
    }

    @Override
    public Optional<String> startProblem(App app) {
        if (app.service().isEmpty())
            return Optional.of("an Rserve app is shared by all users, so its settings must specify how many"
                    + " replicas to run. Example: set `per-node: 1` to run one replica on each node");
        if (app.directory().isPresent()
                && !Files.isDirectory(Path.of(app.directory().get())))
            return Optional.of("directory not found: " + app.directory().get());
        return systemFile.openPortProblem().or(installedPrograms::rserveProblem);
    }

    @Override
    public List<String> ignoredOptions() {
        return systemFile.ignoredOptions();
    }

    @Override
    public List<Alert> alerts(App app) {
        return systemFile.alerts(app.id());
    }

    @Override
    public List<StopStep> stopSteps(RunningSession served) {
        return List.of(new StopStep.Send(Signal.TERM, Duration.ofSeconds(5)));
    }
}
