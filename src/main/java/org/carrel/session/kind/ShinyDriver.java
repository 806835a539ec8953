package org.carrel.session.kind;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.carrel.config.catalog.ShinyFiles;
import org.carrel.domain.app.App;
import org.carrel.domain.app.StartMode;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.kind.KindTrait;
import org.carrel.domain.kind.ProxyRules;
import org.carrel.domain.kind.ProxyRules.Host;
import org.carrel.domain.kind.ProxyRules.Prefix;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.Owner.Role;
import org.carrel.launch.Signal;
import org.carrel.session.kind.KindDriver.Site;

/// Runs an R Shiny app or an interactive R Markdown document. Each session has one R process, which listens on a Unix
/// socket.
///
/// The driver relies on this behavior of httpuv 1.6.9 and shiny 1.7.4:
///
/// - The app must be served at `/`.
/// - The app accepts connections only after `app.R` has run, so status 200 on `/` means that the app is ready.
/// - TERM leaves R's temporary directory behind, whereas INT removes it.
/// - The app never removes its socket.
public final class ShinyDriver implements KindDriver {
    public static final KindId ID = new KindId("shiny");

    /// The R code that starts the app. The code reads its arguments from environment variables, so they need no
    /// quoting for R.
    ///
    /// With the umask 007, only the session's user and the gateway's group can use the socket. The socket gets that
    /// group from its directory.
    private static final String RUN = """
            shiny::runApp(Sys.getenv("CARREL_APP"), port = structure(Sys.getenv("CARREL_SOCKET"), \
            mask = strtoi(Sys.getenv("CARREL_UMASK"), 8L)), launch.browser = FALSE)""";

    private static final String RUN_DOCUMENT = """
            local({ e <- new.env(parent = baseenv()); sys.source(Sys.getenv("CARREL_DOCUMENT"), e); \
            e$run(Sys.getenv("CARREL_APP"), port = structure(Sys.getenv("CARREL_SOCKET"), \
            mask = strtoi(Sys.getenv("CARREL_UMASK"), 8L)), launch.browser = FALSE) })""";

    private static final String FIND_AND_RUN = """
            if (local({ e <- new.env(parent = baseenv()); sys.source(Sys.getenv("CARREL_FIND_APP"), e); \
            e$is_document(Sys.getenv("CARREL_APP")) })) %s else %s""".formatted(RUN_DOCUMENT, RUN);

    private static final String FIND_APP = "find-app.R";
    private static final Map<String, String> FIND_APP_FILES =
            BundledFiles.read("/session/kind/shiny/", List.of(FIND_APP));

    private static final Duration VIEWER_CHECK_TIMEOUT = Duration.ofSeconds(3);
    private static final String DOCUMENT = "document.R";
    private static final Map<String, String> DOCUMENT_FILES =
            BundledFiles.read("/session/kind/document/", List.of(DOCUMENT));

    private final InstalledPrograms installedPrograms;
    private final boolean isolatesUsers;
    /// One trial serves all apps. Only `carrel check` runs trials, on one thread.
    private boolean hasLoadedShiny;

    private Optional<String> loadProblem = Optional.empty();

    /// @param isolatesUsers whether each user's sessions run under a separate user ID
    public ShinyDriver(boolean isolatesUsers) {
        this(InstalledPrograms.ofThisMachine(), isolatesUsers);
    }

    ShinyDriver(InstalledPrograms installedPrograms, boolean isolatesUsers) {
        this.installedPrograms = installedPrograms;
        this.isolatesUsers = isolatesUsers;
    }

    @Override
    public KindId id() {
        return ID;
    }

    @Override
    public Set<KindTrait> traits() {
        return Set.of(
                KindTrait.FORKS,
                KindTrait.STARTS_FOR_ANYBODY,
                KindTrait.FITS_IN_CONTAINERS,
                KindTrait.RUNS_IN_WORKING_COPY,
                KindTrait.RUNS_SHINY_FILES);
    }

    @Override
    public ProxyRules rules() {
        return new ProxyRules(Prefix.STRIP, Host.PUBLIC, Optional.of(ShinyLink.MARKED));
    }

    @Override
    public Plan plan(App app, Site site) {
        String socket = KindDriver.socketOf(site);
        Map<String, String> environment = new TreeMap<>(app.environment());
        if (AppLocation.usesLocalPrograms(app))
            installedPrograms.rLibrary().ifPresent(library -> environment.putIfAbsent("R_LIBS", library));
        environment.put("CARREL_APP", AppLocation.directory(app));
        environment.put("CARREL_SOCKET", socket);
        environment.put("CARREL_UMASK", "007");
        environment.putAll(ShinyLink.environment(app, site));
        Map<String, String> files =
                new TreeMap<>(app.timeouts().resumeWindow().isPresent() ? ShinyLink.FILES : Map.of());
        ShinyHosting.addTo(environment, files, app, site);
        String run = isDocument(app) ? RUN_DOCUMENT : RUN;
        if (app.localDirectory().isEmpty()) {
            run = FIND_AND_RUN;
            environment.put("CARREL_FIND_APP", site.baseDirectory() + "/" + FIND_APP);
            files.putAll(FIND_APP_FILES);
        }
        if (!run.equals(RUN)) {
            environment.put("CARREL_DOCUMENT", site.baseDirectory() + "/" + DOCUMENT);
            files.putAll(DOCUMENT_FILES);
        }
        return new Plan(
                List.of(
                        "R",
                        "--no-save",
                        "--no-restore",
                        "--no-echo",
                        "-e",
                        ShinyLink.LOAD,
                        "-e",
                        ShinyHosting.LOAD,
                        "-e",
                        run),
                environment,
                AppLocation.directory(app),
                files,
                List.of(),
                new Probe.Get("/", 200, 299));
    }

