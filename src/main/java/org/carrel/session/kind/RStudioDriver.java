package org.carrel.session.kind;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;
import org.carrel.base.http.Header;
import org.carrel.domain.app.App;
import org.carrel.domain.app.Attachment;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.kind.KindTrait;
import org.carrel.domain.kind.ProxyRules;
import org.carrel.domain.kind.ProxyRules.Host;
import org.carrel.domain.kind.ProxyRules.Polls;
import org.carrel.domain.kind.ProxyRules.Prefix;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.session.SignOn;
import org.carrel.domain.session.Workspace;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.SystemAccountMapping;
import org.carrel.launch.Launcher.EndpointType;
import org.carrel.launch.Signal;
import org.carrel.launch.WorkspaceScript;

/// Runs the open-source RStudio Server in one of two modes:
///
/// - An *attached* app uses the node's own `rserver`, which already runs as root and gives each account a session.
/// - A *launched* app starts a separate `rserver` for each session, as the session's user. That user needs no account
///   on the machine.
///
/// In both modes, users skip RStudio's sign-in page. The gateway adds RStudio's signed cookie (`SecureCookie`) to each
/// request, and the browser never receives that cookie.
///
/// The gateway also adds the CSRF cookie, which the sign-in page would normally create. The CSRF cookie must not change
/// while a page is open, so the gateway sends it from the first request on.
///
/// The driver relies on this behavior of RStudio 2025.07 (`server/ServerMain.cpp`, `core/http/Request.cpp`,
/// `session/SessionMain.cpp`):
///
/// - Pages long-poll `/events/get_events` for 50 seconds at a time.
/// - Pages mark timer-driven requests with `X-RStudio-Refresh-Auth-Creds: 0`.
/// - `rsession` suspends on USR1 if it can, and always on USR2 and TERM.
/// - `rserver` exits on TERM and forwards the signal.
public final class RStudioDriver implements KindDriver {
    public static final KindId ID = new KindId("rstudio");

    private static final String PROGRAM = "rserver";
    private static final Path DEFAULT_PROGRAM = Path.of("/usr/lib/rstudio-server/bin/rserver");

    /// RStudio's signed cookie and its companion cookies.
    private static final List<String> COOKIES =
            List.of("user-id", "user-list-id", "persist-auth", "rs-csrf-token", "csrf-token");

    private static final ProxyRules RULES = new ProxyRules(
                    Prefix.STRIP,
                    Host.PUBLIC,
                    Optional.empty(),
                    withheld(),
                    Optional.of(new Polls(
                            Set.of("/events/get_events", "/distributed_events", "/rpc/set_currently_editing"),
                            "X-RStudio-Refresh-Auth-Creds",
                            "0")),
                    Optional.of("X-RStudio-Root-Path"),
                    Optional.of("/auth-sign-out"))
            // An open terminal sends the message "b" every ten seconds (SessionConsoleProcessSocketPacket.cpp).
            .withKeepAliveBytes(1)
            .withSharedScripts("/rstudio/");

    /// Requests the start page, which returns 200 if `rserver` accepts the credential and otherwise redirects to
    /// the sign-in page.
    private static final Probe FIRST_PAGE = new Probe.Get("/", 200, 200);

    /// `rserver` starts R for this path, and R responds with 404 at its first prompt. Unlike an RPC, the request
    /// neither waits for the workspace to be restored nor takes the session from a page (`SessionHttpMethods.cpp`).
    private static final String START_R_PATH = "/agreement";
    private static final Duration START_R_TIMEOUT = Duration.ofSeconds(3);

    private static final Duration COOKIE_LIFE = Duration.ofMinutes(60);
    private static final Duration COOKIE_RENEWAL_INTERVAL = Duration.ofMinutes(30);
    private static final String START_ADVICE =
            "; run `systemctl start rstudio-server`, or correct the app's `rserver` setting";
    /// The maximum number of accounts that the sign-in test tries.
    private static final int MAX_TESTED_ACCOUNTS = 20;

    private final InstalledPrograms installedPrograms;
    private final RStudioCookieKeys keys;
    private final boolean isolatesUsers;

    /// @param isolatesUsers whether each user's sessions run under a separate user ID that has no system account
    public RStudioDriver(RStudioCookieKeys keys, boolean isolatesUsers) {
        this(InstalledPrograms.ofThisMachine(), keys, isolatesUsers);
    }

    RStudioDriver(InstalledPrograms installedPrograms, RStudioCookieKeys keys, boolean isolatesUsers) {
        this.installedPrograms = installedPrograms;
        this.keys = keys;
        this.isolatesUsers = isolatesUsers;
    }

    private static Set<String> withheld() {
        Set<String> names = new java.util.HashSet<>(COOKIES);
        for (String name : COOKIES) names.add(name + "-legacy");
        return names;
    }

    @Override
    public KindId id() {
        return ID;
    }

