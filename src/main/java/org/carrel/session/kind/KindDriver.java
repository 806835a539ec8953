package org.carrel.session.kind;

import static org.carrel.domain.Require.require;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.carrel.base.Alert;
import org.carrel.base.http.Header;
import org.carrel.domain.app.App;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.kind.KindTrait;
import org.carrel.domain.kind.ProxyRules;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SignOn;
import org.carrel.domain.session.Workspace;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Owner;
import org.carrel.launch.Launcher.EndpointType;
import org.carrel.launch.Signal;

/// Defines how apps of one kind are started, checked, proxied and stopped. Each kind has one implementation, which must
/// pass the contract test `KindContract`.
public interface KindDriver {
    /// The `User-Agent` of Carrel's own requests. The value mentions Firefox, because RStudio Server redirects
    /// clients that it does not recognize as browsers (`BrowserUtils.cpp`).
    String USER_AGENT = "Mozilla/5.0 (compatible; carrel; like Firefox)";

    /// The request header that tells the app the role of a user who has joined another user's session. The value is
    /// `view` or `work`. Requests from the session's owner do not have this header.
    String ROLE_HEADER = "X-Carrel-Role";

    KindId id();

    /// Returns the properties of this app kind that affect settings and session placement. Code in those two areas
    /// must check these traits, and never the kind's name.
    default Set<KindTrait> traits() {
        return Set.of();
    }

    /// Returns whether the app's sessions need a home directory. That directory is either the user's home or the
    /// app's storage.
    default boolean keepsFiles(App app) {
        return app.storage().isPresent() || app.where().files().orElse(traits().contains(KindTrait.KEEPS_FILES));
    }

    /// Returns whether the app's sessions resume their workspace. Without the user's home, a container or a job has no
    /// lasting place for a workspace.
    default boolean keepsWorkspace(App app) {
        return traits().contains(KindTrait.SUSPENDS)
                && app.storage().isEmpty()
                && (keepsFiles(app) || AppLocation.usesLocalPrograms(app));
    }

    default ProxyRules rules() {
        return ProxyRules.PLAIN;
    }

    /// For a non-HTTP app, returns the greeting that the app sends on each new connection. Carrel exposes such an
    /// app only through a TCP front, because the app would interpret an HTTP request as commands.
    default Optional<Probe.Greeting> greeting() {
        return Optional.empty();
    }

    /// If the app forks a child process for each connection, returns the path prefix of the children's working
    /// directories. The prefix is relative to the session's `tmp` directory. For example, with `rserve/conn`, the
    /// child with PID 123 works in `tmp/rserve/conn123`.
    default Optional<String> childDirectories() {
        return Optional.empty();
    }

    /// Returns the type of endpoint on which the app listens. A Unix socket is preferred, because other users
    /// cannot reach it.
    default EndpointType endpointType(App app) {
        return EndpointType.SOCKET;
    }

    /// Returns the plan for starting a session. The same arguments must always produce the same plan.
    Plan plan(App app, Site site);

    /// Describes the terminal of an editor. Returns empty unless the app is known to give its user a shell.
    default Optional<EditorTerminal> terminal(App app) {
        return Optional.empty();
    }

    /// Returns whether the editor serves a port of its user at `proxy/PORT/` below the session's address.
    default boolean hasPortPaths() {
        return false;
    }

    /// Returns shell patterns, relative to the home, for the user's own files that can stop this editor or its
    /// kernels from starting. A safe start names the file that changed last. Only editors have such files.
    default List<String> startupFiles() {
        return List.of();
    }

    /// Returns the plans for forking the app's sessions from a parent, or empty if each session starts as a new
    /// process.
    default Optional<Forking> forking(App app) {
        return Optional.empty();
    }

    /// Returns the `Owner` under whose system account a session runs. The default is the session's own owner. The
    /// result matters only if Carrel runs users under separate accounts.
    default Owner runsAs(App app, Owner owner) {
        return owner;
    }

    /// Returns the reason why the app cannot run on this node and how to fix it, or empty if the app can run.
    Optional<String> startProblem(App app);

    /// Describes the options in the program's own configuration on this node that have no effect under Carrel.
    default List<String> ignoredOptions() {
        return List.of();
    }

    /// Returns the problems that need an administrator's attention, although the app starts.
    default List<Alert> alerts(App app) {
        return List.of();
    }

