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
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.carrel.base.http.Header;
import org.carrel.domain.app.App;
import org.carrel.domain.app.Embedding;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.kind.KindTrait;
import org.carrel.domain.kind.ProxyRules;
import org.carrel.domain.kind.ProxyRules.Host;
import org.carrel.domain.kind.ProxyRules.Prefix;
import org.carrel.domain.machine.Endpoint;
import org.carrel.launch.Signal;
import org.carrel.session.kind.KindDriver.Site;

/// Runs JupyterLab, Notebook 7 or the classic notebook with the installed kernels.
///
/// The driver relies on the following behavior:
///
/// - `base_url` must be the external path prefix, or requests fail with 404.
/// - Once the server is up, `GET <base>api` responds without a token.
/// - Other users could read kernels' code and output through loopback ports. The kernels (`transport=ipc`) and the
///   server therefore use Unix sockets.
/// - A killed server leaves its kernels running. Carrel therefore first asks the server to shut down.
///
/// This was observed with notebook 6.4.12, and with jupyterlab 4.6.4 and notebook 7.6.3 on jupyter-server 2.21.1.
///
/// Jupyter's authentication token is in a file that only the session's user can read. The gateway adds the token to
/// each request. Notebook 7 also writes the token into its pages. That is harmless, because only the gateway can reach
/// the server's socket.
public final class JupyterDriver implements KindDriver {
    public static final KindId ID = new KindId("jupyter");

    static final String CONFIGURATION = "jupyter_config.py";

    private static final String FUNCTIONS = String.join(
            "",
            new TreeMap<>(BundledFiles.read(
                            "/session/kind/jupyter/",
                            List.of(
                                    "home.py",
                                    "large_files.py",
                                    "previews.py",
                                    "restarts.py",
                                    "safe_offer.py",
                                    "startup.py",
                                    "settings.py",
                                    "settings_files.py",
                                    "signatures.py",
                                    "terminal.py")))
                    .values());
    private static final String FIND_JUPYTER = "find-jupyter.sh";
    private static final Map<String, String> FIND_JUPYTER_FILES =
            BundledFiles.read("/session/kind/jupyter/", List.of(FIND_JUPYTER));
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final ObjectMapper JSON = new ObjectMapper();

    /// An open JupyterLab page saves its layout about every ten seconds, even if nothing has changed.
    /// With `jupyter-collaboration`, it renews its presence every 15 seconds (y-protocols, `awareness.js`).
    /// Edits use the same WebSockets, so the toolbar reports typing. `/api/yjs/` is the path in JupyterLab 3.
    private static final ProxyRules.Polls POLLS = new ProxyRules.Polls(
            Set.of("/lab/api/workspaces/", "/api/collaboration/", "/api/yjs/"), "Sec-Purpose", "prefetch");

    /// The extensions are those of the workbench, which use no relative `import()` (ADR 101).
    private static final String[] SHARED_SCRIPTS = {
        "/static/lab/",
        "/static/notebook/",
        "/static/tree/",
        "/static/components/",
        "/lab/extensions/@jupyter-notebook/lab-extension/",
        "/lab/extensions/@jupyter-server/resource-usage/",
        "/lab/extensions/@jupyter-widgets/jupyterlab-manager/",
        "/lab/extensions/@jupyterhub/jupyter-server-proxy/",
        "/lab/extensions/jupyterlab_pygments/"
    };

    private static final String LAB = "jupyter-lab";
    private static final String NOTEBOOK = "jupyter-notebook";
    private static final Pattern PROGRAMS = Pattern.compile("jupyter(-?lab|-notebook|-nbclassic)?");
    /// The directories of Anaconda and The Littlest JupyterHub, which are not on the `PATH` of system services.
    private static final List<String> EXTRA_DIRECTORIES =
            List.of("/opt/conda/bin", "/opt/miniconda3/bin", "/opt/anaconda3/bin", "/opt/tljh/user/bin");
    /// The directories in which every Carrel looks for Jupyter, whatever its own `PATH` is.
    public static final List<String> DIRECTORIES = Stream.concat(
                    InstalledPrograms.DEFAULT_DIRECTORIES.stream(), EXTRA_DIRECTORIES.stream())
            .toList();
    /// The directory in which root installs the workbench (ADR 131).
    public static final Path WORKBENCH = Path.of("/opt/carrel-workbench");

    private final InstalledPrograms installedPrograms;
    private final InstalledPrograms extraPrograms;
    private final InstalledPrograms workbench;

    public JupyterDriver() {
        this(
                InstalledPrograms.ofThisMachine(),
                new InstalledPrograms(EXTRA_DIRECTORIES),
                new InstalledPrograms(List.of(WORKBENCH + "/current/bin")));
    }

    JupyterDriver(InstalledPrograms installedPrograms) {
        this(installedPrograms, installedPrograms, installedPrograms);
    }

    JupyterDriver(InstalledPrograms installedPrograms, InstalledPrograms extraPrograms, InstalledPrograms workbench) {
        this.installedPrograms = installedPrograms;
        this.extraPrograms = extraPrograms;
        this.workbench = workbench;
    }