    @Override
    public Set<KindTrait> traits() {
        return Set.of(
                KindTrait.NEEDS_ACCOUNT,
                KindTrait.ATTACHES,
                KindTrait.SUSPENDS,
                KindTrait.KEEPS_FILES,
                KindTrait.FITS_IN_CONTAINERS,
                KindTrait.SKIPS_HEALTH_CHECK);
    }

    @Override
    public ProxyRules rules() {
        return RULES;
    }

    @Override
    public Optional<Message> restoreNotice() {
        return Optional.of(
                Message.of("rstudio.restores", "RStudio will restore your R objects the next time you start it"));
    }

    @Override
    public EndpointType endpointType(App app) {
        return app.attachment().isPresent()
                        || !usesCarrelsAccount(app)
                        || PerSessionRserver.supportsUnixSockets(rserver(app))
                ? EndpointType.SOCKET
                : EndpointType.PORT;
    }

    @Override
    public Plan plan(App app, Site site) {
        Map<String, String> variables = new HashMap<>();
        if (app.choices().made().fresh()) variables.put(WorkspaceScript.FRESH_VARIABLE, "1");
        if (!keepsWorkspace(app)) variables.put("CARREL_TEMPORARY_HOME", "1");
        if (app.attachment().isPresent()) return new Plan(List.of(), variables, "", Map.of(), List.of(), FIRST_PAGE);
        return PerSessionRserver.plan(app.with(variables), site, rserver(app), FIRST_PAGE, usesCarrelsAccount(app));
    }

    @Override
    public Optional<EditorTerminal> terminal(App app) {
        return EditorTerminal.of(rserver(app), Pattern.compile(PROGRAM), app.environment());
    }

    @Override
    public List<String> startupFiles() {
        return List.of(".Rprofile", ".Renviron", ".RData", ".config/rstudio/rstudio-prefs.json");
    }

    /// Returns whether a launched server runs under the same account as Carrel.
    private boolean usesCarrelsAccount(App app) {
        return !isolatesUsers && AppLocation.usesLocalPrograms(app);
    }

    private List<String> rserver(App app) {
        if (!app.command().isEmpty()) return app.command();
        return List.of(
                AppLocation.usesLocalPrograms(app)
                        ? program().map(Path::toString).orElse(PROGRAM)
                        : PROGRAM);
    }

    @Override
    public Optional<SignOn> reportedSignOn(StateFiles files) throws IOException {
        return Optional.of(new SignOn(PerSessionRserver.reportedAccount(files), Optional.empty()));
    }

    @Override
    public Optional<SignOn> signOn(App app, Owner user) {
        if (!AppLocation.usesLocalPrograms(app)) return Optional.empty();
        if (app.attachment().isEmpty())
            return usesCarrelsAccount(app)
                    ? Optional.of(new SignOn(PerSessionRserver.account(), Optional.empty()))
                    : Optional.empty();
        Attachment attachment = app.attachment().get();
        String account = attachment
                .accountOf(user)
                .orElseThrow(() -> new IllegalArgumentException(
                        user + " has no system account for this RStudio Server; an administrator"
                                + " can assign an account in the app's `accounts` setting"));
        return Optional.of(new SignOn(account, Optional.of(attachment.key())));
    }

    @Override
    public Optional<SessionCredential> credential(RunningSession served, Instant now) throws IOException {
        if (served.signOn().isEmpty()) return Optional.empty();
        SignOn signOn = served.signOn().get();
        byte[] key = signOn.key().isPresent()
                ? keys.key(signOn.key().get())
                : served.secret().value().getBytes(StandardCharsets.US_ASCII);
        String user = SecureCookie.of(key, signOn.account(), now.plus(COOKIE_LIFE));
        String cookies = "user-id=" + user + "; persist-auth=0; rs-csrf-token=" + csrf(served.secret());
        return Optional.of(new SessionCredential(List.of(new Header("Cookie", cookies)), COOKIE_RENEWAL_INTERVAL));
    }

    /// Derives the CSRF token, which is constant for the session and does not reveal the secret.
    private static String csrf(Secret secret) {
        return UUID.nameUUIDFromBytes(("csrf of " + secret.value()).getBytes(StandardCharsets.US_ASCII))
                .toString();
    }

    @Override
    public Optional<String> startProblem(App app) {
        if (app.service().isPresent())
            return Optional.of("RStudio cannot run as a service, because each user needs a separate session");
        if (!AppLocation.usesLocalPrograms(app)) return AppLocation.missingDirectory(app);
        return app.attachment().isPresent() ? startProblem(app.attachment().get()) : launchProblem(app);
    }

    private Optional<String> startProblem(Attachment attachment) {
        return keys.problem(attachment.key()).or(() -> connectionProblem(attachment.server()));
    }

    private static Optional<String> connectionProblem(Endpoint server) {
        try {
            RStudioSignInCheck.ping(server);
            return Optional.empty();
        } catch (RStudioSignInCheck.NotRespondingException failure) {
            return Optional.of(failure.getMessage() + START_ADVICE);
        } catch (IOException e) {
            String where = server instanceof Endpoint.Unix(var path) ? path : "its port";
            return Optional.of(
                    "RStudio Server doesn't answer at " + where + " (" + e.getMessage() + ")" + START_ADVICE);
        }
    }

