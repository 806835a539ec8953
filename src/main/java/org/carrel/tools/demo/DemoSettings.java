package org.carrel.tools.demo;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.carrel.config.AppReader;
import org.carrel.config.Configuration;
import org.carrel.config.DefaultPaths;
import org.carrel.config.MachineSize;
import org.carrel.config.SessionLogSettings;
import org.carrel.config.Settings;
import org.carrel.config.Settings.Limits;
import org.carrel.config.Settings.Listen;
import org.carrel.config.Settings.LogFormat;
import org.carrel.config.SettingsSchema;
import org.carrel.config.SettingsSection;
import org.carrel.domain.Defaults;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.FrontRules;
import org.carrel.domain.app.Launching;
import org.carrel.domain.app.Service;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.machine.Capacity;
import org.carrel.domain.machine.Guarantees;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.portal.Branding;
import org.carrel.domain.quota.GroupRules;
import org.carrel.domain.user.SystemAccountMapping;
import org.carrel.domain.user.UserId;

/// The settings of one node of `carrel demo`. The node listens on loopback. All nodes have the same apps and the same
/// three accounts, which share one password.
///
/// The Shiny apps are copied to the demo's own `apps/` directory, so that sessions can read them regardless of the
/// checkout's permissions. A directory that the user adds to `apps/` also becomes an app.
public record DemoSettings(Settings settings, String password) {
    /// The node whose directory holds the files that all nodes share.
    private static final String FIRST_NODE = "n1";

    private static final String RSERVE = "rserve";

    static final int MIN_PASSWORD_LENGTH = 1;
    private static final int MAX_PASSWORD_LENGTH = 200;
    /// The 128 words for generated passwords. Each word contributes seven bits of entropy.
    private static final List<String> WORD_LIST = List.of("""
            acorn amber anchor apple arrow aspen autumn badger bamboo barley basil beacon birch bison blossom bramble
            breeze bridge bronze brook cactus candle canoe canyon cedar cherry cinder citrus clover cobalt comet copper
            coral cotton crane cricket crocus dahlia daisy dapple dolphin drizzle eagle ember falcon fennel fern fiddle
            finch flint forest fossil garnet ginger glacier granite grove harbor hazel heather heron hickory honey indigo
            iris island ivory jasmine juniper kelp kestrel lagoon lantern larch laurel lemon lichen lilac linden lotus
            magnet mango maple marble meadow mellow mint mosaic moss nectar nutmeg oasis olive onyx orchid otter
            paper pebble pepper pigeon pine plum poplar prairie quartz quill rabbit raven reed ripple river robin
            saffron sage sparrow spruce summit teal thistle timber tulip velvet violet walnut willow winter zephyr ziggurat
            """.strip().split("\\s+"));

    /// The number of words in a generated password. The resulting 28 bits are enough, because the demo listens on
    /// loopback and throttles sign-in attempts.
    private static final int PASSWORD_WORD_COUNT = 4;

    public List<Account> accounts() {
        return List.of(
                new Account(new UserId("ada"), Set.of("users")),
                new Account(new UserId("ben"), Set.of("users")),
                new Account(new UserId("admin"), Set.of("users", "admin")));
    }

    /// Returns a copy of these settings that adds Rserve as a service on each node. All nodes share one machine, so
    /// only the first node opens the TCP front.
    /// @param port the port of the TCP front, from 1 to 65535
    public DemoSettings withRserve(DemoNode node, int port) {
        Optional<FrontRules> front = node.isFirst() ? Optional.of(FrontRules.at(port)) : Optional.empty();
        List<App> apps = new ArrayList<>(settings.catalog().apps());
        apps.add(app(
                        RSERVE,
                        "rserve",
                        "Rserve",
                        "Run R code from your own programs. Connections are"
                                + " balanced across the Rserve processes on all servers.",
                        List.of(),
                        500L << 20)
                .asService(new Service(List.of(), false, List.of(), false, 1, front)));
        return new DemoSettings(settings.withApps(apps), password);
    }

