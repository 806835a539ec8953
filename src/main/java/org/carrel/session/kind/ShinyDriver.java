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
import org.carrel.domain.app.App;
import org.carrel.domain.app.StartMode;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.kind.KindTrait;
import org.carrel.domain.kind.ProxyRules;
import org.carrel.domain.kind.ProxyRules.Host;
import org.carrel.domain.kind.ProxyRules.Prefix;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.Owner.Role;
import org.carrel.launch.Launcher.Signal;
import org.carrel.config.catalog.ShinyFiles;

/// An R Shiny app, or an R Markdown document that is one: one R process per session, listening on a unix socket.
/// Facts (httpuv 1.6.9, shiny 1.7.4): it must be reached at `/`; it accepts connections only after `app.R` has run,
/// so a 200 on `/` is the truth; TERM leaves R's temporary directory behind, INT doesn't; it never removes its
/// socket.
public final class ShinyDriver implements KindDriver {
    public static final KindId ID = new KindId("shiny");

    /// Everything variable comes in by the environment, so nothing has to be quoted for R.
    /// 007: the socket is for its user and for the group of its directory, which is the gateway's.
    private static final String RUN = """
            shiny::runApp(Sys.getenv("CARREL_APP"), port = structure(Sys.getenv("CARREL_SOCKET"), \
            mask = strtoi(Sys.getenv("CARREL_UMASK"), 8L)), launch.browser = FALSE)""";

    private static final String RUN_DOCUMENT = """
            local({ e <- new.env(parent = baseenv()); sys.source(Sys.getenv("CARREL_DOCUMENT"), e); \
            e$run(Sys.getenv("CARREL_APP"), port = structure(Sys.getenv("CARREL_SOCKET"), \
            mask = strtoi(Sys.getenv("CARREL_UMASK"), 8L)), launch.browser = FALSE) })""";

    private static final Duration SHOWS_PATIENCE = Duration.ofSeconds(3);
    private static final String DOCUMENT = "document.R";
    private static final Map<String, String> DOCUMENT_FILES = OwnFiles.read("/document/", List.of(DOCUMENT));

    private final InstalledPrograms installedPrograms;
    private final boolean apart;

    /// @param apart every user's sessions have a uid of their own
    public ShinyDriver(boolean apart) {
        this(InstalledPrograms.ofThisMachine(), apart);
    }

    ShinyDriver(InstalledPrograms installedPrograms, boolean apart) {
        this.installedPrograms = installedPrograms;
        this.apart = apart;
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
    public Listening listening(App app) {
        return Listening.SOCKET;
    }

    @Override
    public Plan plan(App app, Site site) {
        String socket = KindDriver.socketOf(site);
        Map<String, String> environment = new TreeMap<>(app.environment());
        if (!app.isContained())
            installedPrograms.rLibrary().ifPresent(library -> environment.putIfAbsent("R_LIBS", library));
        environment.put("CARREL_APP", app.directory().orElse(""));
        environment.put("CARREL_SOCKET", socket);
        environment.put("CARREL_UMASK", "007");
        environment.putAll(ShinyLink.environment(app, site));
        Map<String, String> files = new TreeMap<>(app.resumeWindow().isPresent() ? ShinyLink.FILES : Map.of());
        ShinyHosting.addTo(environment, files, app, site);
        boolean document = isDocument(app);
        if (document) {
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
                        document ? RUN_DOCUMENT : RUN),
                environment,
                app.directory().orElse(""),
                files,
                List.of(),
                new Probe.Get("/", 200, 299));
    }

    static boolean isDocument(App app) {
        return app.directory()
                .filter(it -> ShinyFiles.in(Path.of(it)).kind() == ShinyFiles.Kind.DOCUMENT)
                .isPresent();
    }

    /// One parent has one uid, so its children can't have those of their users. `auto` never gives that up.
    @Override
    public Optional<Forking> forking(App app) {
        if (app.isContained()) return Optional.empty();
        boolean wanted = app.start() == StartMode.FORK || app.start() == StartMode.AUTO && !apart && !isDocument(app);
        return wanted && installedPrograms.has("perl") ? Optional.of(new ShinyFork(this)) : Optional.empty();
    }

    @Override
    public Owner runsAs(App app, Owner owner) {
        return apart && app.start() == StartMode.FORK ? Role.ITSELF.of(app.id().value()) : owner;
    }

    @Override
    public Optional<String> obstacle(App app) {
        if (app.directory().isEmpty())
            return Optional.of("the setting `path` is missing; set it to the directory that contains app.R"
                    + (app.isContained() ? ", or set `kind: web` if the app is inside the container image" : ""));
        Path directory = Path.of(app.directory().get());
        if (!Files.isDirectory(directory)) return Optional.of("directory not found: " + directory);
        if (!Files.isReadable(directory) || !Files.isExecutable(directory)) return Optional.of(closed(directory));
        ShinyFiles found = ShinyFiles.in(directory);
        switch (found.kind()) {
            case NONE -> {
                return Optional.of("wrong directory: " + directory + " contains neither " + ShinyFiles.WANTED);
            }
            case QUARTO -> {
                return Optional.of(quarto(found.files().getFirst()));
            }
            case CODE, DOCUMENT -> {}
        }
        for (Path file : found.files()) if (!Files.isReadable(file)) return Optional.of(closed(file));
        if (app.isContained()) return Optional.empty();
        if (app.start() == StartMode.FORK && !installedPrograms.has("perl"))
            return Optional.of("the setting `start: fork` requires Perl; install perl, or set `start: ordinary`");
        return installedPrograms
                .shinyObstacle()
                .or(() -> found.kind() == ShinyFiles.Kind.DOCUMENT
                        ? installedPrograms.markdownObstacle()
                        : Optional.empty());
    }

    private static String quarto(Path document) {
        return document + " is a Quarto document; set `kind: web`, without a `command`";
    }

    private static String closed(Path path) {
        return path + " is not readable by Carrel; run: chmod -R o+rX " + path;
    }

    @Override
    public boolean showsPages(Served served) throws IOException {
        return SocketHttp.get(served.endpoint(), ShinyLink.SHOWS_PAGES, "Accept: */*", SHOWS_PATIENCE)
                        .status()
                == 204;
    }

    @Override
    public boolean isWorking(Served served) {
        return ShinyLink.isBusy(served.endpoint());
    }

    @Override
    public List<StopStep> stopSteps(Served served) {
        return List.of(
                new StopStep.Send(Signal.INT, Duration.ofSeconds(5)),
                new StopStep.Send(Signal.TERM, Duration.ofSeconds(3)));
    }
}
