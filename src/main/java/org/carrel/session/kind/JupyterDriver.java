package org.carrel.session.kind;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.carrel.domain.app.App;
import org.carrel.domain.app.Embedding;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.kind.KindTrait;
import org.carrel.domain.kind.ProxyRules;
import org.carrel.domain.kind.ProxyRules.Host;
import org.carrel.domain.kind.ProxyRules.Prefix;
import org.carrel.domain.machine.Endpoint;
import org.carrel.base.http.Header;
import org.carrel.launch.Launcher.Signal;

/// JupyterLab, Notebook 7 or the classic notebook, with whatever kernels are installed. Seen with notebook 6.4.12,
/// and with jupyterlab 4.6.4 and notebook 7.6.3 on jupyter-server 2.21.1: its `base_url` must be the outside prefix
/// (404 else); `GET <base>api` answers without a token once it is up; over loopback ports another user could read
/// code and output of kernels, so kernels speak over sockets (`transport=ipc`) and so does the server; killed, it
/// leaves its kernels alive, so it is asked to shut down first.
///
/// The token is in a file that only the session's user reads; the gateway sends it with each request. Notebook 7 writes
/// it into its pages too, where it is worth nothing: the server listens on a socket that only the gateway reaches.
public final class JupyterDriver implements KindDriver {
    public static final KindId ID = new KindId("jupyter");

    static final String CONFIGURATION = "jupyter_config.py";

    private static final String HOME_SETUP =
            String.join("", OwnFiles.read("/jupyter/", List.of("home.py")).values());
    private static final Duration PATIENCE = Duration.ofSeconds(5);
    private static final ObjectMapper JSON = new ObjectMapper();

    private static final String LAB = "jupyter-lab";
    private static final String NOTEBOOK = "jupyter-notebook";
    /// of Anaconda and The Littlest JupyterHub, which put nothing into the path of services
    private static final List<String> USUAL_PLACES =
            List.of("/opt/conda/bin", "/opt/miniconda3/bin", "/opt/anaconda3/bin", "/opt/tljh/user/bin");

    private final InstalledPrograms installedPrograms;
    private final InstalledPrograms more;

    public JupyterDriver() {
        this(InstalledPrograms.ofThisMachine(), InstalledPrograms.onPathAnd(USUAL_PLACES));
    }

    JupyterDriver(InstalledPrograms installedPrograms) {
        this(installedPrograms, installedPrograms);
    }

    private JupyterDriver(InstalledPrograms installedPrograms, InstalledPrograms more) {
        this.installedPrograms = installedPrograms;
        this.more = more;
    }

    @Override
    public KindId id() {
        return ID;
    }

    @Override
    public Set<KindTrait> traits() {
        return Set.of(KindTrait.RUNS_PROGRAMS, KindTrait.KEEPS_FILES);
    }

    @Override
    public ProxyRules rules() {
        // the public name, because Jupyter compares it with Referer and Origin
        return new ProxyRules(Prefix.KEEP, Host.PUBLIC);
    }

    @Override
    public Listening listening(App app) {
        return Listening.SOCKET;
    }

    @Override
    public Plan plan(App app, Site site) {
        String socket = KindDriver.socketOf(site);
        Map<String, String> environment = new TreeMap<>(app.environment());
        // R installs into its first library, so the personal one comes first. R expands %p and %v (?.libPaths).
        installedPrograms
                .rLibrary()
                .ifPresent(library -> environment.putIfAbsent("R_LIBS_USER", "~/R/%p-library/%v:" + library));
        // a kernel's sockets are named below it, and such a name may have 107 bytes: so it lies where paths are short
        environment.put(
                "JUPYTER_RUNTIME_DIR", Path.of(socket).resolveSibling("j").toString());
        List<String> argv = new ArrayList<>(command(app));
        argv.add("--config=" + site.baseDirectory() + "/" + CONFIGURATION);
        return new Plan(
                argv,
                environment,
                app.directory().orElse(""),
                Map.of(CONFIGURATION, configuration(app, site, socket)),
                List.of(authorization(site.secret())),
                new Probe.Get(site.prefix() + "/api", 200, 200));
    }

    /// An app's own command may name a program of the usual places, or any by its path.
    private List<String> command(App app) {
        List<String> argv = new ArrayList<>(app.command().isEmpty() ? List.of(NOTEBOOK) : app.command());
        if (argv.getFirst().contains("/")) return argv;
        Path program = found(app).orElse(Path.of("/usr/bin", argv.getFirst()));
        argv.set(0, program.toString());
        // the distribution's own must not be run by another Python that comes first in the path
        if (program.startsWith("/usr/bin")) argv.addFirst("/usr/bin/python3");
        return argv;
    }

    /// Lab, unless it is so old that only the notebook listens on a socket.
    private Optional<Path> found(App app) {
        if (!app.command().isEmpty()) return find(app.command().getFirst());
        Optional<Path> lab = find(LAB);
        return lab.filter(JupyterPackages::listenOnSockets)
                .or(() -> find(NOTEBOOK))
                .or(() -> lab);
    }