    /// Returns a copy of these settings in which each section of `schema` has added its values for the demo.
    public DemoSettings withFeatures(SettingsSchema schema, DemoNode node) {
        Settings all = settings;
        for (SettingsSection<?> section : schema.sections()) all = section.addToDemo(all, node.isFirst());
        return new DemoSettings(all, password);
    }

    /// Returns the app that `withRserve` added, if any.
    public Optional<App> rserve() {
        return settings.catalog().apps().stream()
                .filter(app -> app.id().value().equals(RSERVE))
                .findFirst();
    }

    /// @param groups the user's groups; members of `admin` are administrators
    public record Account(UserId user, Set<String> groups) {}

    /// @param port this node's HTTP port, or 0 for any free port
    /// @param password the accounts' password, or empty to generate four random words
    /// @param defaultPaths the current user's default paths, under which the demo stores its files
    /// @param hasEditors whether to add the editors; the demo later leaves out those that are not installed
    /// @throws IllegalArgumentException if the password is too short or too long
    public static DemoSettings of(
            DemoNode node,
            int port,
            Optional<String> password,
            DefaultPaths defaultPaths,
            MachineSize machine,
            boolean hasEditors) {
        String secret = password.orElseGet(DemoSettings::newPassword);
        if (secret.length() < MIN_PASSWORD_LENGTH || secret.length() > MAX_PASSWORD_LENGTH)
            throw new IllegalArgumentException(
                    "the password must have " + MIN_PASSWORD_LENGTH + " to " + MAX_PASSWORD_LENGTH + " characters");
        DefaultPaths own = defaultPaths.demo(node.name());
        DefaultPaths common = defaultPaths.demo(FIRST_NODE);
        List<App> apps = new ArrayList<>();
        if (hasEditors) apps.addAll(List.of(rstudio(), notebook(), vscode()));
        apps.add(hello());
        Settings settings = new Settings(
                new Settings.Http(
                        List.of(new Listen("127.0.0.1", port)),
                        List.of(),
                        Optional.empty(),
                        Optional.of("localhost"),
                        Optional.empty(),
                        false,
                        Optional.empty(),
                        List.of(),
                        Limits.DEFAULT),
                new Settings.SignIn(usersFile(defaultPaths), List.of()),
                new Settings.Node(
                        new NodeName(node.name()),
                        new Capacity(
                                        // Divide the machine's resources among the nodes, but give each node at least
                                        // one core.
                                        new Resources(
                                                Math.max(1000, machine.cores() * 1000 / node.nodeCount()),
                                                machine.defaultCapacityBytes(true) / node.nodeCount()),
                                        100,
                                        Math.max(1, machine.cores() / node.nodeCount()))
                                .withOvercommit(true)),
                node.cluster(common.settings().resolve("key"), port - node.number() + 1),
                new Settings.Storage(common.state().resolve("apps"), own.state(), own.run(), Optional.empty()),
                new Settings.Sessions(
                        SystemAccountMapping.NONE,
                        Optional.empty(),
                        SessionLogSettings.DEFAULT,
                        true,
                        true,
                        true,
                        true,
                        Optional.empty(),
                        true,
                        Settings.ProxySharing.ANONYMOUS),
                new Settings.Operations(
                        Duration.ofSeconds(5), Settings.DEFAULT_UPGRADE_DRAIN, LogFormat.PLAIN, Optional.empty()),
                new Settings.Catalog(apps, List.of(), GroupRules.NONE, Branding.DEFAULT),
                Defaults.LATEST,
                Map.of());
        return new DemoSettings(settings, secret);
    }

    /// @param defaultPaths the current user's default paths
    public static Path usersFile(DefaultPaths defaultPaths) {
        return defaultPaths.demo(FIRST_NODE).settings().resolve("users");
    }