    /// Returns whether Carrel chooses the R or Python that runs the code in the app's directory. Only then can it guess
    /// which packages are missing.
    default boolean runsSourceCode(App app) {
        return false;
    }

    /// Asks the app whether it is busy.
    /// @return true if the app reports that it is busy. If the app cannot report this, the result is false, and
    ///     Carrel judges by CPU usage alone
    default boolean isWorking(RunningSession served, StateFiles files) throws IOException {
        return false;
    }

    /// @param isWorking see `KindDriver.isWorking`
    /// @param project the directory of the open project, for display
    record Status(boolean isWorking, Optional<String> project) {
        public static final Status UNKNOWN = new Status(false, Optional.empty());
    }

    /// Asks the app for everything that it reports in a sample. Only a kind that has projects overrides this method.
    default Status status(RunningSession served, StateFiles files) throws IOException {
        return new Status(isWorking(served, files), Optional.empty());
    }

    /// Returns whether the app is saving its state before it exits. Such an app is given time to finish.
    default boolean isSaving(RunningSession served, StateFiles files) throws IOException {
        return false;
    }

    /// Returns the reason that a session has logged for ending itself.
    default Optional<Message> exitCause(List<String> lastLogLines) {
        return Optional.empty();
    }

    /// Returns what a suspended session has reported about its workspace. The report is in the log, because the log is
    /// all that remains of a pod or a job.
    default Optional<Workspace> savedWorkspace(List<String> lastLogLines) {
        return Optional.empty();
    }

    /// Returns the steps for stopping a session gracefully, mildest first. SIGKILL always follows the last step.
    List<StopStep> stopSteps(RunningSession served);

    /// Returns the account with which the user signs in to the app's server, if the server requires one.
    /// @throws IllegalArgumentException with a message for the user, if the user has no such account
    default Optional<SignOn> signOn(App app, Owner user) {
        return Optional.empty();
    }

    /// Returns the account that a starting session reports, if `signOn` could not know it in advance.
    /// @throws IOException if the session needs an account and has not reported one yet
    default Optional<SignOn> reportedSignOn(StateFiles files) throws IOException {
        return Optional.empty();
    }

    /// Returns text for the message that users see after an idle timeout, such as "RStudio will restore your R
    /// objects the next time you start it". The result is empty if the app restores nothing.
    default Optional<Message> restoreNotice() {
        return Optional.empty();
    }

    /// If the app's credentials expire, returns a new credential. Otherwise, returns empty, and the headers in
    /// `Plan.inject` stay in use.
    /// @throws IOException if the credential cannot be created; the message says what to do
    default Optional<SessionCredential> credential(RunningSession served, Instant now) throws IOException {
        return Optional.empty();
    }

    /// Returns whether the running session can enforce read-only access for viewers. COMPAT(c597d6f5): The driver must
    /// ask the session itself, because a session that an older Carrel version started may lack this ability.
    default boolean supportsViewers(RunningSession served) throws IOException {
        return false;
    }

    /// Checks whether the app accepts the session's user. Called after the readiness probe has received any
    /// response.
    /// @param inject the headers that the gateway adds to the session's requests
    /// @return a message that says why the app rejects the user and what to do, or empty if the app accepts the
    ///     user
    default Optional<String> refusal(RunningSession served, List<Header> inject) throws IOException {
        return Optional.empty();
    }

    /// Starts the process that the app's server would otherwise start at the user's first request. Called repeatedly
    /// after the readiness probe has succeeded, so that the limit on concurrent starts covers that process.
    default Backend startBackend(RunningSession served, List<Header> inject, StateFiles files) throws IOException {
        return new Backend.Started();
    }

    /// Returns the default variables with which the app keeps its state through a long sleep.
    default Map<String, String> environmentForSleep() {
        return Map.of();
    }

    /// Runs a test that can find problems that `startProblem` does not. The test may take several seconds.
    default Optional<String> trial(App app) {
        return Optional.empty();
    }

    /// @throws IllegalArgumentException if the session was assigned a TCP port
    static String socketOf(Site site) {
        if (site.endpoint() instanceof Endpoint.Unix unix) return unix.path();
        throw new IllegalArgumentException("this kind of app must listen on a Unix socket, not on " + site.endpoint());
    }