    static boolean isDocument(App app) {
        return app.localDirectory()
                .filter(it -> ShinyFiles.in(Path.of(it)).kind() == ShinyFiles.Kind.DOCUMENT)
                .isPresent();
    }

    /// Returns the plans for forking, or empty if the app's sessions are not forked. Forked sessions all run under
    /// the parent process's user ID, so they are not isolated from each other. If this node isolates users, `start:
    /// auto` therefore never forks.
    @Override
    public Optional<Forking> forking(App app) {
        if (!AppLocation.usesLocalPrograms(app)) return Optional.empty();
        boolean wanted =
                app.start() == StartMode.FORK || app.start() == StartMode.AUTO && !isolatesUsers && !isDocument(app);
        return wanted && installedPrograms.has("perl") ? Optional.of(new ShinyFork(this)) : Optional.empty();
    }

    @Override
    public Owner runsAs(App app, Owner owner) {
        return isolatesUsers && app.start() == StartMode.FORK
                ? Role.ITSELF.of(app.id().value())
                : owner;
    }

    @Override
    public boolean runsSourceCode(App app) {
        return AppLocation.usesLocalPrograms(app);
    }

    @Override
    public Optional<String> startProblem(App app) {
        if (AppLocation.directory(app).isEmpty())
            return Optional.of("the setting `path` is missing; set it to the directory that contains app.R"
                    + (app.runsInContainer() ? ", or set `container.path` if the app is inside the image" : ""));
        if (app.localDirectory().isEmpty()) return Optional.empty();
        Path directory = Path.of(app.directory().get());
        if (!Files.isDirectory(directory)) return Optional.of("directory not found: " + directory);
        if (!Files.isReadable(directory) || !Files.isExecutable(directory))
            return Optional.of(unreadableMessage(directory));
        ShinyFiles found = ShinyFiles.in(directory);
        switch (found.kind()) {
            case NONE -> {
                return Optional.of("wrong directory: " + directory + " contains neither " + ShinyFiles.EXPECTED_FILES);
            }
            case QUARTO -> {
                return Optional.of(quartoMessage(found.files().getFirst()));
            }
            case CODE, DOCUMENT -> {}
        }
        for (Path file : found.files()) if (!Files.isReadable(file)) return Optional.of(unreadableMessage(file));
        if (app.runsInContainer()) return Optional.empty();
        if (app.start() == StartMode.FORK && !installedPrograms.has("perl"))
            return Optional.of("the setting `start: fork` requires Perl; install perl, or set `start: ordinary`");
        return installedPrograms
                .shinyProblem()
                .or(() -> found.kind() == ShinyFiles.Kind.DOCUMENT
                        ? installedPrograms.markdownProblem()
                        : Optional.empty());
    }

    /// Skips an app that may have another R or its own packages.
    @Override
    public Optional<String> trial(App app) {
        if (!AppLocation.usesLocalPrograms(app)
                || !SessionPackages.environments(app).isEmpty()
                || app.environment().keySet().stream().anyMatch(name -> name.matches("PATH|R_LIBS.*")))
            return Optional.empty();
        if (!hasLoadedShiny) loadProblem = installedPrograms.shinyLoadProblem();
        hasLoadedShiny = true;
        return loadProblem;
    }

    private static String quartoMessage(Path document) {
        return document + " is a Quarto document; set `kind: web`, without a `command`";
    }

    private static String unreadableMessage(Path path) {
        return path + " is not readable by Carrel; run: chmod -R o+rX " + path;
    }

    @Override
    public boolean supportsViewers(RunningSession served) throws IOException {
        return SocketHttp.get(served.endpoint(), ShinyLink.VIEWER_SUPPORT_PATH, "Accept: */*", VIEWER_CHECK_TIMEOUT)
                        .status()
                == 204;
    }

    @Override
    public boolean isWorking(RunningSession served, StateFiles files) throws IOException {
        return ShinyLink.isBusy(files);
    }

    @Override
    public List<StopStep> stopSteps(RunningSession served) {
        return List.of(
                new StopStep.Send(Signal.INT, Duration.ofSeconds(5)),
                new StopStep.Send(Signal.TERM, Duration.ofSeconds(3)));
    }
}
