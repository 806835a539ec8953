package org.carrel.config;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.carrel.base.yaml.InvalidValueException;
import org.carrel.base.yaml.Quantities;
import org.carrel.base.yaml.SectionReader;
import org.carrel.base.yaml.SettingsTree;
import org.carrel.base.yaml.ValueParsers;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Attachment;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.Choices;
import org.carrel.domain.app.Container;
import org.carrel.domain.app.Container.Volume;
import org.carrel.domain.app.Embedding;
import org.carrel.domain.app.EngineOptions;
import org.carrel.domain.app.FrontRules;
import org.carrel.domain.app.Hosting;
import org.carrel.domain.app.Launching;
import org.carrel.domain.app.MachineApp;
import org.carrel.domain.app.Quota;
import org.carrel.domain.app.Service;
import org.carrel.domain.app.SharingRules;
import org.carrel.domain.app.Source;
import org.carrel.domain.app.StartMode;
import org.carrel.domain.app.Visitors;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.domain.kind.AppKinds;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.kind.KindTrait;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.user.UserId;

/// Reads the settings of one app, either from the `apps:` section or from the `carrel.yaml` file in the app's
/// directory.
public final class AppReader {
    public static final Resources DEFAULT_DEMAND = new Resources(50, 1L << 30);
    /// All settings keys of an app. The list is used to map environment variable names to settings.
    static final List<String> KEYS = List.of(
            "kind",
            "path",
            "command",
            "framework",
            "entrypoint",
            "source",
            "revision",
            "branch",
            "follow",
            "folder",
            "prepare",
            "title",
            "description",
            "category",
            "memory",
            "memory-limit",
            "cpu",
            "cpu-limit",
            "gpus",
            "choices",
            "idle",
            "idle-warning",
            "terminal-idle",
            "sleep",
            "max-life",
            "sessions",
            "per-user",
            "weekly",
            "start-timeout",
            "resume-window",
            "start",
            "warm",
            "seats",
            "users",
            "groups",
            "share",
            "admins-enter",
            "managers",
            "visitors",
            "embed",
            "needs",
            "service",
            "anonymous",
            "host",
            "trusted",
            "install",
            "per-node",
            "port",
            "allow",
            "connections",
            "per-client",
            "stall",
            "idle-when-full",
            "grace",
            "tls-port",
            "client-ca",
            "waiting",
            "wait",
            "rserver",
            "secure-cookie-key",
            "accounts",
            "files",
            "storage",
            "working-copy",
            "whole-query",
            "image",
            "container",
            "engine",
            "env",
            "pool");

    /// The only settings keys that an app with the `pool` setting may have. Such an app gives each user a whole
    /// machine, which the pool's own settings define.
    private static final Set<String> MACHINE_APP_KEYS =
            Set.of("pool", "title", "description", "category", "users", "groups");

    private static final List<String> FRONT_KEYS = List.of(
            "allow",
            "connections",
            "per-client",
            "waiting",
            "wait",
            "stall",
            "idle-when-full",
            "grace",
            "tls-port",
            "client-ca");
    private static final String PERSONAL_VOLUME_ERROR =
            "cannot be used when a volume contains {user}, because the volume would"
                    + " be mounted before Carrel knows who the user is";
    private static final Pattern VARIABLE = Pattern.compile("[A-Za-z_][A-Za-z0-9_]{0,127}");
    private static final Pattern SECRET = Pattern.compile("(?i).*(SECRET|PASSWORD|PASSWD|TOKEN|API_?KEY).*");
    private static final Pattern GROUP = Pattern.compile("[A-Za-z0-9_.@-]{1,64}");

    private final AppKinds kinds;
    private final List<EngineSchema> engines;
    private final HostClaims hosts;
    private final ContainerReader containers;
    private final boolean hasSessionTokens;

    /// @param hosts the host names in use, shared by all readers of one configuration
    public AppReader(
            SettingsSchema schema, HostClaims hosts, ContainerReader containers, List<ProviderSettings> providers) {
        this.kinds = schema.kinds();
        this.engines = schema.engines();
        this.hosts = hosts;
        this.containers = containers;
        this.hasSessionTokens = providers.stream().anyMatch(ProviderSettings::givesSessionTokens);
    }

