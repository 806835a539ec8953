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
import org.carrel.domain.app.App;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.kind.KindTrait;
import org.carrel.domain.kind.ProxyRules;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SignOn;
import org.carrel.domain.user.Owner;
import org.carrel.base.http.Header;
import org.carrel.launch.Launcher.Signal;

/// What one app kind knows of its workloads. One file for each kind; contract test: `KindContract`.
public interface KindDriver {
    /// Says who asks, and names a browser: RStudio Server leads all others away (`BrowserUtils.cpp`).
    String USER_AGENT = "Mozilla/5.0 (compatible; carrel; like Firefox)";

    /// Says `view` or `work` on requests of people whom a session's owner has let in; the owner's own have none.
    String ROLE_HEADER = "X-Carrel-Role";

    KindId id();

    /// What settings and placement must know of it. They ask for traits and never for a kind by name.
    default Set<KindTrait> traits() {
        return Set.of();
    }

    /// Whether this app's sessions need a home: their user's, or the app's storage.
    default boolean keepsFiles(App app) {
        return app.storage().isPresent() || app.where().files().orElse(traits().contains(KindTrait.KEEPS_FILES));
    }

    ProxyRules rules();

    /// Of what speaks first, and no HTTP: the bytes with which it begins each connection. Only a front leads there,
    /// never a request, which would be taken for commands.
    default Optional<Probe.Greeting> greeting() {
        return Optional.empty();
    }

    /// Of a workload that forks a process for each connection: below the session's `tmp`, where those work, each in a
    /// directory whose name ends with its pid, such as `rserve/conn`.
    default Optional<String> childDirectories() {
        return Optional.empty();
    }

    /// On what it can listen. A unix socket when it can: nobody else reaches it.
    Listening listening(App app);

    /// Says what to start. Pure: the same arguments give the same plan.
    Plan plan(App app, Site site);

    /// How this app's sessions are forked from a warm parent; empty where each begins by itself.
    default Optional<Forking> forking(App app) {
        return Optional.empty();
    }

    /// As whom a session runs, where users are kept apart: its owner, but for apps that say otherwise.
    default Owner runsAs(App app, Owner owner) {
        return owner;
    }

    /// Why apps of this kind can't run on this machine, with the next step; empty when they can.
    Optional<String> obstacle(App app);

    /// Asks the workload itself whether it is working. @return false when it can't tell (its CPU then decides)
    boolean isWorking(Served served) throws IOException;

    /// Whether the workload writes down what it holds, to end after that: it is given the time for it.
    default boolean isSaving(Served served) throws IOException {
        return false;
    }

    /// The polite way to its end, mildest first; KILL is always added after the last.
    List<StopStep> stopSteps(Served served);

    /// As whom a new session's user signs on, where its server asks for that.
    /// @throws IllegalArgumentException with a sentence for the user: they have no account there
    default Optional<SignOn> signOn(App app, Owner user) {
        return Optional.empty();
    }

    /// What an idle session leaves to its user's next one, as the end of a sentence; empty where that begins anew.
    default Optional<String> comesBack() {
        return Optional.empty();
    }

    /// A fresh proof of who its user is, for workloads that ask for one that ages; empty: the plan's headers are for
    /// good.
    /// @throws IOException when it can't be made now, with the next step
    default Optional<Proof> proof(Served served, Instant now) throws IOException {
        return Optional.empty();
    }

    /// Whether a running workload can show its pages to people who change nothing, whatever they send: asked of itself,
    /// since it may have been begun by an older program.
    default boolean showsPages(Served served) throws IOException {
        return false;
    }

    /// Why a workload that answers won't serve its user, in words with the next step; empty when it will. Asked when
    /// the probe has had its answer, whatever that was.
    /// @param inject what requests to it carry
    default Optional<String> refusal(Served served, List<Header> inject) throws IOException {
        return Optional.empty();
    }

    /// What a trial finds that `obstacle` doesn't: it may take some seconds.
    default Optional<String> trial(App app) {
        return Optional.empty();
    }

    /// @throws IllegalArgumentException when the session was given a port
    static String socketOf(Site site) {
        if (site.endpoint() instanceof Endpoint.Unix unix) return unix.path();
        throw new IllegalArgumentException("this kind of app must listen on a Unix socket, not on " + site.endpoint());
    }

    enum Listening {
        /// the agent chooses an `Endpoint.Unix`
        SOCKET,
        /// the agent chooses an `Endpoint.Tcp`; it is trusted only once `Launcher.listens` says so
        PORT
    }

    /// @param baseDirectory the session's own directory: holds its files and `tmp`; owned by its user
    /// @param endpoint      free, chosen by the agent
    /// @param prefix        `/s/<id>`, the path under which the session may be reached
    /// @param name          of the session: its owner's next one of the same app and name may go on with its state
    record Site(SessionId id, String baseDirectory, Endpoint endpoint, String prefix, Secret secret, String name) {
        /// of the usual name
        public Site(SessionId id, String baseDirectory, Endpoint endpoint, String prefix, Secret secret) {
            this(id, baseDirectory, endpoint, prefix, secret, SessionKey.DEFAULT_NAME);
        }
    }

    /// The plans of an app whose sessions are forked. Pure, as `plan` is.
    interface Forking {
        /// A workload that loads the app and answers its probe as soon as it may be asked for sessions. It ends by
        /// itself when the app can't be forked; a line of its log then begins with `REFUSED`.
        Plan parent(App app, Site site);

        /// A session that asks the parent, and begins by itself when that doesn't help.
        /// @param parent the parent's own directory
        Plan child(App app, Site site, String parent);

        /// A session that begins by itself, and says why in its log.
        Plan alone(App app, Site site, String why);

        String REFUSED = "carrel fork: ";
    }

    /// @param value 32 random hex digits made for this session, for workloads that check a token; kept on disk with
    /// mode 0600
    record Secret(String value) {
        @Override
        public String toString() {
            return "Secret[…]";
        }
    }

    /// A session as its driver meets it again.
    record Served(Endpoint endpoint, Secret secret, Optional<SignOn> signOn) {}

    /// @param inject headers the gateway sets on every request, instead of the plan's; secret
    /// @param fresh  how long they may be used; then new ones are to be asked for
    record Proof(List<Header> inject, Duration fresh) {
        public Proof {
            inject = List.copyOf(inject);
        }
    }

    /// @param files  by name, into the base directory, 0400: the place for secrets
    /// @param inject headers the gateway sets on every request to this session
    /// @param probe  what must succeed before the session is ready
    /// @param port   on which it listens in a network of its own, where it can't listen on the session's socket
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

    /// The question whose true answer makes a session ready.
    sealed interface Probe {
        /// An HTTP GET that must be answered with a status in the range, headers of the plan included.
        record Get(String path, int statusFrom, int statusTo) implements Probe {}

        /// It speaks first: so many bytes, of which the first are these, in ASCII. A connection is one only with them.
        record Greeting(String begins, int bytes) implements Probe {
            public static final int MOST = 256;

            public Greeting {
                require(
                        bytes >= begins.length() && bytes <= MOST,
                        "the expected response of a readiness probe must be at most " + MOST + " bytes long");
            }
        }
    }

    sealed interface StopStep {
        /// @param patience how long to wait for the end before the next step
        Duration patience();

        record Send(Signal signal, Duration patience) implements StopStep {}

        /// @param path for a POST with an empty body and the plan's headers
        record Post(String path, Duration patience) implements StopStep {}
    }
}
