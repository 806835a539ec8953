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
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.FrontRules;
import org.carrel.domain.app.MachineApp;
import org.carrel.domain.app.Service;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.domain.kind.AppKinds;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.machine.Capacity;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.portal.Branding;
import org.carrel.domain.quota.GroupRules;
import org.carrel.domain.user.AccountRule;
import org.carrel.domain.user.UserId;
import org.carrel.feature.alerts.NotifySettings;
import org.carrel.feature.compat.FaceSettings;
import org.carrel.feature.homes.model.ReplicaLimits;
import org.carrel.feature.pools.model.EngineGuarantees;
import org.carrel.feature.pools.model.PoolRules;
import org.carrel.feature.pools.model.Rental;
import org.carrel.feature.pools.service.PoolSettings;
import org.carrel.feature.publishing.model.PublishingRules;
import org.carrel.feature.usage.LedgerSettings;

/// The settings of one node of `carrel demo`: on loopback, three accounts with one password, and apps; accounts and
/// apps are the same on all its nodes. The Shiny apps are copied into the demo's own `apps/`, where sessions' users
/// can read them whatever the rights of the checkout, and where a directory dropped beside them becomes an app.
/// @param accounts all with `password`
public record DemoSettings(Settings settings, List<Account> accounts, String password) {
    /// whose directory holds what the nodes have in common
    private static final String FIRST = "n1";

    private static final String RSERVE = "rserve";
    private static final String POOL = "rstudio";

    static final int PASSWORD_LEAST = 1;
    private static final int PASSWORD_MOST = 200;
    /// 128 short words: seven bits each
    private static final List<String> WORDS = List.of("""
            acorn amber anchor apple arrow aspen autumn badger bamboo barley basil beacon birch bison blossom bramble
            breeze bridge bronze brook cactus candle canoe canyon cedar cherry cinder citrus clover cobalt comet copper
            coral cotton crane cricket crocus dahlia daisy dapple dolphin drizzle eagle ember falcon fennel fern fiddle
            finch flint forest fossil garnet ginger glacier granite grove harbor hazel heather heron hickory honey indigo
            iris island ivory jasmine juniper kelp kestrel lagoon lantern larch laurel lemon lichen lilac linden lotus
            magnet mango maple marble meadow mellow mint mosaic moss nectar nutmeg oasis olive onyx orchid otter
            paper pebble pepper pigeon pine plum poplar prairie quartz quill rabbit raven reed ripple river robin
            saffron sage sparrow spruce summit teal thistle timber tulip velvet violet walnut willow winter zephyr ziggurat
            """.strip().split("\\s+"));

    /// words of a made-up password: 28 random bits, enough behind the throttle of a demo on loopback
    private static final int PASSWORD_WORDS = 4;

    public DemoSettings {
        accounts = List.copyOf(accounts);
    }

    /// The same with an Rserve on each node. All nodes are on one machine, so the first alone opens the port.
    /// @param port 1 to 65535
    public DemoSettings withRserve(DemoNode node, int port) {
        Optional<FrontRules> front = node.isFirst() ? Optional.of(FrontRules.at(port)) : Optional.empty();
        List<App> apps = new ArrayList<>(settings.apps());
        apps.add(app(
                        RSERVE,
                        "rserve",
                        "Rserve",
                        "Run R code from your own programs. Connections are"
                                + " balanced across the Rserve processes on all servers.",
                        List.of(),
                        500L << 20)
                .as(new Service(List.of(), false, List.of(), false, 1, front)));
        return new DemoSettings(settings.withApps(apps), accounts, password);
    }

    /// the app that `withRserve` put there
    public Optional<App> rserve() {
        return settings.apps().stream()
                .filter(app -> app.id().value().equals(RSERVE))
                .findFirst();
    }

    /// @param groups `admin` makes an administrator
    public record Account(UserId user, Set<String> groups) {}