    /// Returns whether this `jupyter-lab` is new enough for Carrel.
    public static boolean isUsableLab(Path program) {
        return JupyterPackages.supportsUnixSockets(program);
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
        // Send the public host name, because Jupyter compares it with the Referer and Origin headers.
        return new ProxyRules(
                        Prefix.KEEP,
                        Host.PUBLIC,
                        Optional.empty(),
                        Set.of(),
                        Optional.of(POLLS),
                        Optional.empty(),
                        Optional.empty())
                .withSharedScripts(SHARED_SCRIPTS);
    }

    @Override
    public Plan plan(App app, Site site) {
        String socket = KindDriver.socketOf(site);
        Map<String, String> environment = environment(app);
        // The directory needs a short path, because kernels create sockets in it and socket paths are limited to 107
        // bytes.
        environment.put(
                "JUPYTER_RUNTIME_DIR", Path.of(socket).resolveSibling("j").toString());
        Map<String, String> files = new TreeMap<>(Map.of(CONFIGURATION, configuration(app, site, socket)));
        List<String> argv = new ArrayList<>();
        if (AppLocation.usesLocalPrograms(app)) {
            argv.addAll(command(app));
        } else {
            files.putAll(FIND_JUPYTER_FILES);
            argv.addAll(List.of("/bin/sh", site.baseDirectory() + "/" + FIND_JUPYTER));
            argv.addAll(app.command().isEmpty() ? List.of("auto") : app.command());
        }
        argv.add("--config=" + site.baseDirectory() + "/" + CONFIGURATION);
        return new Plan(
                argv,
                environment,
                AppLocation.directory(app),
                files,
                List.of(authorization(site.secret())),
                new Probe.Get(site.prefix() + "/api", 200, 200));
    }

    @Override
    public Optional<EditorTerminal> terminal(App app) {
        List<String> command = AppLocation.usesLocalPrograms(app) ? command(app) : app.command();
        return EditorTerminal.of(command.isEmpty() ? List.of(LAB) : command, PROGRAMS, environment(app));
    }

    private Map<String, String> environment(App app) {
        Map<String, String> environment = new TreeMap<>(app.environment());
        // The server prefers the machine's packages to the user's own; see `SessionPackages`.
        environment.putIfAbsent("CARREL_JUPYTER_SERVER", "1");
        // R installs into its first library, so the personal one comes first. R expands %p and %v (?.libPaths).
        if (AppLocation.usesLocalPrograms(app))
            installedPrograms
                    .rLibrary()
                    .ifPresent(library -> environment.putIfAbsent("R_LIBS_USER", "~/R/%p-library/%v:" + library));
        return environment;
    }

    /// Returns the command that starts Jupyter. The app's `command` setting may give a program's path or only its
    /// name. A name is looked up in the default directories.
    List<String> command(App app) {
        List<String> argv = new ArrayList<>(app.command().isEmpty() ? List.of(NOTEBOOK) : app.command());
        if (argv.getFirst().contains("/")) return argv;
        Path program = findProgram(app).orElse(Path.of("/usr/bin", argv.getFirst()));
        argv.set(0, program.toString());
        // Run the distribution's Jupyter with the distribution's Python, even if another Python comes first on the
        // PATH.
        if (program.startsWith("/usr/bin")) argv.addFirst("/usr/bin/python3");
        return argv;
    }

    /// Finds the program to run. JupyterLab is preferred, unless it is too old to listen on a Unix socket. The
    /// workbench comes late, so that installing it does not change the editor of an app that works.
    private Optional<Path> findProgram(App app) {
        if (!app.command().isEmpty())
            return find(app.command().getFirst())
                    .or(() -> workbench.find(app.command().getFirst()));
        Optional<Path> lab = find(LAB);
        return lab.filter(JupyterPackages::supportsUnixSockets)
                .or(() -> find(NOTEBOOK))
                .or(() -> workbench.find(LAB))
                .or(() -> lab);
    }

    private Optional<Path> find(String program) {
        return installedPrograms.find(program).or(() -> extraPrograms.find(program));
    }