    /// The directory, endpoint and identifiers that the agent assigns to a new session.
    /// @param baseDirectory the session's own directory, which holds its files and `tmp` and belongs to its user
    /// @param endpoint the address on which the app must listen, which the launcher selected
    /// @param prefix the URL path of the session, `/s/<id>`
    /// @param name the session's name; the owner's next session with the same app and name may resume its state
    record Site(SessionId id, String baseDirectory, Endpoint endpoint, String prefix, Secret secret, String name) {
        /// Creates an instance with the default session name.
        public Site(SessionId id, String baseDirectory, Endpoint endpoint, String prefix, Secret secret) {
            this(id, baseDirectory, endpoint, prefix, secret, SessionKey.DEFAULT_NAME);
        }
    }

    /// The plans of an app whose sessions are forked. As with `plan`, the same arguments must produce the same
    /// plan.
    interface Forking {
        /// Returns the launch plan for the parent process, which loads the app. The parent passes its readiness
        /// probe as soon as it can fork sessions. If the app cannot be forked, the parent logs a line that
        /// starts with the `REFUSED` prefix, and then exits.
        Plan parent(App app, Site site);

        /// Returns the launch plan for a session that is forked from the parent process. If forking fails, the
        /// session starts as a new process instead.
        /// @param parent the parent's base directory
        Plan child(App app, Site site, String parent);

        /// Returns the launch plan for a session that starts without forking. The session writes `reason` to
        /// its log.
        Plan unforked(App app, Site site, String reason);

        String REFUSED = "carrel fork: ";
    }

    /// A session's secret, for apps that check a token. It is stored on disk with mode 0600.
    /// @param value 32 random hex digits
    record Secret(String value) {
        @Override
        public String toString() {
            return "Secret[…]";
        }
    }

    /// The information that a driver needs to contact a running session.
    record RunningSession(Endpoint endpoint, Secret secret, Optional<SignOn> signOn) {}

    /// A credential that expires.
    /// @param inject the secret headers that the gateway sets on every request, instead of those in `Plan.inject`
    /// @param validFor how long the headers may be used before they must be renewed
    record SessionCredential(List<Header> inject, Duration validFor) {
        public SessionCredential {
            inject = List.copyOf(inject);
        }
    }

    /// Describes how to launch one session.
    /// @param files the files to create in the session's base directory, by name. They have mode 0400 and may
    ///     contain secrets
    /// @param inject the headers that the gateway sets on every request to the session
    /// @param probe the check that must succeed before the session is ready
    /// @param port for an app that cannot use the session's Unix socket, the TCP port on which the app listens in
    ///     its private network
    record Plan(
            List<String> argv,
            Map<String, String> environment,
            String directory,
            Map<String, String> files,
            List<Header> inject,
            Probe probe,
            OptionalInt port) {
        public Plan(
                List<String> argv,
                Map<String, String> environment,
                String directory,
                Map<String, String> files,
                List<Header> inject,
                Probe probe) {
            this(argv, environment, directory, files, inject, probe, OptionalInt.empty());
        }

        public Plan {
            argv = List.copyOf(argv);
            environment = Map.copyOf(environment);
            files = Map.copyOf(files);
            inject = List.copyOf(inject);
        }
    }

    /// The check that determines whether a session is ready.
    sealed interface Probe {
        /// The session serves nothing, and is ready as soon as its process runs.
        record None() implements Probe {}

        /// Sends an HTTP GET with the headers in `Plan.inject`. The probe succeeds if the response status is
        /// between `statusFrom` and `statusTo`, inclusive.
        record Get(String path, int statusFrom, int statusTo) implements Probe {}

        /// A greeting that the server must send before a connection counts as established. It is `bytes` long
        /// and starts with the ASCII text `begins`.
        record Greeting(String begins, int bytes) implements Probe {
            public static final int MAX_BYTES = 256;

            public Greeting {
                require(
                        bytes >= begins.length() && bytes <= MAX_BYTES,
                        "the expected response of a readiness probe must be at most " + MAX_BYTES + " bytes long");
            }
        }
    }

    /// The state of the process that works behind an app's server, such as RStudio's R.
    sealed interface Backend {
        record Started() implements Backend {}

        record Starting() implements Backend {}

        record Failed(Message reason) implements Backend {}
    }

    sealed interface StopStep {
        /// Returns how long to wait for the session to exit before the next step.
        Duration timeout();

        record Send(Signal signal, Duration timeout) implements StopStep {}

        /// Asks the app to stop with a POST request. The request has an empty body and the headers in
        /// `Plan.inject`.
        record Post(String path, Duration timeout) implements StopStep {}
    }
}
