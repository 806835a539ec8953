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
import org.carrel.base.http.Header;
import org.carrel.domain.app.App;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.kind.KindTrait;
import org.carrel.domain.kind.ProxyRules;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SignOn;
import org.carrel.domain.user.Owner;
import org.carrel.launch.Launcher.EndpointType;
import org.carrel.launch.Launcher.Signal;

/// Defines how apps of one kind are started, checked, proxied and stopped. Each kind has one implementation, which must
/// pass the contract test `KindContract`.
public interface KindDriver {
    /// The user agent of Carrel's own requests. It also names a browser, because RStudio Server redirects all other
    /// clients (`BrowserUtils.cpp`).
    String USER_AGENT = "Mozilla/5.0 (compatible; carrel; like Firefox)";

    /// The header that has the value `view` or `work` on the requests of a session's participants. The owner's
    /// requests do not have it.
    String ROLE_HEADER = "X-Carrel-Role";

    KindId id();

    /// Returns the kind's properties that matter to settings and placement. That code checks traits, and never a
    /// kind's name.
    default Set<KindTrait> traits() {
        return Set.of();
    }

    /// Whether this app's sessions need a home: their user's, or the app's storage.
    default boolean keepsFiles(App app) {
        return app.storage().isPresent() || app.where().files().orElse(traits().contains(KindTrait.KEEPS_FILES));
    }

    default ProxyRules rules() {
        return ProxyRules.PLAIN;
    }

    /// Returns the bytes that a non-HTTP server sends at the start of each connection. Such a server is reachable
    /// only through a front, because it would interpret an HTTP request as commands.
    default Optional<Probe.Greeting> greeting() {
        return Optional.empty();
    }

    /// For an app that forks a process for each connection, returns the path prefix of the children's working
    /// directories, such as `rserve/conn`. The prefix is relative to the session's `tmp` directory, and is followed
    /// by the child's PID.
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

    /// Returns the plans for forking the app's sessions from a parent, or empty if each session starts as a new
    /// process.
    default Optional<Forking> forking(App app) {
        return Optional.empty();
    }

    /// Returns the owner whose system user runs a session, if users are isolated. By default, this is the session's
    /// owner.
    default Owner runsAs(App app, Owner owner) {
        return owner;
    }

    /// Returns the reason why the app cannot run on this node and how to fix it, or empty if the app can run.
    Optional<String> startProblem(App app);

    /// Asks the app whether it is busy.
    /// @return false if the app cannot report this, in which case its CPU usage decides
    default boolean isWorking(RunningSession served) throws IOException {
        return false;
    }

    /// Returns whether the app is saving its state before it exits. Such an app is given time to finish.
    default boolean isSaving(RunningSession served) throws IOException {
        return false;
    }

    /// Returns the steps for stopping a session gracefully, mildest first. SIGKILL always follows the last step.
    List<StopStep> stopSteps(RunningSession served);

    /// Returns the account with which the user signs in to the app's server, if the server requires one.
    /// @throws IllegalArgumentException with a message for the user, if the user has no such account
    default Optional<SignOn> signOn(App app, Owner user) {
        return Optional.empty();
    }

    /// Returns a clause that tells users what is restored after an idle session is stopped, or empty if nothing is
    /// restored.
    default Optional<String> restoreNotice() {
        return Optional.empty();
    }

    /// Returns a new credential for an app whose credentials expire, or empty if the plan's headers stay valid.
    /// @throws IOException if the credential cannot be created; the message explains how to fix that
    default Optional<SessionCredential> credential(RunningSession served, Instant now) throws IOException {
        return Optional.empty();
    }

    /// Returns whether the running session can enforce read-only access for viewers. The session itself is asked,
    /// because an older version of Carrel may have started it.
    default boolean supportsViewers(RunningSession served) throws IOException {
        return false;
    }

    /// Returns the reason why a responding app rejects its user and how to fix it, or empty if the user is
    /// accepted. Called after the readiness probe has received any response.
    /// @param inject the headers that are added to requests to the session
    default Optional<String> refusal(RunningSession served, List<Header> inject) throws IOException {
        return Optional.empty();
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
        /// Returns the plan for the parent, which loads the app and passes its probe when it can fork sessions.
        /// If the app cannot be forked, the parent logs a line that starts with `REFUSED` and exits.
        Plan parent(App app, Site site);

        /// Returns the plan for a session that is forked from the parent, or starts a new process if forking
        /// fails.
        /// @param parent the parent's base directory
        Plan child(App app, Site site, String parent);

        /// Returns the plan for a session that is not forked and logs the reason.
        Plan unforked(App app, Site site, String reason);

        String REFUSED = "carrel fork: ";
    }

    /// @param value 32 random hex digits generated for the session, for apps that check a token; stored on disk
    ///     with mode 0600
    record Secret(String value) {
        @Override
        public String toString() {
            return "Secret[…]";
        }
    }

    /// The information that a driver needs to contact a running session.
    record RunningSession(Endpoint endpoint, Secret secret, Optional<SignOn> signOn) {}

    /// @param inject the secret headers that the gateway sets on every request, instead of the plan's headers
    /// @param validFor how long the headers may be used before they must be renewed
    record SessionCredential(List<Header> inject, Duration validFor) {
        public SessionCredential {
            inject = List.copyOf(inject);
        }
    }

    /// @param files the files to create in the base directory, by name; they have mode 0400 and may contain secrets
    /// @param inject the headers that the gateway sets on every request to the session
    /// @param probe the check that must succeed before the session is ready
    /// @param port the port on which the app listens in its private network, if it cannot listen on the session's
    ///     socket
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
        /// An HTTP GET, sent with the plan's headers, whose response status must be in the range.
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

    sealed interface StopStep {
        /// Returns how long to wait for the session to exit before the next step.
        Duration timeout();

        record Send(Signal signal, Duration timeout) implements StopStep {}

        /// @param path the path of a POST request with an empty body and the plan's headers
        record Post(String path, Duration timeout) implements StopStep {}
    }
}
