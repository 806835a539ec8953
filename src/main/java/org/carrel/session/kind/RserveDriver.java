package org.carrel.session.kind;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.carrel.domain.app.App;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.kind.KindTrait;
import org.carrel.domain.kind.ProxyRules;
import org.carrel.launch.Launcher.Signal;

/// Rserve: one R that forks a child for each connection and speaks QAP, not HTTP. It listens on a unix socket only;
/// the network is the front's. Facts (Rserve 1.8-11): it speaks first, 32 bytes; it listens with a backlog of 16;
/// TERM ends the parent at once and leaves children to their clients, so all processes of the session get it; each
/// child has a working directory of its own below `workdir`, which often stays.
public final class RserveDriver implements KindDriver {
    public static final KindId ID = new KindId("rserve");

    /// run once before the first connection, so that what it loads is there in each
    public static final String BEFORE = "rserve.R";

    static final Probe.Greeting GREETING = new Probe.Greeting("Rsrv0103QAP1", 32);

    private static final String WORK = "rserve";
    private static final String CONFIGURATION = "Rserv.conf";
    private static final String SHARED_TEMPDIR = "shared-tempdir.R";
    private static final Map<String, String> SCRIPTS = OwnFiles.read("/rserve/", List.of(SHARED_TEMPDIR));
    /// of one message from a client, in KiB: Rserve's own default, written down because the front has the same
    private static final int MOST_KIB = 262_144;

    /// Rserve always reads it first, and what the session's own file doesn't name stays in force.
    private static final Path MACHINE_S = Path.of("/etc/Rserv.conf");
    /// Once opened there, no later line closes them. Whoever reaches one can run any command.
    private static final Pattern PORT = Pattern.compile(
            "\\s*((https?|tls|qap\\.tls|http\\.tls)\\.port)[\\s=:]+(?!0+\\s*$)[0-9].*", Pattern.CASE_INSENSITIVE);

    private final InstalledPrograms installedPrograms;
    private final Path machines;

    public RserveDriver() {
        this(InstalledPrograms.ofThisMachine(), MACHINE_S);
    }

    /// @param machines what Rserve reads first
    RserveDriver(InstalledPrograms installedPrograms, Path machines) {
        this.installedPrograms = installedPrograms;
        this.machines = machines;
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
    public ProxyRules rules() {
        return ProxyRules.PLAIN;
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
    public Listening listening(App app) {
        return Listening.SOCKET;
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

    /// Of the files of both, the last word counts: so what would open ports, or change the user (0: nobody else), is
    /// named.
    private static String configuration(App app, Site site) {
        String before = app.directory()
                .map(directory -> Path.of(directory, BEFORE))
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
                """.formatted(KindDriver.socketOf(site), site.baseDirectory(), WORK, MOST_KIB, SHARED_TEMPDIR) + before;
    }

    @Override
    public Optional<String> obstacle(App app) {
        if (app.service().isEmpty())
            return Optional.of("an Rserve app is shared by all users, so its settings must specify how many"
                    + " replicas to run. Example: set `per-node: 1` to run one replica on each node");
        if (app.directory().isPresent()
                && !Files.isDirectory(Path.of(app.directory().get())))
            return Optional.of("directory not found: " + app.directory().get());
        return opened().or(installedPrograms::rserveObstacle);
    }

    private Optional<String> opened() {
        try (Stream<String> lines = Files.lines(machines, StandardCharsets.ISO_8859_1)) {
            return lines.map(PORT::matcher)
                    .filter(Matcher::matches)
                    .findFirst()
                    .map(port -> machines + " makes every Rserve process on this node open a port. Anyone could run"
                            + " commands through that port; remove this line from the file: " + port.group(1));
        } catch (IOException | UncheckedIOException none) {
            return Optional.empty(); // it isn't there, or not for Rserve either
        }
    }

    @Override
    public boolean isWorking(Served served) {
        return false;
    }

    @Override
    public List<StopStep> stopSteps(Served served) {
        return List.of(new StopStep.Send(Signal.TERM, Duration.ofSeconds(5)));
    }
}