    /// Tests signing in to an attached RStudio Server with the accounts in the app's settings. If the settings name
    /// no accounts, tests only the cookie key, for which any account name works.
    @Override
    public Optional<String> trial(App app) {
        if (app.attachment().isEmpty()) return Optional.empty();
        Attachment attachment = app.attachment().get();
        List<String> accounts = attachment.accounts().accounts().values().stream()
                .filter(account -> !account.equals(SystemAccountMapping.WILDCARD))
                .distinct()
                .sorted()
                .limit(MAX_TESTED_ACCOUNTS)
                .toList();
        boolean named = !accounts.isEmpty();
        for (String account : named ? accounts : List.of(PerSessionRserver.account()))
            try {
                RunningSession served = new RunningSession(
                        attachment.server(),
                        new Secret("0".repeat(32)),
                        Optional.of(new SignOn(account, Optional.of(attachment.key()))));
                List<Header> inject =
                        credential(served, Instant.now()).orElseThrow().inject();
                Optional<String> refusal = named
                        ? RStudioSignInCheck.refusal(attachment.server(), inject, account)
                        : RStudioSignInCheck.refusalOfKey(attachment.server(), inject);
                if (refusal.isPresent()) return refusal;
            } catch (IOException e) {
                return Optional.of("could not run the sign-in test for RStudio Server: " + e.getMessage());
            }
        return Optional.empty();
    }

    @Override
    public Optional<String> refusal(RunningSession served, List<Header> inject) throws IOException {
        return served.signOn().isEmpty()
                ? Optional.empty()
                : RStudioSignInCheck.refusal(
                        served.endpoint(), inject, served.signOn().get().account());
    }

    @Override
    public Backend startBackend(RunningSession served, List<Header> inject, StateFiles files) throws IOException {
        if (!isAttached(served) && PerSessionRserver.keepsExiting(files))
            return new Backend.Failed(Message.of(
                    "rstudio.exited", "R exited while it was starting; check the session's log and your .Rprofile"));
        try {
            List<String> headers = RStudioSignInCheck.headers(inject);
            int status = SocketHttp.send(served.endpoint(), "GET", START_R_PATH, headers, "", START_R_TIMEOUT)
                    .status();
            return status < 500 ? new Backend.Started() : new Backend.Starting();
        } catch (SocketTimeoutException _) {
            return new Backend.Starting();
        }
    }

    private Optional<String> launchProblem(App app) {
        String named = app.command().isEmpty() ? "" : app.command().getFirst();
        boolean exists = named.isEmpty() ? program().isPresent() : Files.isExecutable(Path.of(named));
        return exists
                ? Optional.empty()
                : Optional.of("the program " + (named.isEmpty() ? PROGRAM : named)
                        + " was not found; install RStudio Server, or set `command` to the path of rserver");
    }

    private Optional<Path> program() {
        return Files.isExecutable(DEFAULT_PROGRAM) ? Optional.of(DEFAULT_PROGRAM) : installedPrograms.find(PROGRAM);
    }

    /// For a session of an attached RStudio Server, the launcher reads the status instead.
    @Override
    public Status status(RunningSession served, StateFiles files) throws IOException {
        return isAttached(served) ? Status.UNKNOWN : PerSessionRserver.status(files);
    }

    @Override
    public boolean isWorking(RunningSession served, StateFiles files) throws IOException {
        return status(served, files).isWorking();
    }

    @Override
    public boolean isSaving(RunningSession served, StateFiles files) throws IOException {
        return !isAttached(served) && PerSessionRserver.isSaving(files);
    }

    @Override
    public Optional<Message> exitCause(List<String> lastLogLines) {
        if (lastLogLines.stream().noneMatch(line -> line.endsWith("carrel: R keeps dying in a safe start")))
            return Optional.empty();
        return Optional.of(Message.of(
                "rstudio.keeps-dying",
                "R exited repeatedly, even without your settings; ask an administrator to check the session's log"));
    }

    @Override
    public Optional<Workspace> savedWorkspace(List<String> lastLogLines) {
        return WorkspaceScript.parseReport(lastLogLines);
    }

    private static boolean isAttached(RunningSession served) {
        return served.signOn().flatMap(SignOn::key).isPresent();
    }

    /// Returns the signals that make RStudio suspend the session. RStudio saves R's memory to disk, and restores it
    /// at the user's next sign-in. A session that does not react to the signals is killed.
    @Override
    public List<StopStep> stopSteps(RunningSession served) {
        if (!isAttached(served)) return List.of(new StopStep.Send(Signal.TERM, Duration.ofSeconds(25)));
        return List.of(
                new StopStep.Send(Signal.USR1, Duration.ofSeconds(15)),
                new StopStep.Send(Signal.USR2, Duration.ofSeconds(30)));
    }
}
