package org.carrel.kind;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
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
import org.carrel.launch.Launcher.Signal;
import org.carrel.launch.PortRelay;

/// Any command that serves HTTP where it is told to: `{socket}`, the path of a unix socket, or `{port}`, a port of
/// loopback; `{prefix}` becomes `/s/<id>`, for programs that make absolute links. A socket is reached by nobody but
/// its session and the gateway. A port is reached by every user of the machine: so where users are kept apart, a
/// program that wants a port gets a network of its own, and the launcher carries a socket to it; see
/// `docs/adr/0006`. The same for what comes in a container, where no command means the image's own.
public final class WebDriver implements KindDriver {
    public static final KindId ID = new KindId("web");

    static final String SOCKET = "{socket}";
    static final String PORT = "{port}";
    static final String PREFIX = "{prefix}";

    private final InstalledPrograms installedPrograms;
    private final boolean apart;

    /// @param apart every user's sessions have a uid of their own
    public WebDriver(boolean apart) {
        this(InstalledPrograms.ofThisMachine(), apart);
    }

    WebDriver(InstalledPrograms installedPrograms, boolean apart) {
        this.installedPrograms = installedPrograms;
        this.apart = apart;
    }

    @Override
    public KindId id() {
        return ID;
    }

    @Override
    public Set<KindTrait> traits() {
        return Set.of(KindTrait.STARTS_FOR_ANYBODY, KindTrait.FITS_IN_CONTAINERS, KindTrait.RUNS_ANY_IMAGE);
    }

    @Override
    public ProxyRules rules() {
        return ProxyRules.PLAIN;
    }

    @Override
    public Listening listening(App app) {
        return uses(app, SOCKET) || apart || app.isContained() ? Listening.SOCKET : Listening.PORT;
    }

    @Override
    public Plan plan(App app, Site site) {
        OptionalInt own = ownPort(app);
        List<String> argv = new ArrayList<>();
        for (String word : app.command()) {
            String filled = filled(word, site);
            argv.add(own.isPresent() ? filled.replace(PORT, Integer.toString(own.getAsInt())) : filled);
        }
        return new Plan(
                argv,
                app.environment(),
                app.directory().orElse(""),
                Map.of(),
                List.of(),
                // a page that asks for something more, or isn't there, is an answer too; a server's own failure isn't
                new Probe.Get("/", 200, 499),
                own);
    }

    /// In a network of its own, where it is in one.
    private OptionalInt ownPort(App app) {
        if (uses(app, SOCKET)) return OptionalInt.empty();
        return app.launching()
                .container()
                .map(container -> OptionalInt.of(container.port()))
                .orElse(apart ? OptionalInt.of(PortRelay.PORT) : OptionalInt.empty());
    }

    private static String filled(String word, Site site) {
        String where = switch (site.endpoint()) {
            case Endpoint.Unix unix -> word.replace(SOCKET, unix.path());
            case Endpoint.Tcp tcp -> word.replace(PORT, Integer.toString(tcp.port()));
        };
        return where.replace(PREFIX, site.prefix());
    }

    @Override
    public Optional<String> obstacle(App app) {
        if (app.command().isEmpty() && !app.isContained())
            return Optional.of("the setting `command` is missing; set it to the program that starts the app");
        if (!uses(app, SOCKET) && !uses(app, PORT) && !app.isContained())
            return Optional.of("the setting `command` must contain {socket} or {port},"
                    + " so that Carrel can tell the app where to listen");
        if (uses(app, SOCKET) && uses(app, PORT))
            return Optional.of("the setting `command` contains both {socket} and {port}; use only one of them");
        if (ownPort(app).isPresent() && !installedPrograms.has("perl"))
            return Optional.of("Perl is not installed. Carrel needs Perl to block other users from the"
                    + " app's port; install perl, or make the app listen on {socket}");
        if (app.directory().isPresent()
                && !Files.isDirectory(Path.of(app.directory().get())))
            return Optional.of("directory not found: " + app.directory().get());
        if (app.isContained()) return Optional.empty();
        String program = app.command().getFirst();
        boolean there = program.contains("/") ? Files.isExecutable(Path.of(program)) : installedPrograms.has(program);
        return there ? Optional.empty() : Optional.of("the program " + program + " was not found or is not executable");
    }

    private static boolean uses(App app, String place) {
        return app.command().stream().anyMatch(word -> word.contains(place));
    }

    @Override
    public boolean isWorking(Served served) {
        return false;
    }

    @Override
    public List<StopStep> stopSteps(Served served) {
        return List.of(new StopStep.Send(Signal.TERM, Duration.ofSeconds(10)));
    }
}