    /// @param port     of this node's pages; 0: any free one
    /// @param password empty: four random words
    /// @param places   of this user; the demo's lie below them
    /// @param jupyter  notebooks can run here
    /// @throws IllegalArgumentException when the given password can't be one
    public static DemoSettings of(
            DemoNode node,
            int port,
            Optional<String> password,
            DefaultPaths defaultPaths,
            MachineSize machine,
            boolean jupyter) {
        String secret = password.orElseGet(DemoSettings::newPassword);
        if (secret.length() < PASSWORD_LEAST || secret.length() > PASSWORD_MOST)
            throw new IllegalArgumentException(
                    "the password must have " + PASSWORD_LEAST + " to " + PASSWORD_MOST + " characters");
        DefaultPaths own = defaultPaths.demo(node.name());
        DefaultPaths common = defaultPaths.demo(FIRST);
        List<App> apps = new ArrayList<>();
        if (jupyter) apps.add(notebook());
        apps.add(hello());
        Settings settings = new Settings(
                List.of(new Listen("127.0.0.1", port)),
                List.of(),
                Optional.empty(),
                Optional.of("localhost"),
                usersFile(defaultPaths),
                List.of(),
                new Settings.Node(
                        new NodeName(node.name()),
                        new Capacity(
                                // together no more than there is; but one core is the least that anything runs on
                                new Resources(
                                        Math.max(1000, machine.cores() * 1000 / node.of()),
                                        machine.memoryBytes() / 10 * 9 / node.of()),
                                100,
                                Math.max(1, machine.cores() / node.of()))),
                node.cluster(common.settings().resolve("key"), port - node.number() + 1),
                FaceSettings.NONE,
                node.isFirst() ? List.of(pool()) : List.of(),
                Limits.DEFAULT,
                Duration.ofSeconds(5),
                Settings.UPGRADE_DRAIN,
                LogFormat.PLAIN,
                false,
                Optional.empty(),
                List.of(),
                common.state().resolve("apps"),
                own.state(),
                own.run(),
                Optional.empty(),
                AccountRule.NONE,
                Optional.empty(),
                Optional.of(ReplicaLimits.USUAL),
                apps,
                List.of(machine()),
                GroupRules.NONE,
                LedgerSettings.DEFAULT,
                NotifySettings.NONE,
                Optional.empty(),
                Optional.empty(),
                PublishingRules.USUAL.alsoFor(new UserId("ben")),
                SessionLogSettings.USUAL,
                Branding.USUAL,
                List.of());
        return new DemoSettings(
                settings,
                List.of(
                        new Account(new UserId("ada"), Set.of("users")),
                        new Account(new UserId("ben"), Set.of("users")),
                        new Account(new UserId("admin"), Set.of("users", "admin"))),
                secret);
    }

    private static MachineApp machine() {
        return new MachineApp(
                new AppId("machine"),
                POOL,
                "A machine of your own",
                "A cloud machine that is started for you and shut down when idle. The demo only simulates it.",
                Audience.EVERYBODY);
    }

    /// For the app above, the older pool service's commands, and the page of pools.
    private static PoolSettings pool() {
        PoolRules rules = new PoolRules(
                POOL,
                4,
                1,
                0,
                PoolRules.Binding.BY_CLAIM,
                List.of(),
                PoolRules.Pace.DEFAULT,
                PoolRules.Cost.NONE,
                IdlePolicy.DEFAULT,
                EngineGuarantees.EC2.behind(EngineGuarantees.LEAST_LAG));
        Rental rental = new Rental(
                rules.name(),
                "RStudio",
                "",
                "demo",
                "demo",
                "",
                List.of(),
                "",
                "",
                "",
                "",
                Map.of(),
                false,
                0,
                Optional.empty(),
                false,
                Optional.empty());
        return new PoolSettings(rules, rental, true);
    }

    /// @param places of this user
    public static Path usersFile(DefaultPaths defaultPaths) {
        return defaultPaths.demo(FIRST).settings().resolve("users");
    }

    /// Where `LiveAppCatalog` reads: no file of the user's, only the demo's apps directory.
    public Configuration configuration(AppKinds kinds, MachineSize machine) {
        Path state = settings.stateDirectory();
        return Configuration.fixed(settings, state.resolve("carrel.yaml"), kinds, machine);
    }

    /// Puts the apps that come with Carrel where the demo runs them. Apps that the user dropped there stay.
    /// @param shipped `demo/apps` of the checkout
    public void copyApps(Path shipped) throws IOException {
        Path target = settings.appsDirectory();
        Files.createDirectories(target);
        readable(target);
        if (!Files.isDirectory(shipped)) return;
        try (Stream<Path> all = Files.walk(shipped, 3)) {
            for (Path from : (Iterable<Path>) all::iterator) {
                Path to = target.resolve(shipped.relativize(from).toString());
                if (Files.isDirectory(from)) Files.createDirectories(to);
                else if (!Files.exists(to) || Files.mismatch(from, to) >= 0)
                    Files.copy(from, to, StandardCopyOption.REPLACE_EXISTING);
                readable(to);
            }
        }
    }

    private static void readable(Path path) throws IOException {
        Files.setPosixFilePermissions(
                path, PosixFilePermissions.fromString(Files.isDirectory(path) ? "rwxr-xr-x" : "rw-r--r--"));
    }

    private static App notebook() {
        return app(
                "notebook",
                "jupyter",
                "Notebook",
                "Jupyter with the R kernel: text, code and plots on one page.",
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
                App.DEFAULT_START_TIMEOUT);
    }

    /// four random words
    public static String newPassword() {
        return words(new SecureRandom());
    }

    static String words(SecureRandom random) {
        List<String> chosen = new ArrayList<>();
        for (int i = 0; i < PASSWORD_WORDS; i++) chosen.add(WORDS.get(random.nextInt(WORDS.size())));
        return String.join("-", chosen);
    }
}