    /// Reads and validates an app.
    /// @param base the directory against which relative paths are resolved
    /// @param inferred the values inferred from the app's directory
    /// @return the app, or empty if a reported error prevents creating it
    Optional<App> read(AppId id, SectionReader section, Path base, InferredSettings inferred) {
        boolean isContainerApp = section.has("image") || section.has("container");
        Optional<KindId> kind = section.value("kind", ValueParsers.oneOf(kinds.names()))
                .map(KindId::new)
                .or(inferred::kind)
                .or(() -> isContainerApp && !section.has("kind")
                        ? kinds.kindWith(KindTrait.RUNS_ANY_IMAGE)
                        : Optional.empty());
        EngineReader engine = new EngineReader(section, engines, containers.isTrusted());
        Optional<String> path = engine.isLocal()
                ? section.file("path", base).map(Path::toString).or(inferred::path)
                : engine.path().or(() -> inferred.path().filter(_ -> !isContainerApp));
        List<String> command = section.arguments("command");
        String title =
                section.value("title", AppReader::title).or(inferred::title).orElseGet(() -> titleOf(id));
        String description = description(section);
        Optional<String> category = category(section);
        ResourceReader resources = ResourceReader.readApp(section, DEFAULT_DEMAND);
        Resources demand = resources.appDemand(DEFAULT_DEMAND);
        IdlePolicy idle =
                idle(section, section.has("visitors") ? IdlePolicy.WITH_VISITORS.after() : IdlePolicy.DEFAULT.after());
        Quota quota = QuotaReader.read(section);
        Duration startTimeout = section.duration(
                "start-timeout", Duration.ofSeconds(1), Duration.ofHours(1), App.DEFAULT_START_TIMEOUT);
        Optional<Duration> resumeWindow = section.value(
                        "resume-window", betweenOrNever(App.MIN_RESUME_WINDOW, App.MAX_RESUME_WINDOW))
                .orElse(App.DEFAULT_RESUME_WINDOW);
        Audience audience = audience(section, visitors(section, kind))
                .with(sharing(section))
                .embeddedIn(sites(section, kind))
                .managedBy(
                        new HashSet<>(section.list("managers", AppReader::group).orElse(List.of())));
        boolean isDetected = command.isEmpty()
                && !isContainerApp
                && kind.stream().allMatch(it -> kinds.has(it, KindTrait.DETECTS_FRAMEWORKS));
        Map<String, String> environment =
                FrameworkReader.read(section, isDetected).addedTo(environment(section));
        App.Where where = new App.Where(
                LabelsReader.read(section, "needs"),
                section.has("files") ? Optional.of(section.flag("files")) : Optional.empty());
        Optional<Service> service = service(id, section, base);
        Optional<Source> source = SourceReader.read(section, base);
        Launching launching = new LaunchingReader(section, kinds, kind, service.isPresent())
                .read(
                        Launching.ORDINARY.withStartMode(start(section, kind, service.isPresent())),
                        command,
                        environment);
        Optional<Attachment> attachment = AttachmentReader.read(section, kinds, kind, service.isPresent());
        Optional<EngineOptions> engineOptions = engine.options();
        ContainerReader images = engine.acceptsImageFiles() ? containers.withImageFiles() : containers;
        Optional<Container> container = images.read(
                section,
                kind.filter(it -> kinds.has(it, KindTrait.SKIPS_HEALTH_CHECK)).isPresent());
        if (isContainerApp)
            section.forbid(
                    List.of("rserver", "install"),
                    "cannot be used for a container app; the image must include everything that the app needs");
        if (isContainerApp && section.has("prepare"))
            section.error(
                    "prepare",
                    "cannot be used for a container app, because the command would run outside"
                            + " the container; build an image that includes what the app needs");
        if (isContainerApp && launching.start() == StartMode.FORK)
            section.error(
                    "start", "cannot be \"fork\" for a container app; set it to \"ordinary\", or remove the image");
        Choices choices = new ChoicesReader(demand, isContainerApp ? Optional.of(images) : Optional.empty(), engine)
                .read(section);
        boolean hasOwnProcess = launching.start() == StartMode.ORDINARY && launching.seats() == 1;
        if (section.has("choices") && (service.isPresent() || attachment.isPresent()))
            section.error(
                    "choices",
                    "cannot be used for a service or for an app with the `rserver` setting. It applies only when"
                            + " Carrel starts a separate process for each user");
        if (!hasOwnProcess)
            section.forbid(
                    List.of("choices", "gpus"),
                    "cannot be used with forked or shared sessions; check the app's `start` and `seats` settings");
        boolean personal =
                container.stream().flatMap(box -> box.volumes().stream()).anyMatch(Volume::isPersonal);
        if (personal && launching.warm().isPresent()) section.error("warm", PERSONAL_VOLUME_ERROR);
        if (personal && launching.seats() > 1) section.error("seats", PERSONAL_VOLUME_ERROR);
        boolean hasUsersFiles = personal
                || where.files().orElse(false)
                || kind.filter(it -> kinds.has(it, KindTrait.KEEPS_FILES)).isPresent();
        Hosting hosting = engine.isLocal()
                ? HostingReader.read(
                        section,
                        path.map(Path::of),
                        HostingReader.conflict(launching, service.isPresent(), hasUsersFiles),
                        hasSessionTokens)
                : HostingReader.readExplicit(section);
        section.rejectUnknownKeys();
        if (kind.isEmpty() && !section.has("kind"))
            section.error("kind", "is missing; set it to one of " + String.join(", ", kinds.names()));
        if (!engine.isLocal())
            kind.filter(it -> !kinds.has(it, KindTrait.FITS_IN_CONTAINERS))
                    .ifPresent(it -> section.error("engine", "cannot be used for apps of kind " + it));
        if (engine.isLocal()
                && !isContainerApp
                && path.isPresent()
                && section.has("path")
                && !Files.isDirectory(Path.of(path.get())))
            section.warning("path", "is not a directory: " + path.get());
        Launching limited = resources
                .memoryLimit()
                .map(launching::withMemoryLimit)
                .orElse(launching)
                .with(hosting)
                .with(resources.guarantees())
                .withCpuLimit(resources.cpuLimit().orElse(0));
        Launching placed = engineOptions.map(limited::with).orElse(limited);
        Optional<App> app = kind.map(known -> new App(
                id,
                known,
                title,
                description,
                path.filter(_ -> container.flatMap(Container::path).isEmpty()),
                command,
                environment,
                demand,
                audience,
                service.isPresent() ? IdlePolicy.NEVER : idle,
                startTimeout,
                resumeWindow,
                where,
                service,
                attachment,
                container.map(placed::withContainer).orElse(placed),
                quota,
                source,
                category,
                choices));
        app.ifPresent(engine::validate);
        return app;
    }

