package org.carrel.session.kind;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.carrel.base.child.ChildProgram;
import org.carrel.domain.app.App;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.session.SessionKey;
import org.carrel.launch.RSessionProperties;
import org.carrel.launch.WorkspaceScript;
import org.carrel.session.kind.KindDriver.Plan;
import org.carrel.session.kind.KindDriver.Probe;
import org.carrel.session.kind.KindDriver.Site;

/// Runs a separate RStudio Server (`rserver`) for one session.
///
/// The scripts in `resources/session/kind/rstudio` do the work, because it must happen as the user and where the app
/// runs. `start.sh` runs the server, `rsession.sh` starts each R with the session's variables, `resume.sh` prepares the
/// saved state, and `report.sh` reports R's activity in [StateFiles].
///
/// The state directory is named after the app and the session. A suspended session can therefore find its state again,
/// and concurrent sessions do not conflict.
///
/// With root, in an image or on an engine, the server runs as the session's user. `find-rserver.sh` then finds the
/// program and the account, and reports the account in [StateFiles]. `rserver` only looks the account up
/// by name and by uid (`server/ServerOptions.cpp`), so an entry in the session's own `/etc/passwd` is enough.
final class PerSessionRserver {
    private static final String FIND_RSERVER = "find-rserver.sh";
    private static final String START = "start.sh";
    private static final Map<String, String> SCRIPTS = BundledFiles.read(
            "/session/kind/rstudio/",
            List.of(FIND_RSERVER, START, "rsession.sh", "resume.sh", "swap.sh", "report.sh", "hooks.R"));
    private static final String EXITS_FILE = "exits";
    private static final String ACCOUNT_FILE = "account";
    private static final Pattern ACCOUNT = Pattern.compile("\\P{Cntrl}{1,256}");
    private static final Duration HELP_TIMEOUT = Duration.ofSeconds(10);
    private static final Map<List<String>, Boolean> SOCKET_SUPPORT = new ConcurrentHashMap<>();

    private PerSessionRserver() {}

    /// @param rserver the program and its initial arguments
    static Plan plan(App app, Site site, List<String> rserver, Probe probe, boolean usesCarrelsAccount) {
        String own = site.baseDirectory();
        String run = LocalStateFiles.directoryOf(site.endpoint(), site.secret()).toString();
        String state = site.name().equals(SessionKey.DEFAULT_NAME) ? "rstudio" : "rstudio-" + site.name();
        String appState = "rstudio-apps/" + app.id() + "/" + state;
        Map<String, String> files = new HashMap<>(SCRIPTS);
        files.put(WorkspaceScript.NAME, WorkspaceScript.TEXT);
        files.put("database.conf", "provider=sqlite\ndirectory=" + own + "/tmp/database\n");
        files.put("secure-cookie-key", site.secret().value());
        files.put("memory-limit-kib", Long.toString(app.limits().memoryBytes() / 1024));
        List<String> argv = new ArrayList<>();
        if (usesCarrelsAccount) {
            argv.addAll(List.of("/bin/sh", own + "/" + START, account(), run, "", appState, state));
            argv.addAll(rserver);
            argv.add("--server-user=" + account());
        } else {
            argv.addAll(List.of("/bin/sh", own + "/" + FIND_RSERVER, KindDriver.socketOf(site), appState));
            argv.addAll(rserver);
        }
        argv.addAll(List.of(
                "--server-daemonize=0",
                "--www-frame-origin=same",
                "--www-verify-user-agent=0",
                "--server-pid-file=" + own + "/tmp/rserver.pid",
                "--database-config-file=" + own + "/database.conf",
                "--secure-cookie-key-file=" + own + "/secure-cookie-key"));
        argv.addAll(
                switch (site.endpoint()) {
                    case Endpoint.Unix(var socket) -> List.of("--auth-none=1", "--www-socket=" + socket);
                    // Every local user can reach the port, so require a cookie signed with the session's key. By
                    // default, an rserver without root privileges signs in any client.
                    case Endpoint.Tcp(var port) ->
                        List.of(
                                "--auth-none=0",
                                "--auth-validate-users=0",
                                "--www-address=127.0.0.1",
                                "--www-port=" + port);
                });
        return new Plan(argv, app.environment(), AppLocation.directory(app), files, List.of(), probe);
    }

    /// Returns whether this RStudio Server can listen on a Unix socket. Versions before 2024.12 cannot, and they
    /// fail to start if given `--www-socket`.
    /// @param rserver the program and its initial arguments
    static boolean supportsUnixSockets(List<String> rserver) {
        Boolean known = SOCKET_SUPPORT.get(rserver);
        if (known != null) return known;
        boolean isSupported = detectSocketSupport(rserver);
        // An interrupted query says nothing about the program.
        if (!Thread.currentThread().isInterrupted()) SOCKET_SUPPORT.put(rserver, isSupported);
        return isSupported;
    }

    /// Looks for `--www-socket` in the output of `rserver --help`. If the output is inconclusive, returns true; any
    /// real problem then appears when the server starts.
    private static boolean detectSocketSupport(List<String> rserver) {
        List<String> command = new ArrayList<>(rserver);
        command.add("--help");
        try {
            String help =
                    ChildProgram.of(command).mergeErrors().runAsIo(HELP_TIMEOUT).output();
            return help.contains("--www-socket") || !help.contains("--www-port");
        } catch (IOException failed) {
            return true;
        }
    }

    /// Returns Carrel's own system account, under which a per-session `rserver` runs on this machine.
    static String account() {
        return System.getProperty("user.name", "");
    }

    /// Returns whether R is executing code, and its open project, according to RStudio's state files. Code that is
    /// only waiting also counts as executing.
    static KindDriver.Status status(StateFiles files) throws IOException {
        List<RSessionProperties> running =
                properties(files).filter(RSessionProperties::isRunning).toList();
        return new KindDriver.Status(
                running.stream().anyMatch(RSessionProperties::isExecuting),
                running.stream()
                        .max(Comparator.comparing(
                                (RSessionProperties it) -> it.startedAt().orElse(Instant.EPOCH)))
                        .flatMap(RSessionProperties::openProject));
    }

    /// Returns whether R has exited more than once. A single exit may be a restart that a project has asked for.
    static boolean keepsExiting(StateFiles files) throws IOException {
        return !List.of("", "1")
                .contains(files.read(EXITS_FILE).getOrDefault(EXITS_FILE, "").strip());
    }

    static boolean isSaving(StateFiles files) throws IOException {
        return properties(files).anyMatch(RSessionProperties::isSaving);
    }

    /// Returns the account that `find-rserver.sh` has found. A false name gains nothing, because the cookie with
    /// that name is valid only for the session's own server.
    static String reportedAccount(StateFiles files) throws IOException {
        String account = files.read(ACCOUNT_FILE).getOrDefault(ACCOUNT_FILE, "").strip();
        if (!ACCOUNT.matcher(account).matches())
            throw new IOException("the session has not reported the account that runs RStudio Server");
        return account;
    }

    private static Stream<RSessionProperties> properties(StateFiles files) throws IOException {
        // The misspelling is RStudio's.
        Map<String, String> all = files.read("state/session-*/properites/*");
        UnaryOperator<String> value = path -> all.getOrDefault(path, "").strip();
        return all.keySet().stream()
                .map(path -> path.substring(0, path.lastIndexOf('/') + 1))
                .distinct()
                .map(session -> RSessionProperties.of(RSessionProperties.FILES.stream()
                        .map(name -> value.apply(session + name))
                        .toList()));
    }
}