    /// Returns the configuration for `LiveAppCatalog`. With this configuration, the catalog reads only the demo's
    /// apps directory and none of the user's files.
    public Configuration configuration(SettingsSchema schema, MachineSize machine) {
        Path state = settings.stateDirectory();
        return Configuration.fixed(settings, state.resolve("carrel.yaml"), schema, machine);
    }

    /// Copies the apps that ship with Carrel to the demo's apps directory. Apps that the user added are kept.
    /// @param shipped the `demo/apps` directory of the checkout
    public void copyApps(Path shipped) throws IOException {
        Path target = settings.storage().appsDirectory();
        Files.createDirectories(target);
        makeReadable(target);
        if (!Files.isDirectory(shipped)) return;
        try (Stream<Path> all = Files.walk(shipped, 3)) {
            for (Path from : (Iterable<Path>) all::iterator) {
                Path to = target.resolve(shipped.relativize(from).toString());
                if (Files.isDirectory(from)) Files.createDirectories(to);
                else if (!Files.exists(to) || Files.mismatch(from, to) >= 0)
                    Files.copy(from, to, StandardCopyOption.REPLACE_EXISTING);
                makeReadable(to);
            }
        }
    }

    private static void makeReadable(Path path) throws IOException {
        Files.setPosixFilePermissions(
                path, PosixFilePermissions.fromString(Files.isDirectory(path) ? "rwxr-xr-x" : "rw-r--r--"));
    }

    private static App notebook() {
        return app("notebook", "jupyter", "Notebook", "Jupyter with Python and a terminal.", List.of(), 1L << 30);
    }

    /// Returns a copy of these settings in which the notebook fits the machine's Jupyter.
    /// @param command the command of the JupyterLab to use, or an empty list to let Carrel search
    DemoSettings withJupyter(List<String> command, boolean hasR) {
        String description = "Jupyter with R, Python and a terminal: text, code and plots on one page.";
        App notebook = hasR
                ? app("notebook", "jupyter", "R workbench", description, command, 1L << 30)
                : notebook().withCommand(command);
        List<App> apps = settings.catalog().apps().stream()
                .map(app -> app.id().equals(notebook.id()) ? notebook : app)
                .toList();
        return new DemoSettings(settings.withApps(apps), password);
    }

    private static App rstudio() {
        return app(
                "rstudio",
                "rstudio",
                "RStudio",
                "The R editor. Your objects are back in your next session.",
                List.of(),
                1L << 30);
    }

    private static App vscode() {
        return app(
                "vscode",
                "vscode",
                "VS Code",
                "A code editor with a terminal, Git and extensions.",
                List.of(),
                1L << 30);
    }

    private static App hello() {
        return app(
                "hello",
                "web",
                "Hello",
                "A built-in test app that works without R. Shows your user"
                        + " name, the server, an echo test and a live counter.",
                List.of("{carrel}", "hello", "--socket", "{socket}"),
                200L << 20);
    }

    private static App app(
            String id, String kind, String title, String description, List<String> command, long memoryBytes) {
        return new App(
                        new AppId(id),
                        new KindId(kind),
                        title,
                        description,
                        Optional.empty(),
                        command,
                        java.util.Map.of(),
                        new Resources(AppReader.DEFAULT_DEMAND.cpuMillis(), memoryBytes),
                        Audience.EVERYBODY,
                        IdlePolicy.DEFAULT,
                        App.DEFAULT_START_TIMEOUT)
                .withLaunching(Launching.ORDINARY.with(Guarantees.NONE));
    }

    public static String newPassword() {
        return generatePassword(new SecureRandom());
    }

    static String generatePassword(SecureRandom random) {
        List<String> chosen = new ArrayList<>();
        for (int i = 0; i < PASSWORD_WORD_COUNT; i++) chosen.add(WORD_LIST.get(random.nextInt(WORD_LIST.size())));
        return String.join("-", chosen);
    }
}