    /// Reads an app that has the setting `pool: NAME`.
    static Optional<MachineApp> readMachineApp(AppId id, SectionReader section) {
        List<String> unsupportedKeys = KEYS.stream()
                .filter(key -> section.has(key) && !MACHINE_APP_KEYS.contains(key))
                .toList();
        for (String key : unsupportedKeys)
            section.error(
                    key,
                    "cannot be used with the `pool` setting, because each user"
                            + " of this app gets a whole machine from the pool");
        Optional<String> pool = section.string("pool");
        MachineApp app = new MachineApp(
                id,
                pool.orElse("?"),
                section.value("title", AppReader::title).orElseGet(() -> titleOf(id)),
                description(section),
                audience(section, Optional.empty()),
                category(section));
        if (unsupportedKeys.isEmpty()) section.rejectUnknownKeys();
        return pool.map(_ -> app);
    }

    private static String description(SectionReader section) {
        return section.value("description", AppReader::description).orElse("");
    }

    private static Optional<String> category(SectionReader section) {
        return section.value("category", text -> {
            if (!App.isCategory(text.strip()))
                throw new IllegalArgumentException(
                        "must have 1 to " + App.MAX_CATEGORY_LENGTH + " characters, not " + text.length());
            return text.strip();
        });
    }

    /// Reads the `users` and `groups` settings, which say who may use the app. If both are omitted, all signed-in
    /// users may use it. If they are present but list no one, only administrators may. Removing the last name
    /// therefore does not open the app to everybody.
    static Audience audience(SectionReader section, Optional<Visitors> visitors) {
        Set<UserId> users = new HashSet<>(section.list("users", AppReader::user).orElse(List.of()));
        Set<String> groups =
                new HashSet<>(section.list("groups", AppReader::group).orElse(List.of()));
        if (!users.isEmpty() || !groups.isEmpty() || !section.has("users") && !section.has("groups"))
            return new Audience(users, groups, visitors);
        for (String key : List.of("users", "groups"))
            if (section.isPresentButEmpty(key))
                section.warning(
                        key,
                        "is empty, so only administrators can use the app;"
                                + " remove this setting to allow all signed-in users");
        return new Audience(Set.of(), Set.of(Audience.ADMINISTRATORS), visitors);
    }

