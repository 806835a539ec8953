package org.carrel.session.kind;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.carrel.domain.app.App;
import org.carrel.domain.idle.SleepRules;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.kind.KindTrait;
import org.carrel.domain.kind.ProxyRules;
import org.carrel.launch.Signal;

/// Runs VS Code in the browser, with code-server.
///
/// The driver relies on this behavior of code-server 4.114:
///
/// - Its URLs are relative, so it works below any path prefix that the proxy removes.
/// - It accepts a WebSocket only if the `Origin` header matches the host.
/// - An open page sends WebSocket messages every few seconds. Neither these messages nor code-server's own heartbeat
///   show whether the user is working, so the toolbar reports the user's input instead.
///
/// code-server needs no password, because only the gateway and the session's user can reach its socket.
public final class VsCodeDriver implements KindDriver {
    public static final KindId ID = new KindId("vscode");

    private static final String PROGRAM = "code-server";
    private static final String START_SCRIPT = "start-code-server.sh";
    private static final Map<String, String> FILES =
            BundledFiles.read("/session/kind/vscode/", List.of(START_SCRIPT, "code-server.yaml", "own-ports.cjs"));
    private static final ProxyRules RULES = ProxyRules.PLAIN.withoutWebSocketInput();

    private final InstalledPrograms installedPrograms;

    public VsCodeDriver() {
        this(InstalledPrograms.ofThisMachine());
    }

    VsCodeDriver(InstalledPrograms installedPrograms) {
        this.installedPrograms = installedPrograms;
    }

    @Override
    public KindId id() {
        return ID;
    }

    @Override
    public Set<KindTrait> traits() {
        return Set.of(
                KindTrait.RUNS_PROGRAMS,
                KindTrait.KEEPS_FILES,
                KindTrait.FITS_IN_CONTAINERS,
                KindTrait.SKIPS_HEALTH_CHECK);
    }

    @Override
    public boolean hasPortPaths() {
        return true;
    }

    @Override
    public ProxyRules rules() {
        return RULES;
    }

    @Override
    public Plan plan(App app, Site site) {
        List<String> argv = new ArrayList<>(
                List.of("/bin/sh", site.baseDirectory() + "/" + START_SCRIPT, KindDriver.socketOf(site)));
        argv.addAll(command(app));
        Map<String, String> environment = new TreeMap<>(app.environment());
        return new Plan(
                argv, environment, AppLocation.directory(app), FILES, List.of(), new Probe.Get("/healthz", 200, 200));
    }

    /// By default, code-server ends a disconnected page's extensions and notebook kernels after three hours.
    @Override
    public Map<String, String> environmentForSleep() {
        return Map.of("CODE_SERVER_RECONNECTION_GRACE_TIME", Long.toString(SleepRules.EXTENDED_TIMEOUT.toSeconds()));
    }

    @Override
    public Optional<EditorTerminal> terminal(App app) {
        return EditorTerminal.of(command(app), Pattern.compile(PROGRAM), app.environment());
    }

    private List<String> command(App app) {
        if (!app.command().isEmpty()) return app.command();
        if (!AppLocation.usesLocalPrograms(app) || installedPrograms.has(PROGRAM)) return List.of(PROGRAM);
        return List.of(installedPrograms.find(PROGRAM).map(Path::toString).orElse(PROGRAM));
    }

    @Override
    public Optional<String> startProblem(App app) {
        if (app.service().isPresent())
            return Optional.of("VS Code cannot run as a service, because each user needs a separate session");
        String program = command(app).getFirst();
        if (AppLocation.usesLocalPrograms(app) && !isInstalled(program))
            return Optional.of("the program " + program
                    + " was not found; install code-server, or set `command` to its full path");
        return AppLocation.missingDirectory(app);
    }

    private boolean isInstalled(String program) {
        return program.startsWith("/") ? Files.isExecutable(Path.of(program)) : installedPrograms.has(program);
    }

    @Override
    public List<String> startupFiles() {
        return List.of(
                ".config/code-server/config.yaml",
                ".local/share/code-server/*/settings.json",
                ".local/share/code-server/extensions/*/",
                ".bash_profile",
                ".bashrc");
    }

    @Override
    public List<StopStep> stopSteps(RunningSession served) {
        return List.of(new StopStep.Send(Signal.TERM, Duration.ofSeconds(10)));
    }
}