    /// Returns the content of Jupyter's configuration file.
    ///
    /// The file serves both jupyter-server and the classic notebook server, which JupyterLab 2 also uses. The two
    /// servers have almost the same settings, under different class names.
    ///
    /// Unsupported settings are harmless, with one exception: a server without the socket setting would be
    /// unreachable, so the file makes that server exit.
    private static String configuration(App app, Site site, String socket) {
        return FUNCTIONS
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
                # The trash frees no space, and moving a file there fails on a full disk.
                c.FileContentsManager.delete_to_trash = False
                if not classic:
                    c.FileContentsManager.always_delete_dir = True
                app_directory = %s
                root = root_directory(app_directory, %s, is_kept=%s)
                setattr(server, 'notebook_dir' if classic else 'root_dir', root)
                enter_directory(root, app_directory)
                c.KernelManager.transport = 'ipc'
                shorten_kernel_sockets()
                mark_restarted_kernels_idle()
                tolerate_unusable_signatures()
                offer_safe_start_for_failing_kernels()
                if not may_use_language_servers():
                    c.LanguageServerManager.setdefault('autodetect', False)
                warn_about_missing_bytecode()
                prepare_kernel_environment()
                create_r_libraries()
                enable_previews(c, server, classic)
                if classic:
                    repair_terminal(server.extra_static_paths)
                """.formatted(
                                pythonLiteral(site.secret().value()),
                                pythonLiteral(site.prefix() + "/"),
                                pythonLiteral(socket),
                                pythonLiteral(AppLocation.directory(app)),
                                pythonLiteral(app.id().value()),
                                isDirectoryKept(app))
                + framing(app)
                + memory(app)
                + "compress_settings(server.tornado_settings)\n"
                + "use_settings_files(Application.instance(), c, 'NotebookApp' if classic else 'ServerApp')\n";
    }

    /// Returns the settings for the memory limit. The gauge, jupyter-resource-usage, reads it from `MEM_LIMIT`.
    private static String memory(App app) {
        return """
                refuse_large_files('notebook' if classic else 'jupyter_server', %s)
                # Nothing can collect these metrics from the socket, and measuring them every second costs CPU time.
                c.ResourceUseDisplay.enable_prometheus_metrics = False
                """.formatted(app.limits().memoryBytes());
    }

    /// Returns a Python expression that says whether files in the app's directory outlive the session. The download
    /// of a `source` is deleted after the next revision arrives.
    private static String isDirectoryKept(App app) {
        if (app.program().source().isPresent()) return "False";
        return app.runsInContainer() ? "is_mounted(app_directory)" : "True";
    }

    /// Returns the Jupyter setting that lets other websites embed the app in a frame. The app's settings list the
    /// allowed sites. By default, Jupyter allows only its own pages. Source: jupyter-server's manual, "Embedding
    /// the notebook in another website".
    private static String framing(App app) {
        Embedding embedding = app.audience().embedding();
        if (!embedding.isAllowed()) return "";
        String policy = "frame-ancestors 'self' " + String.join(" ", embedding.sites());
        return "server.tornado_settings = {'headers': {'Content-Security-Policy': " + pythonLiteral(policy) + "}}\n";
    }

    /// Quotes the text as a Python string literal.
    static String pythonLiteral(String text) {
        StringBuilder quoted = new StringBuilder("'");
        text.chars().forEach(c -> {
            if (c == '\'' || c == '\\' || c < 32) quoted.append(String.format("\\u%04x", c));
            else quoted.append((char) c);
        });
        return quoted.append('\'').toString();
    }

    private static String describeMissing(String program) {
        if (program.isEmpty())
            return "Jupyter is not installed; run carrel setup --install r,jupyter,"
                    + " or apt-get install jupyter-notebook r-cran-irkernel";
        // The app may be shared with nodes that have the workbench.
        if (program.startsWith(WORKBENCH + "/"))
            return "the workbench is not installed; run carrel setup --install jupyter on this node";
        return "the program " + program + " was not found; set `command` to " + LAB + ", " + NOTEBOOK
                + ", or the full path of one of them";
    }

    @Override
    public Optional<String> startProblem(App app) {
        if (!AppLocation.usesLocalPrograms(app)) return AppLocation.missingDirectory(app);
        String named = app.command().isEmpty() ? "" : app.command().getFirst();
        if (named.contains("/")
                ? !Files.isExecutable(Path.of(named))
                : findProgram(app).isEmpty()) return Optional.of(describeMissing(named));
        return AppLocation.missingDirectory(app);
    }

    /// Returns whether any kernel is busy. Jupyter does not count this query as user activity.
    @Override
    public boolean isWorking(RunningSession served, StateFiles files) throws IOException {
        SocketHttp.Reply reply = SocketHttp.get(
                served.endpoint(),
                prefixOf(served.endpoint()) + "/api/kernels?no_track_activity=1",
                header(served.secret()),
                TIMEOUT);
        if (reply.status() != 200)
            throw new IOException("could not list the kernels: Jupyter responded with status " + reply.status());
        for (JsonNode kernel : JSON.readTree(reply.body()))
            if (kernel.path("execution_state").asText().equals("busy")) return true;
        return false;
    }

    @Override
    public List<String> startupFiles() {
        return List.of(
                ".jupyter/*config.py",
                ".jupyter/*config.json",
                ".jupyter/*config.d/*.json",
                ".local/etc/jupyter/*config.d/*.json",
                ".local/share/jupyter/kernels/*/kernel.json",
                ".local/lib/python*/site-packages/*.pth",
                ".local/lib/python*/site-packages/usercustomize.py",
                ".ipython/profile_default/*config.py",
                ".ipython/profile_default/startup/*py",
                ".Rprofile",
                ".Renviron");
    }

    @Override
    public List<StopStep> stopSteps(RunningSession served) {
        return List.of(
                new StopStep.Post(prefixOf(served.endpoint()) + "/api/shutdown", Duration.ofSeconds(8)),
                new StopStep.Send(Signal.TERM, Duration.ofSeconds(5)));
    }

    /// Derives a session's URL prefix from its socket, whose directory is named after the session ID.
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
