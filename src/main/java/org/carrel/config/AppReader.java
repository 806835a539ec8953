package org.carrel.config;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.carrel.base.yaml.InvalidValueException;
import org.carrel.base.yaml.Quantities;
import org.carrel.base.yaml.SectionReader;
import org.carrel.base.yaml.Setting;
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

    /// The only settings keys that an app with the `pool` setting may have. Such an app gives each user a whole
    /// machine, which the pool's own settings define.
    private static final Set<Setting<?>> MACHINE_APP_KEYS =
            Set.of(AppKeys.POOL, AppKeys.TITLE, AppKeys.DESCRIPTION, AppKeys.CATEGORY, AppKeys.USERS, AppKeys.GROUPS);

    private static final List<Setting<?>> FRONT_KEYS = List.of(
            AppKeys.ALLOW,
            AppKeys.CONNECTIONS,
            AppKeys.PER_CLIENT,
            AppKeys.WAITING,
            AppKeys.WAIT,
            AppKeys.STALL,
            AppKeys.IDLE_WHEN_FULL,
            AppKeys.GRACE,
            AppKeys.TLS_PORT,
            AppKeys.CLIENT_CA);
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
        boolean isContainerApp = section.has(AppKeys.IMAGE) || section.has(ContainerReader.CONTAINER);
        Optional<KindId> kind = section.value(AppKeys.KIND, ValueParsers.oneOf(kinds.names()))
                .map(KindId::new)
                .or(inferred::kind)
                .or(() -> isContainerApp && !section.has(AppKeys.KIND)
                        ? kinds.kindWith(KindTrait.RUNS_ANY_IMAGE)
                        : Optional.empty());
        EngineReader engine = new EngineReader(section, engines, containers.isTrusted());
        Optional<String> path = engine.isLocal()
                ? section.file(AppKeys.PATH, base).map(Path::toString).or(inferred::path)
                : engine.path().or(() -> inferred.path().filter(_ -> !isContainerApp));
        List<String> command = section.get(AppKeys.COMMAND);
        String title = section.find(AppKeys.TITLE).or(inferred::title).orElseGet(() -> titleOf(id));
        String description = description(section);
        Optional<String> category = section.find(AppKeys.CATEGORY);
        ResourceReader resources = ResourceReader.readApp(section, DEFAULT_DEMAND);
        Resources demand = resources.appDemand(DEFAULT_DEMAND);
        IdlePolicy idle = idle(
                section,
                section.has(AppKeys.VISITORS) ? IdlePolicy.WITH_VISITORS.after() : AppKeys.IDLE.defaultValue());
        Quota quota = QuotaReader.read(section);
        Duration startTimeout = section.get(AppKeys.START_TIMEOUT);
        Optional<Duration> resumeWindow = section.get(AppKeys.RESUME_WINDOW);
        Audience audience = audience(section, visitors(section, kind))
                .with(sharing(section))
                .embeddedIn(sites(section, kind))
                .managedBy(new HashSet<>(section.get(AppKeys.MANAGERS)));
        boolean isDetected = command.isEmpty()
                && !isContainerApp
                && kind.stream().allMatch(it -> kinds.has(it, KindTrait.DETECTS_FRAMEWORKS));
        Map<String, String> environment =
                FrameworkReader.read(section, isDetected).addedTo(environment(section));
        App.Where where = new App.Where(LabelsReader.read(section, AppKeys.NEEDS), section.find(AppKeys.FILES));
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
                    List.of(AppKeys.RSERVER, AppKeys.INSTALL),
                    "cannot be used for a container app; the image must include everything that the app needs");
        if (isContainerApp && section.has(AppKeys.PREPARE))
            section.error(
                    AppKeys.PREPARE,
                    "cannot be used for a container app, because the command would run outside"
                            + " the container; build an image that includes what the app needs");
        if (isContainerApp && launching.start() == StartMode.FORK)
            section.error(
                    AppKeys.START,
                    "cannot be \"fork\" for a container app; set it to \"ordinary\", or remove the image");
        Choices choices = new ChoicesReader(demand, isContainerApp ? Optional.of(images) : Optional.empty(), engine)
                .read(section);
        boolean hasOwnProcess = launching.start() == StartMode.ORDINARY && launching.seats() == 1;
        if (section.has(ChoicesReader.CHOICES) && (service.isPresent() || attachment.isPresent()))
            section.error(
                    ChoicesReader.CHOICES,
                    "cannot be used for a service or for an app with the `rserver` setting. It applies only when"
                            + " Carrel starts a separate process for each user");
        if (!hasOwnProcess)
            section.forbid(
                    List.of(ChoicesReader.CHOICES, AppKeys.GPUS),
                    "cannot be used with forked or shared sessions; check the app's `start` and `seats` settings");
        boolean personal =
                container.stream().flatMap(box -> box.volumes().stream()).anyMatch(Volume::isPersonal);
        if (personal && launching.warm().isPresent()) section.error(LaunchingReader.WARM, PERSONAL_VOLUME_ERROR);
        if (personal && launching.seats() > 1) section.error(AppKeys.SEATS, PERSONAL_VOLUME_ERROR);
        boolean hasUsersFiles = personal
                || where.files().orElse(false)
                || kind.filter(it -> kinds.has(it, KindTrait.KEEPS_FILES)).isPresent();
        boolean allowsJobs = section.get(AppKeys.JOBS);
        Hosting hosting = engine.isLocal()
                ? HostingReader.read(
                        section,
                        path.map(Path::of),
                        HostingReader.conflict(launching, service.isPresent(), hasUsersFiles),
                        hasSessionTokens)
                : HostingReader.readExplicit(section);
        section.rejectUnknownKeys();
        if (kind.isEmpty() && !section.has(AppKeys.KIND))
            section.error(AppKeys.KIND, "is missing; set it to one of " + String.join(", ", kinds.names()));
        if (!engine.isLocal())
            kind.filter(it -> !kinds.has(it, KindTrait.FITS_IN_CONTAINERS))
                    .ifPresent(it -> section.error(AppKeys.ENGINE, "cannot be used for apps of kind " + it));
        if (engine.isLocal()
                && !isContainerApp
                && path.isPresent()
                && section.has(AppKeys.PATH)
                && !Files.isDirectory(Path.of(path.get())))
            section.warning(AppKeys.PATH, "is not a directory: " + path.get());
        Launching limited = resources
                .memoryLimit()
                .map(launching::withMemoryLimit)
                .orElse(launching)
                .with(hosting)
                .withJobs(allowsJobs)
                .with(resources.guarantees())
                .withCpuLimit(resources.cpuLimit().orElse(AppKeys.CPU_LIMIT.defaultValue()));
        Launching placed = engineOptions.map(limited::with).orElse(limited);
        Optional<App> app = kind.map(known -> new App(
                id,
                known,
                new App.Display(title, description, category),
                new App.Program(
                        path.filter(_ -> container.flatMap(Container::path).isEmpty()), command, environment, source),
                demand,
                audience,
                new App.Timeouts(service.isPresent() ? IdlePolicy.NEVER : idle, startTimeout, resumeWindow),
                where,
                service,
                attachment,
                container.map(placed::withContainer).orElse(placed),
                quota,
                choices));
        app.ifPresent(engine::validate);
        return app;
    }

    /// Reads an app that has the setting `pool: NAME`.
    static Optional<MachineApp> readMachineApp(AppId id, SectionReader section) {
        List<Setting<?>> unsupportedKeys = section.declaredKeys().stream()
                .filter(key -> section.has(key) && !MACHINE_APP_KEYS.contains(key))
                .toList();
        for (Setting<?> key : unsupportedKeys)
            section.error(
                    key,
                    "cannot be used with the `pool` setting, because each user"
                            + " of this app gets a whole machine from the pool");
        Optional<String> pool = section.find(AppKeys.POOL);
        MachineApp app = new MachineApp(
                id,
                pool.orElse("?"),
                section.find(AppKeys.TITLE).orElseGet(() -> titleOf(id)),
                description(section),
                audience(section, Optional.empty()),
                section.find(AppKeys.CATEGORY));
        if (unsupportedKeys.isEmpty()) section.rejectUnknownKeys();
        return pool.map(_ -> app);
    }

    private static String description(SectionReader section) {
        return section.find(AppKeys.DESCRIPTION).orElse("");
    }

    static String category(String text) {
        if (!App.isCategory(text.strip()))
            throw new IllegalArgumentException(
                    "must have 1 to " + App.MAX_CATEGORY_LENGTH + " characters, not " + text.length());
        return text.strip();
    }

    /// Reads the `users` and `groups` settings, which say who may use the app. If both are omitted, all signed-in
    /// users may use it. If they are present but list no one, only administrators may. Removing the last name
    /// therefore does not open the app to everybody.
    static Audience audience(SectionReader section, Optional<Visitors> visitors) {
        Set<UserId> users = new HashSet<>(section.get(AppKeys.USERS));
        Set<String> groups = new HashSet<>(section.get(AppKeys.GROUPS));
        if (!users.isEmpty() || !groups.isEmpty() || !section.has(AppKeys.USERS) && !section.has(AppKeys.GROUPS))
            return new Audience(users, groups, visitors);
        for (Setting<?> key : List.of(AppKeys.USERS, AppKeys.GROUPS))
            if (section.isPresentButEmpty(key))
                section.warning(
                        key,
                        "is empty, so only administrators can use the app;"
                                + " remove this setting to allow all signed-in users");
        return new Audience(Set.of(), Set.of(Audience.ADMINISTRATORS), visitors);
    }

    private static SharingRules sharing(SectionReader section) {
        for (Setting<?> key : List.of(AppKeys.SHARE, AppKeys.ADMINS_ENTER))
            if (section.has(key) && section.get(AppKeys.SERVICE))
                section.error(key, "cannot be used for a service, because a service does not belong to a user");
        return new SharingRules(section.get(AppKeys.SHARE), section.get(AppKeys.ADMINS_ENTER));
    }

    /// Reads the `visitors` setting, which is a boolean or the maximum number of concurrent visitors.
    private Optional<Visitors> visitors(SectionReader section, Optional<KindId> kind) {
        int maxVisitors = section.get(AppKeys.VISITORS);
        if (maxVisitors == 0) return Optional.empty();
        if (section.get(AppKeys.SERVICE) || section.has(AppKeys.PER_NODE))
            section.error(
                    AppKeys.VISITORS,
                    "cannot be used for a service; set `anonymous: true` to allow access without signing in");
        kind.filter(it -> kinds.has(it, KindTrait.NEEDS_ACCOUNT))
                .ifPresent(it -> section.error(
                        AppKeys.VISITORS,
                        "cannot be used for apps of kind " + it + ", which require users to sign in"));
        kind.filter(it -> kinds.has(it, KindTrait.RUNS_PROGRAMS))
                .ifPresent(it ->
                        section.warning(AppKeys.VISITORS, "allows anyone to run code on this node without signing in"));
        if (section.has(AppKeys.USERS) || section.has(AppKeys.GROUPS))
            section.warning(
                    AppKeys.VISITORS,
                    "allows anyone to use the app without signing in; the `users`"
                            + " and `groups` settings do not apply to anonymous visitors");
        return Optional.of(new Visitors(maxVisitors));
    }

    private List<String> sites(SectionReader section, Optional<KindId> kind) {
        List<String> sites = section.get(AppKeys.EMBED);
        if (sites.size() > Embedding.MAX_SITES)
            section.error(AppKeys.EMBED, "can have at most " + Embedding.MAX_SITES + " sites");
        if (!sites.isEmpty() && (section.get(AppKeys.SERVICE) || section.has(AppKeys.PER_NODE)))
            section.error(
                    AppKeys.EMBED,
                    "cannot be used for a service; a service controls embedding with its own HTTP headers");
        kind.filter(it -> !sites.isEmpty() && kinds.has(it, KindTrait.NEEDS_ACCOUNT))
                .ifPresent(it -> section.error(
                        AppKeys.EMBED, "is not supported for apps of kind " + it + "; link to the app instead"));
        return sites.stream().limit(Embedding.MAX_SITES).toList();
    }

    /// Parses a `visitors` setting, and returns 0 for `false`.
    public static int visitorLimit(String word) {
        Optional<Boolean> isAllowed = ValueParsers.asBoolean(word);
        if (isAllowed.isPresent()) return isAllowed.get() ? Visitors.MAX_VISITORS : 0;
        if (!word.matches("[1-9]\\d{0,4}") || Integer.parseInt(word) > Visitors.MAX_VISITORS)
            throw new InvalidValueException(
                    "must be `true`, `false` or the number of concurrent visitors to allow, up to "
                            + Visitors.MAX_VISITORS,
                    word);
        return Integer.parseInt(word);
    }

    static String site(String text) {
        if (!Embedding.isSite(text))
            throw new InvalidValueException("must contain site URLs such as https://www.example.org", text);
        return text;
    }

    private StartMode start(SectionReader section, Optional<KindId> kind, boolean service) {
        StartMode start = section.get(AppKeys.START);
        if (start == StartMode.ORDINARY) return start;
        if (kind.filter(known -> !kinds.has(known, KindTrait.FORKS)).isPresent())
            section.error(
                    AppKeys.START,
                    "can be `" + start.word() + "` only for apps of kind " + kinds.namesWith(KindTrait.FORKS));
        else if (service)
            section.error(
                    AppKeys.START,
                    "cannot be used for a service, because a service runs permanently instead of"
                            + " starting for each user");
        else if (section.find(AppKeys.FILES).orElse(false))
            section.error(
                    AppKeys.START,
                    "cannot be `" + start.word()
                            + "` with `files: true`, because forked sessions cannot use a user's home directory");
        return start;
    }

    private Optional<Service> service(AppId id, SectionReader section, Path base) {
        int perNode = section.get(AppKeys.PER_NODE);
        boolean service = section.get(AppKeys.SERVICE) || perNode > 0;
        List<String> install = section.get(AppKeys.INSTALL);
        boolean anonymous = section.get(AppKeys.ANONYMOUS);
        boolean trusted = section.get(AppKeys.TRUSTED);
        List<String> hostNames =
                section.list(AppKeys.HOST, text -> hosts.claim(id, text)).orElse(List.of());
        if (hostNames.size() > HostClaims.MAX_HOSTS)
            section.error(AppKeys.HOST, "can have at most " + HostClaims.MAX_HOSTS + " host names");
        if (anonymous && (section.has(AppKeys.USERS) || section.has(AppKeys.GROUPS)))
            section.warning(
                    AppKeys.ANONYMOUS,
                    "allows anyone to use the service, so the `users` and `groups` settings have no effect");
        if (trusted && section.has(AppKeys.HOST))
            section.error(
                    AppKeys.TRUSTED,
                    "cannot be used with the `host` setting, because a service with"
                            + " its own host name is already isolated from the portal");
        if (service)
            section.forbid(
                    section.has(AppKeys.PORT)
                            ? List.of(AppKeys.IDLE_WARNING, AppKeys.TERMINAL_IDLE, AppKeys.SLEEP)
                            : List.of(
                                    AppKeys.IDLE,
                                    AppKeys.IDLE_WARNING,
                                    AppKeys.TERMINAL_IDLE,
                                    AppKeys.SLEEP,
                                    AppKeys.MAX_LIFE),
                    "cannot be used for a service, because services have no idle timeout or maximum lifetime");
        if (service)
            section.forbid(
                    QuotaReader.KEYS, "cannot be used for a service; set the number of replicas with `carrel launch`");
        if (!service)
            section.forbid(
                    List.of(AppKeys.INSTALL, AppKeys.ANONYMOUS, AppKeys.HOST, AppKeys.TRUSTED, AppKeys.PORT),
                    "can only be used for a service (`service: true`)");
        if (!section.has(AppKeys.PORT)) section.forbid(FRONT_KEYS, "can only be used when `port` is set");
        Optional<FrontRules> front = section.has(AppKeys.PORT) ? Optional.of(front(section, base)) : Optional.empty();
        return service
                ? Optional.of(new Service(install, anonymous, hostNames, trusted, perNode, front))
                : Optional.empty();
    }

    private static FrontRules front(SectionReader section, Path base) {
        FrontRules rules = new FrontRules(
                section.find(AppKeys.PORT).orElse(FrontRules.DEFAULT_PORT),
                section.get(AppKeys.ALLOW),
                section.get(AppKeys.CONNECTIONS),
                section.get(AppKeys.PER_CLIENT),
                section.get(AppKeys.WAITING),
                section.get(AppKeys.WAIT),
                section.find(AppKeys.IDLE).orElse(FrontRules.DEFAULT_IDLE),
                section.find(AppKeys.MAX_LIFE).orElse(FrontRules.DEFAULT_MAX_LIFE),
                section.get(AppKeys.STALL),
                section.get(AppKeys.GRACE),
                encrypted(section, base),
                section.get(AppKeys.IDLE_WHEN_FULL));
        if (rules.idleWhenFull().isPresent() && rules.waiting() == 0)
            section.error(AppKeys.IDLE_WHEN_FULL, "makes room for queued clients, so `waiting` must be greater than 0");
        return rules;
    }

    private static Optional<FrontRules.Encrypted> encrypted(SectionReader section, Path base) {
        Optional<String> clients = section.file(AppKeys.CLIENT_CA, base).map(Path::toString);
        if (!section.has(AppKeys.TLS_PORT)) {
            if (clients.isPresent()) section.error(AppKeys.CLIENT_CA, "can only be used when `tls-port` is set");
            return Optional.empty();
        }
        int port = section.find(AppKeys.TLS_PORT).orElse(FrontRules.DEFAULT_PORT);
        if (port == section.find(AppKeys.PORT).orElse(FrontRules.DEFAULT_PORT))
            section.error(AppKeys.TLS_PORT, "must be different from `port`");
        if (!section.has(AppKeys.USERS) && !section.has(AppKeys.GROUPS))
            section.warning(
                    AppKeys.TLS_PORT,
                    "refuses all connections until you set `users` or `groups` for the app, because anyone who"
                            + " connects can run any R code");
        if (clients.isPresent() && !Files.isRegularFile(Path.of(clients.get())))
            section.warning(AppKeys.CLIENT_CA, "is not a file: " + clients.get());
        return Optional.of(new FrontRules.Encrypted(port, clients));
    }

    /// The settings inferred from an app's directory.
    /// @param path the absolute path of the directory
    record InferredSettings(Optional<KindId> kind, Optional<String> path, Optional<String> title) {
        static final InferredSettings NONE = new InferredSettings(Optional.empty(), Optional.empty(), Optional.empty());
    }

    private static IdlePolicy idle(SectionReader section, Optional<Duration> defaultTimeout) {
        Optional<Duration> after = section.find(AppKeys.IDLE).orElse(defaultTimeout);
        Duration idleTimeout = after.orElse(AppKeys.IDLE_WARNING.defaultValue());
        Duration defaultWarning =
                Collections.min(List.of(AppKeys.IDLE_WARNING.defaultValue(), idleTimeout.dividedBy(2)));
        Duration warning = section.find(AppKeys.IDLE_WARNING).orElse(defaultWarning);
        if (section.has(AppKeys.IDLE_WARNING) && after.isPresent() && warning.compareTo(after.get()) >= 0)
            section.error(
                    AppKeys.IDLE_WARNING,
                    "must be shorter than `idle` (" + Quantities.format(after.get()) + "), not \""
                            + Quantities.format(warning) + "\"");
        return new IdlePolicy(
                after,
                warning,
                section.get(AppKeys.MAX_LIFE),
                !section.has(AppKeys.IDLE),
                section.get(AppKeys.TERMINAL_IDLE),
                section.get(AppKeys.SLEEP));
    }

    public static boolean isVariable(String name) {
        return VARIABLE.matcher(name).matches();
    }

    static Map<String, String> environment(SectionReader section) {
        Map<String, String> environment = section.get(AppKeys.ENV);
        for (String name : environment.keySet()) {
            if (!isVariable(name))
                section.error(
                        AppKeys.ENV,
                        "contains \"" + SettingsTree.forDisplay(name)
                                + "\", which is not a valid environment variable name");
            else if (SECRET.matcher(name).matches())
                section.warning(
                        AppKeys.ENV,
                        "contains " + name + ", which looks like a secret; the app's users may be able to"
                                + " read its environment variables");
        }
        return environment;
    }

    static String title(String text) {
        if (text.isBlank() || text.length() > 80)
            throw new IllegalArgumentException("must have 1 to 80 characters, not " + text.length());
        return text.strip();
    }

    static String description(String text) {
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