    private static SharingRules sharing(SectionReader section) {
        for (String key : List.of("share", "admins-enter"))
            if (section.has(key) && section.flag("service"))
                section.error(key, "cannot be used for a service, because a service does not belong to a user");
        return new SharingRules(!section.has("share") || section.flag("share"), section.flag("admins-enter"));
    }

    /// Reads the `visitors` setting, which is a boolean or the maximum number of concurrent visitors.
    private Optional<Visitors> visitors(SectionReader section, Optional<KindId> kind) {
        Optional<Integer> maxVisitors = section.value("visitors", AppReader::visitorLimit);
        if (maxVisitors.orElse(0) == 0) return Optional.empty();
        if (section.flag("service") || section.has("per-node"))
            section.error(
                    "visitors",
                    "cannot be used for a service; set `anonymous: true` to allow access without signing in");
        kind.filter(it -> kinds.has(it, KindTrait.NEEDS_ACCOUNT))
                .ifPresent(it -> section.error(
                        "visitors", "cannot be used for apps of kind " + it + ", which require users to sign in"));
        kind.filter(it -> kinds.has(it, KindTrait.RUNS_PROGRAMS))
                .ifPresent(
                        it -> section.warning("visitors", "allows anyone to run code on this node without signing in"));
        if (section.has("users") || section.has("groups"))
            section.warning(
                    "visitors",
                    "allows anyone to use the app without signing in; the `users`"
                            + " and `groups` settings do not apply to anonymous visitors");
        return Optional.of(new Visitors(maxVisitors.get()));
    }

    private List<String> sites(SectionReader section, Optional<KindId> kind) {
        List<String> sites = section.list("embed", AppReader::site).orElse(List.of());
        if (sites.size() > Embedding.MAX_SITES)
            section.error("embed", "can have at most " + Embedding.MAX_SITES + " sites");
        if (!sites.isEmpty() && (section.flag("service") || section.has("per-node")))
            section.error(
                    "embed", "cannot be used for a service; a service controls embedding with its own HTTP headers");
        kind.filter(it -> !sites.isEmpty() && kinds.has(it, KindTrait.NEEDS_ACCOUNT))
                .ifPresent(it -> section.error(
                        "embed", "is not supported for apps of kind " + it + "; link to the app instead"));
        return sites.stream().limit(Embedding.MAX_SITES).toList();
    }

    /// Parses a `visitors` setting, and returns 0 for `false`.
    public static int visitorLimit(String word) {
        if (word.equals("true")) return Visitors.MAX_VISITORS;
        if (word.equals("false")) return 0;
        if (!word.matches("[1-9]\\d{0,4}") || Integer.parseInt(word) > Visitors.MAX_VISITORS)
            throw new InvalidValueException(
                    "must be `true`, `false` or the number of concurrent visitors to allow, up to "
                            + Visitors.MAX_VISITORS,
                    word);
        return Integer.parseInt(word);
    }

    private static String site(String text) {
        if (!Embedding.isSite(text))
            throw new InvalidValueException("must contain site URLs such as https://www.example.org", text);
        return text;
    }

    private StartMode start(SectionReader section, Optional<KindId> kind, boolean service) {
        StartMode start = section.value("start", AppReader::start).orElse(StartMode.ORDINARY);
        if (start == StartMode.ORDINARY) return start;
        if (kind.filter(known -> !kinds.has(known, KindTrait.FORKS)).isPresent())
            section.error(
                    "start", "can be `" + start.word() + "` only for apps of kind " + kinds.namesWith(KindTrait.FORKS));
        else if (service)
            section.error(
                    "start",
                    "cannot be used for a service, because a service runs permanently instead of"
                            + " starting for each user");
        else if (section.has("files") && section.flag("files"))
            section.error(
                    "start",
                    "cannot be `" + start.word()
                            + "` with `files: true`, because forked sessions cannot use a user's home directory");
        return start;
    }