    private Optional<Path> find(String program) {
        return installedPrograms.find(program).or(() -> more.find(program));
    }

    /// The classic notebook, on which JupyterLab 2 runs too, has settings of its own; those of jupyter-server
    /// were theirs, but for few names. A setting that a version doesn't know does no harm, but for the socket:
    /// without it nobody would ever find the server.
    private static String configuration(App app, Site site, String socket) {
        String directory = "root_directory(%s, %s)"
                .formatted(python(app.directory().orElse("")), python(app.id().value()));
        return HOME_SETUP
                + """
                from traitlets.config import Application
                running = type(Application.instance())
                if not hasattr(running, 'sock'):
                    sys.exit('This Jupyter cannot listen on a socket; install jupyter-server 1.9+ or notebook 6.1+')
                classic = any(kind.__module__ == 'notebook.notebookapp' for kind in running.__mro__)
                server = c.NotebookApp if classic else c.ServerApp
                identity = server
                if not classic:
                    import jupyter_server
                    if jupyter_server.version_info[0] >= 2:
                        identity = c.IdentityProvider
                        c.PasswordIdentityProvider.hashed_password = ''
                        c.PasswordIdentityProvider.allow_password_change = False
                if identity is server:
                    server.password = ''
                    server.allow_password_change = False
                identity.token = %s
                server.base_url = %s
                server.sock = %s
                server.sock_mode = '0770'
                server.allow_remote_access = True
                server.allow_root = True
                server.open_browser = False
                c.ExtensionApp.open_browser = False
                server.quit_button = False
                setattr(server, 'notebook_dir' if classic else 'root_dir', %s)
                c.KernelManager.transport = 'ipc'
                create_r_libraries()
                """.formatted(python(site.secret().value()), python(site.prefix() + "/"), python(socket), directory)
                + framing(app);
    }

    /// Jupyter lets only its own pages show it. Source: jupyter-server's manual, "Embedding the notebook in another
    /// website"
    private static String framing(App app) {
        Embedding embedding = app.audience().embedding();
        if (!embedding.isAllowed()) return "";
        String policy = "frame-ancestors 'self' " + String.join(" ", embedding.sites());
        return "server.tornado_settings = {'headers': {'Content-Security-Policy': " + python(policy) + "}}\n";
    }

    /// A Python text that means exactly this.
    static String python(String text) {
        StringBuilder quoted = new StringBuilder("'");
        text.chars().forEach(c -> {
            if (c == '\'' || c == '\\' || c < 32) quoted.append(String.format("\\u%04x", c));
            else quoted.append((char) c);
        });
        return quoted.append('\'').toString();
    }

    @Override
    public Optional<String> obstacle(App app) {
        String named = app.command().isEmpty() ? "" : app.command().getFirst();
        if (named.contains("/")
                ? !Files.isExecutable(Path.of(named))
                : found(app).isEmpty())
            return Optional.of(
                    named.isEmpty()
                            ? "Jupyter is not installed; run apt-get install jupyter-notebook"
                                    + " r-cran-irkernel, or install jupyterlab if your system provides it"
                            : "the program " + named + " was not found; set `command` to " + LAB + ", " + NOTEBOOK
                                    + ", or the full path of one of them");
        if (app.directory().isPresent()
                && !Files.isDirectory(Path.of(app.directory().get())))
            return Optional.of("directory not found: " + app.directory().get());
        return Optional.empty();
    }

    /// Whether a kernel computes. Asked in the way that doesn't count as use.
    @Override
    public boolean isWorking(Served served) throws IOException {
        SocketHttp.Reply reply = SocketHttp.get(
                served.endpoint(),
                prefixOf(served.endpoint()) + "/api/kernels?no_track_activity=1",
                header(served.secret()),
                PATIENCE);
        if (reply.status() != 200)
            throw new IOException("could not list the kernels: Jupyter responded with status " + reply.status());
        for (JsonNode kernel : JSON.readTree(reply.body()))
            if (kernel.path("execution_state").asText().equals("busy")) return true;
        return false;
    }

    @Override
    public List<StopStep> stopSteps(Served served) {
        return List.of(
                new StopStep.Post(prefixOf(served.endpoint()) + "/api/shutdown", Duration.ofSeconds(8)),
                new StopStep.Send(Signal.TERM, Duration.ofSeconds(5)));
    }

    /// A session's socket lies in a directory named by its id, and its prefix is made of the id.
    private static String prefixOf(Endpoint endpoint) {
        return switch (endpoint) {
            case Endpoint.Unix unix ->
                "/s/" + Path.of(unix.path()).resolve("..").normalize().getFileName();
            case Endpoint.Tcp tcp ->
                throw new IllegalArgumentException("Jupyter must listen on a Unix socket, not on " + tcp);
        };
    }

    private static Header authorization(Secret secret) {
        return new Header("Authorization", "token " + secret.value());
    }

    private static String header(Secret secret) {
        return "Authorization: token " + secret.value();
    }
}