    private static StartMode start(String word) {
        return Arrays.stream(StartMode.values())
                .filter(start -> start.word().equals(word))
                .findFirst()
                .orElseThrow(() -> new InvalidValueException("must be `ordinary`, `auto` or `fork`", word));
    }

    private Optional<Service> service(AppId id, SectionReader section, Path base) {
        int perNode = section.number("per-node", 0, Service.MAX_PER_NODE, 0);
        boolean service = section.flag("service") || perNode > 0;
        List<String> install = section.arguments("install");
        boolean anonymous = section.flag("anonymous");
        boolean trusted = section.flag("trusted");
        List<String> hostNames =
                section.list("host", text -> hosts.claim(id, text)).orElse(List.of());
        if (hostNames.size() > HostClaims.MAX_HOSTS)
            section.error("host", "can have at most " + HostClaims.MAX_HOSTS + " host names");
        if (anonymous && (section.has("users") || section.has("groups")))
            section.warning(
                    "anonymous",
                    "allows anyone to use the service, so the `users` and `groups` settings have no effect");
        if (trusted && section.has("host"))
            section.error(
                    "trusted",
                    "cannot be used with the `host` setting, because a service with"
                            + " its own host name is already isolated from the portal");
        if (service)
            section.forbid(
                    section.has("port")
                            ? List.of("idle-warning", "terminal-idle", "sleep")
                            : List.of("idle", "idle-warning", "terminal-idle", "sleep", "max-life"),
                    "cannot be used for a service, because services have no idle timeout or maximum lifetime");
        if (service)
            section.forbid(
                    QuotaReader.KEYS, "cannot be used for a service; set the number of replicas with `carrel launch`");
        if (!service)
            section.forbid(
                    List.of("install", "anonymous", "host", "trusted", "port"),
                    "can only be used for a service (`service: true`)");
        if (!section.has("port")) section.forbid(FRONT_KEYS, "can only be used when `port` is set");
        Optional<FrontRules> front = section.has("port") ? Optional.of(front(section, base)) : Optional.empty();
        return service
                ? Optional.of(new Service(install, anonymous, hostNames, trusted, perNode, front))
                : Optional.empty();
    }

    private static FrontRules front(SectionReader section, Path base) {
        FrontRules rules = new FrontRules(
                section.number("port", 1, 65_535, FrontRules.DEFAULT_PORT),
                section.list("allow", Settings::network).orElse(List.of()),
                section.number("connections", 1, FrontRules.MAX_CONNECTIONS, FrontRules.DEFAULT_CONNECTIONS),
                section.number("per-client", 1, FrontRules.MAX_CONNECTIONS, FrontRules.DEFAULT_PER_CLIENT),
                section.number("waiting", 0, FrontRules.MAX_CONNECTIONS, FrontRules.DEFAULT_WAITING),
                section.duration("wait", Duration.ofSeconds(1), Duration.ofHours(1), FrontRules.DEFAULT_QUEUE_TIMEOUT),
                section.durationOrNever("idle", FrontRules.DEFAULT_IDLE),
                section.durationOrNever("max-life", FrontRules.DEFAULT_MAX_LIFE),
                section.duration("stall", Duration.ofSeconds(1), Duration.ofHours(1), FrontRules.DEFAULT_STALL),
                section.value("grace", betweenOrNever(FrontRules.MIN_GRACE, FrontRules.MAX_GRACE))
                        .orElse(FrontRules.DEFAULT_GRACE),
                encrypted(section, base),
                section.durationOrNever("idle-when-full", Optional.empty()));
        if (rules.idleWhenFull().isPresent() && rules.waiting() == 0)
            section.error("idle-when-full", "makes room for queued clients, so `waiting` must be greater than 0");
        return rules;
    }

    private static Optional<FrontRules.Encrypted> encrypted(SectionReader section, Path base) {
        Optional<String> clients = section.file("client-ca", base).map(Path::toString);
        if (!section.has("tls-port")) {
            if (clients.isPresent()) section.error("client-ca", "can only be used when `tls-port` is set");
            return Optional.empty();
        }
        int port = section.number("tls-port", 1, 65_535, FrontRules.DEFAULT_PORT);
        if (port == section.number("port", 1, 65_535, FrontRules.DEFAULT_PORT))
            section.error("tls-port", "must be different from `port`");
        if (!section.has("users") && !section.has("groups"))
            section.warning(
                    "tls-port",
                    "refuses all connections until you set `users` or `groups` for the app, because anyone who"
                            + " connects can run any R code");
        if (clients.isPresent() && !Files.isRegularFile(Path.of(clients.get())))
            section.warning("client-ca", "is not a file: " + clients.get());
        return Optional.of(new FrontRules.Encrypted(port, clients));
    }

    /// The settings inferred from an app's directory.
    /// @param path the absolute path of the directory
    record InferredSettings(Optional<KindId> kind, Optional<String> path, Optional<String> title) {
        static final InferredSettings NONE = new InferredSettings(Optional.empty(), Optional.empty(), Optional.empty());
    }

    private static IdlePolicy idle(SectionReader section, Optional<Duration> defaultTimeout) {
        Optional<Duration> after = section.durationOrNever("idle", defaultTimeout);
        Duration idleTimeout = after.orElse(IdlePolicy.DEFAULT.warning());
        Duration defaultWarning = Collections.min(List.of(IdlePolicy.DEFAULT.warning(), idleTimeout.dividedBy(2)));
        Duration warning = section.duration("idle-warning", Duration.ZERO, Duration.ofDays(1), defaultWarning);
        if (section.has("idle-warning") && after.isPresent() && warning.compareTo(after.get()) >= 0)
            section.error(
                    "idle-warning",
                    "must be shorter than `idle` (" + Quantities.format(after.get()) + "), not \""
                            + Quantities.format(warning) + "\"");
        return new IdlePolicy(
                after,
                warning,
                section.durationOrNever("max-life", Optional.empty()),
                !section.has("idle"),
                section.durationOrNever("terminal-idle", IdlePolicy.DEFAULT_TERMINAL_IDLE),
                section.durationOrNever("sleep", IdlePolicy.DEFAULT_SLEEP_AFTER));
    }

    private static Function<String, Optional<Duration>> betweenOrNever(Duration min, Duration max) {
        return text -> text.equals("never")
                ? Optional.empty()
                : Optional.of(Quantities.durationBetween(text, min, max, ", or `never`"));
    }

    public static boolean isVariable(String name) {
        return VARIABLE.matcher(name).matches();
    }

    static Map<String, String> environment(SectionReader section) {
        Map<String, String> environment = section.stringMap("env");
        for (String name : environment.keySet()) {
            if (!isVariable(name))
                section.error(
                        "env",
                        "contains \"" + SettingsTree.forDisplay(name)
                                + "\", which is not a valid environment variable name");
            else if (SECRET.matcher(name).matches())
                section.warning(
                        "env",
                        "contains " + name + ", which looks like a secret; environment variables can be"
                                + " read in /proc, so they are not safe for secrets");
        }
        return environment;
    }

    static String title(String text) {
        if (text.isBlank() || text.length() > 80)
            throw new IllegalArgumentException("must have 1 to 80 characters, not " + text.length());
        return text.strip();
    }

    private static String description(String text) {
        if (text.length() > 400)
            throw new IllegalArgumentException("must have at most 400 characters, not " + text.length());
        return text.strip();
    }

    public static UserId user(String text) {
        Optional<UserId> user = UserId.ofTyped(text);
        if (user.isEmpty())
            throw new InvalidValueException(
                    "must contain user names of 1 to 64 characters (a-z, 0-9 and `_ . @ -`); each"
                            + " name must start with a letter, a digit or `_` and must not be a reserved name",
                    text);
        return user.get();
    }

    public static String group(String text) {
        if (!GROUP.matcher(text).matches())
            throw new InvalidValueException("must be a valid group name (" + GROUP + ")", text);
        return text;
    }

    static String titleOf(AppId id) {
        return titleOf(id.value());
    }

    /// Derives a title from a name. For example, `old-faithful` becomes "Old faithful".
    static String titleOf(String name) {
        String title = name.replace('-', ' ')
                .replace('_', ' ')
                .strip()
                .replaceAll("\\brstudio\\b", "RStudio")
                .replaceAll("\\bjupyterlab\\b", "JupyterLab")
                .replaceAll("\\bvscode\\b", "VS Code");
        return title.substring(0, 1).toUpperCase(java.util.Locale.ROOT) + title.substring(1);
    }
}
