package org.carrel.config;

import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.carrel.base.child.ChildProgram;
import org.carrel.base.mail.MailSettings;
import org.carrel.base.yaml.InvalidValueException;
import org.carrel.base.yaml.Quantities;
import org.carrel.base.yaml.SectionReader;
import org.carrel.base.yaml.Setting;
import org.carrel.base.yaml.SettingsReport;
import org.carrel.base.yaml.SettingsTree;
import org.carrel.cluster.PeerUrl;
import org.carrel.cluster.trust.Role;
import org.carrel.config.AppReader.InferredSettings;
import org.carrel.config.Settings.Limits;
import org.carrel.config.Settings.Listen;
import org.carrel.domain.Defaults;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.MachineApp;
import org.carrel.domain.machine.AddressRange;
import org.carrel.domain.machine.Capacity;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.route.Addresses;
import org.carrel.domain.user.SystemAccountMapping;
import org.carrel.domain.user.UidRange;
import org.carrel.domain.visitor.VisitorLimits;

/// Converts a parsed settings tree to validated [Settings]. Defaults are defined in this class and in `Limits.DEFAULT`.
public final class SettingsReader {
    public static final int MAX_APPS = 500;
    private static final String PLAIN_HTTP = "is reachable from other machines over plain HTTP";

    /// The common public suffixes with two labels, such as `ac.uk` and `edu.au`. Only a warning depends on
    /// them, so Carrel does not include the whole Public Suffix List.
    private static final Pattern COUNTRY_SUFFIX =
            Pattern.compile("\\.(ac|co|com|edu|go|gob|gov|govt|ne|net|or|org|res|sch)\\.[a-z]{2}$");

    private static final int DEFAULT_ENGINE_SESSIONS = 500;
    private static final int DEFAULT_ENGINE_STARTS = 50;

    /// The maximum length of the run directory's path. A session's socket is `<run directory>/<session ID>/s`, and
    /// a socket path is limited to 100 bytes.
    private static final int MAX_RUN_PATH_LENGTH = 81;

    private final DefaultPaths defaultPaths;
    private final MachineSize machine;
    private final SettingsSchema schema;
    private final boolean allowsMissingKey;
    private final SettingsReport.Collector findings;

    /// @param allowsMissingKey whether to accept a cluster key directory that does not exist yet
    public SettingsReader(
            DefaultPaths defaultPaths,
            MachineSize machine,
            SettingsSchema schema,
            boolean allowsMissingKey,
            SettingsReport.Collector findings) {
        this.allowsMissingKey = allowsMissingKey;
        this.defaultPaths = defaultPaths;
        this.machine = machine;
        this.schema = schema;
        this.findings = findings;
    }

    /// @param base the directory against which relative paths are resolved
    /// @return the settings, which are usable only if no error was reported
    Settings read(SettingsTree.Fields tree, Path base) {
        SectionReader top = new SectionReader(schema.topLevel(), tree, "", findings);
        Path state = top.location(CoreKeys.STATE_DIRECTORY, base).orElse(defaultPaths.state());
        ClusterSettings cluster = cluster(top.sectionOrEmpty(ClusterKeys.CLUSTER), base);
        Defaults defaults = top.find(CoreKeys.DEFAULTS)
                .map(Defaults::of)
                .orElseGet(() -> InstallationDefaults.detect(state, cluster.key()));
        List<Listen> listen =
                top.find(CoreKeys.LISTEN).filter(some -> !some.isEmpty()).orElse(CoreKeys.LISTEN.defaultValue());
        List<String> hosts = top.get(CoreKeys.HOSTS);
        Settings.Node node = node(top.sectionOrEmpty(NodeKeys.NODE), base, defaults);
        if (!node.roles().contains(Role.GATEWAY))
            listen = listen.stream()
                    .map(own -> own.isLoopback() ? own : new Listen("127.0.0.1", own.port()))
                    .distinct()
                    .toList();
        boolean loopback = listen.stream().allMatch(Listen::isLoopback);
        SectionReader sessions = top.sectionOrEmpty(CoreKeys.SESSIONS);
        Optional<String> contentHost = sessions.find(CoreKeys.SESSIONS_CONTENT_HOST);
        Optional<String> domain = sessions.find(CoreKeys.SESSIONS_DOMAIN)
                .orElse(loopback && contentHost.isEmpty() ? Optional.of("localhost") : Optional.empty());
        contentHost.ifPresent(name -> checkContentHost(sessions, name, domain, hosts));
        SessionLogSettings sessionLogs = SessionLogSettings.read(sessions);
        SystemAccountMapping accounts =
                AccountReader.read(sessions, CoreKeys.SESSIONS_ACCOUNTS).orElse(SystemAccountMapping.NONE);
        Optional<String> pamService = sessions.find(CoreKeys.SESSIONS_PAM_SERVICE);
        if (pamService.isPresent() && !sessions.has(CoreKeys.SESSIONS_ACCOUNTS))
            sessions.error(
                    CoreKeys.SESSIONS_PAM_SERVICE,
                    "requires the setting `sessions.accounts`, which maps users to system accounts");
        boolean hasPrivatePorts = sessions.find(CoreKeys.SESSIONS_PRIVATE_PORTS)
                .orElse(CoreKeys.SESSIONS_PRIVATE_PORTS.defaultIn(defaults));
        boolean hasPreviews =
                sessions.find(CoreKeys.SESSIONS_PREVIEWS).orElse(CoreKeys.SESSIONS_PREVIEWS.defaultIn(defaults));
        boolean hasDiskGuard =
                sessions.find(CoreKeys.SESSIONS_DISK_GUARD).orElse(CoreKeys.SESSIONS_DISK_GUARD.defaultIn(defaults));
        boolean hasPrivateTmp =
                sessions.find(CoreKeys.SESSIONS_PRIVATE_TMP).orElse(CoreKeys.SESSIONS_PRIVATE_TMP.defaultIn(defaults));
        Optional<UidRange> extraUids = sessions.find(CoreKeys.SESSIONS_EXTRA_UIDS);
        boolean hasEditorSettings = sessions.find(CoreKeys.SESSIONS_EDITOR_SETTINGS)
                .orElse(CoreKeys.SESSIONS_EDITOR_SETTINGS.defaultIn(defaults));
        Settings.ProxySharing httpProxy =
                sessions.find(CoreKeys.SESSIONS_HTTP_PROXY).orElse(CoreKeys.SESSIONS_HTTP_PROXY.defaultIn(defaults));
        sessions.rejectUnknownKeys();
        warnOfSharedParent(sessions, domain, hosts);
        SectionReader signIn = top.sectionOrEmpty(CoreKeys.SIGN_IN);
        Path users = signIn.file(CoreKeys.SIGN_IN_FILE, base, Path.of(CoreKeys.SIGN_IN_FILE.defaultValue()));
        List<ProviderSettings> providers = ProviderSettings.read(signIn, base);
        signIn.rejectUnknownKeys();
        boolean insecure = top.get(CoreKeys.INSECURE);
        List<AddressRange> proxies = top.get(CoreKeys.TRUSTED_PROXIES);
        Optional<Settings.Tls> tls = tls(top, base);
        if (!loopback && !insecure && !top.has(CoreKeys.TLS)) refusePlainHttp(top, listen, proxies);

        HostClaims claims = new HostClaims(hosts, domain, contentHost);
        Settings.Catalog catalog = catalog(top, base, claims, node.capacity(), providers);
        SectionReader homes = top.sectionOrEmpty(CoreKeys.HOMES);
        Settings settings = new Settings(
                new Settings.Http(
                        listen,
                        hosts,
                        publicUrl(top, hosts),
                        domain,
                        contentHost,
                        insecure,
                        tls,
                        proxies,
                        limits(top.sectionOrEmpty(LimitKeys.LIMITS))),
                new Settings.SignIn(users, providers),
                node,
                cluster,
                new Settings.Storage(
                        top.file(CoreKeys.APPS_DIRECTORY, base, Path.of(CoreKeys.APPS_DIRECTORY.defaultValue())),
                        state,
                        runDirectory(top, base),
                        sharedHomes(homes, base)),
                new Settings.Sessions(
                        accounts,
                        pamService,
                        sessionLogs,
                        hasPrivatePorts,
                        hasPreviews,
                        hasDiskGuard,
                        hasPrivateTmp,
                        extraUids,
                        hasEditorSettings,
                        httpProxy),
                new Settings.Operations(
                        top.get(CoreKeys.DRAIN),
                        top.get(CoreKeys.UPGRADE_DRAIN),
                        top.get(CoreKeys.LOG),
                        top.section(MailSettings.MAIL).flatMap(section -> MailSettings.read(section, base))),
                catalog,
                defaults,
                Map.of());
        for (SettingsSection<?> section : schema.sections()) settings = section.addTo(settings, top, base);
        homes.rejectUnknownKeys();
        top.section(CoreKeys.TLS).ifPresent(SectionReader::rejectUnknownKeys);
        top.rejectUnknownKeys();
        return settings;
    }

    private static Optional<URI> publicUrl(SectionReader top, List<String> hosts) {
        Optional<URI> url = top.find(CoreKeys.PUBLIC_URL);
        if (url.isPresent() && !hosts.contains(String.valueOf(url.get().getHost())))
            top.error(CoreKeys.PUBLIC_URL, "must use one of the names in `hosts`; add its host name to `hosts`");
        return url;
    }

    private static Optional<Settings.Tls> tls(SectionReader top, Path base) {
        Optional<SectionReader> tls = top.section(CoreKeys.TLS);
        if (tls.isEmpty()) return Optional.empty();
        if (tls.get().keys().contains("acme")) {
            tls.get()
                    .forbid(
                            List.of(CoreKeys.TLS_CERTIFICATE, CoreKeys.TLS_KEY),
                            "cannot be used with `tls.acme`; remove one of the two");
            return Optional.of(new Settings.Tls.Automatic());
        }
        for (Setting<?> needed : List.of(CoreKeys.TLS_CERTIFICATE, CoreKeys.TLS_KEY))
            if (!tls.get().has(needed))
                top.error(
                        CoreKeys.TLS,
                        "requires a certificate and a key, which can be the same file; tls." + needed + " is missing");
        Path none = Path.of("missing");
        return Optional.of(new Settings.Tls.PemFiles(
                tls.get().file(CoreKeys.TLS_CERTIFICATE, base, none), tls.get().file(CoreKeys.TLS_KEY, base, none)));
    }

    private Path runDirectory(SectionReader top, Path base) {
        Path run = top.location(CoreKeys.RUN_DIRECTORY, base).orElse(defaultPaths.run());
        if (run.toString().length() > MAX_RUN_PATH_LENGTH)
            top.error(
                    CoreKeys.RUN_DIRECTORY,
                    "must have at most " + MAX_RUN_PATH_LENGTH + " characters, because Linux limits the path length of"
                            + " the sockets in this directory. This path has "
                            + run.toString().length() + " characters: " + run);
        return run;
    }

    /// Returns whether the directory is missing. If the check times out, the directory is assumed to exist.
    ///
    /// The check runs in a child process, because a hanging file server would block one of Carrel's threads in the
    /// kernel. Carrel could then not drop root privileges, which all threads must do together (nptl(7)).
    private static boolean isMissing(Path directory) {
        try {
            List<String> test = List.of("/bin/sh", "-c", "[ -e \"$1\" ]", "carrel-look", directory.toString());
            return ChildProgram.of(test).runAsIo(Duration.ofSeconds(2)).status() == 1;
        } catch (IOException unknown) {
            return false;
        }
    }

    private static Optional<Path> sharedHomes(SectionReader homes, Path base) {
        Optional<Path> shared = homes.location(CoreKeys.HOMES_SHARED, base);
        if (shared.isPresent() && isMissing(shared.get()))
            homes.error(
                    CoreKeys.HOMES_SHARED,
                    "refers to a directory that does not exist: " + shared.get()
                            + "; mount the network file system first. To store home"
                            + " directories on each node instead, remove this setting");
        return shared;
    }

    private Settings.Node node(SectionReader node, Path base, Defaults defaults) {
        NodeName name = node.find(NodeKeys.NAME).orElseGet(() -> new NodeName(machine.hostName()));
        SectionReader limits = node.sectionOrEmpty(NodeKeys.CAPACITY);
        boolean overcommits = node.find(NodeKeys.OVERCOMMIT).orElse(NodeKeys.OVERCOMMIT.defaultIn(defaults));
        Capacity capacity = EngineReader.select(node, NodeKeys.ENGINE, schema.engines())
                .map(engine -> engineCapacity(limits, engine.name()))
                .orElseGet(() -> machineCapacity(limits, overcommits));
        limits.rejectUnknownKeys();
        Map<String, String> labels = LabelsReader.read(node, NodeKeys.LABELS);
        if (node.isPresentButEmpty(NodeKeys.ROLES))
            node.warning(
                    NodeKeys.ROLES,
                    "is empty, so this node has both roles, `agent` and `gateway`;"
                            + " for a node that only runs sessions, set it to `agent`");
        Set<Role> roles = EnumSet.copyOf(
                node.find(NodeKeys.ROLES).filter(some -> !some.isEmpty()).orElse(NodeKeys.ROLES.defaultValue()));
        DockerSettings docker = DockerSettings.read(node.sectionOrEmpty(DockerSettings.DOCKER), base);
        node.rejectUnknownKeys();
        return new Settings.Node(
                name, roles.contains(Role.AGENT) ? capacity : capacity.withSessions(0), labels, roles, docker);
    }

    private Capacity machineCapacity(SectionReader capacity, boolean overcommits) {
        long memory = capacity.value(
                        NodeKeys.MEMORY,
                        word -> Quantities.bounded(
                                Quantities.bytesOf(word, machine.memoryBytes()), 64L << 20, Long.MAX_VALUE, word))
                .orElse(machine.defaultCapacityBytes(overcommits));
        int cpu = capacity.find(NodeKeys.CPU).orElse(machine.cores() * 1000);
        int gpus = capacity.find(NodeKeys.GPUS).orElse(machine.gpus());
        int sessions = capacity.get(NodeKeys.SESSIONS);
        int starts = capacity.find(NodeKeys.STARTS).orElse(machine.cores());
        if (capacity.has(NodeKeys.MEMORY) && memory > machine.memoryBytes())
            capacity.warning(
                    NodeKeys.MEMORY,
                    "is more than this machine has (" + Quantities.format(machine.memoryBytes() >> 20 << 20) + ")");
        return new Capacity(new Resources(cpu, memory, gpus), sessions, starts).withOvercommit(overcommits);
    }

    private static Capacity engineCapacity(SectionReader capacity, String engine) {
        capacity.forbid(
                List.of(NodeKeys.MEMORY, NodeKeys.CPU, NodeKeys.GPUS),
                "cannot be used with `node.engine`, because the engine allocates resources; set `sessions` instead");
        return Capacity.ofEngine(
                engine,
                capacity.find(NodeKeys.SESSIONS).orElse(DEFAULT_ENGINE_SESSIONS),
                capacity.find(NodeKeys.STARTS).orElse(DEFAULT_ENGINE_STARTS));
    }

    static NodeName nodeName(String text) {
        try {
            return new NodeName(text);
        } catch (IllegalArgumentException invalid) {
            throw new InvalidValueException(
                    "must have 1 to 63 characters (a-z, 0-9 and -) and start and end with a letter or digit", text);
        }
    }

    private ClusterSettings cluster(SectionReader section, Path base) {

        ClusterSettings cluster = new ClusterSettings(
                section.get(ClusterKeys.NAME),
                section.location(ClusterKeys.KEY, base)
                        .orElse(defaultPaths.settings().resolve("key")),
                section.find(ClusterKeys.ADDRESS),
                section.get(ClusterKeys.PEER_PORT),
                section.get(ClusterKeys.PORT),
                section.get(ClusterKeys.PEERS),
                section.file(ClusterKeys.PEERS_FILE, base),
                section.get(ClusterKeys.MDNS),
                section.get(ClusterKeys.STRATEGY),
                web(section.sectionOrEmpty(ClusterKeys.WEB)),
                section.get(ClusterKeys.ELSEWHERE_AFTER),
                section.get(ClusterKeys.ALLOW_DIFFERENCES));
        // Report nothing if it is unknown whether the directory exists, for example after root privileges were dropped.
        if (!allowsMissingKey && section.has(ClusterKeys.KEY) && Files.notExists(cluster.key()))
            section.error(
                    ClusterKeys.KEY,
                    "refers to a directory that does not exist: " + cluster.key()
                            + "; create the cluster key with `carrel init`, or copy it from another node");
        section.rejectUnknownKeys();
        return cluster;
    }

    private static ClusterSettings.Web web(SectionReader section) {
        boolean acceptsPeers = section.get(ClusterKeys.WEB_ACCEPTS_PEERS);
        List<PeerUrl> peerUrls = section.get(ClusterKeys.WEB_PEER_URLS);
        section.rejectUnknownKeys();
        return new ClusterSettings.Web(acceptsPeers, peerUrls);
    }

    static String clusterName(String text) {
        return ClusterSettings.defaults(Path.of("/")).withName(text).name();
    }

    static InetAddress address(String text) {
        try {
            InetAddress address = InetAddress.ofLiteral(text);
            if (!address.isAnyLocalAddress() && !address.isMulticastAddress()) return address;
        } catch (IllegalArgumentException invalid) {
            // The error is reported below.
        }
        throw new InvalidValueException(
                "must be an IP address of this machine that other nodes can reach, such as 192.168.1.7", text);
    }

    private Limits limits(SectionReader section) {

        Limits limits = new Limits(
                section.get(LimitKeys.HEAD_BYTES).intValue(),
                section.get(LimitKeys.HEADERS),
                section.get(LimitKeys.CONNECTIONS),
                section.get(LimitKeys.CONNECTIONS_PER_ADDRESS),
                section.get(LimitKeys.HEAD_TIMEOUT),
                section.get(LimitKeys.BODY_SILENCE),
                section.get(LimitKeys.KEEP_ALIVE),
                section.get(LimitKeys.CONNECT_TIMEOUT),
                section.get(LimitKeys.ANSWER_SILENCE),
                section.get(LimitKeys.PAGE_BODY).intValue(),
                section.get(LimitKeys.WEBSOCKET_FRAME).intValue(),
                section.get(LimitKeys.LOG),
                section.get(LimitKeys.DISK_RESERVE),
                new VisitorLimits(section.get(LimitKeys.VISITORS), section.get(LimitKeys.VISITORS_PER_ADDRESS)));
        section.rejectUnknownKeys();
        return limits;
    }

    private Settings.Catalog catalog(
            SectionReader top, Path base, HostClaims hosts, Capacity capacity, List<ProviderSettings> providers) {

        List<MachineApp> machines = new ArrayList<>();
        List<App> apps = new ArrayList<>();
        AppReader reader = new AppReader(schema, hosts, ContainerReader.ofAnyImage(), providers);
        SectionReader section = top.sectionOrEmpty(AppKeys.APPS);
        if (section.keys().size() > MAX_APPS) top.error(AppKeys.APPS, "can have at most " + MAX_APPS + " apps");
        else
            for (String key : section.keys()) {
                Optional<AppId> id = appId(section, key);
                Optional<SectionReader> app = id.flatMap(_ -> section.section(AppKeys.APPS.entry(key)));
                if (app.isEmpty()) continue;
                if (app.get().has(AppKeys.POOL))
                    AppReader.readMachineApp(id.get(), app.get()).ifPresent(machines::add);
                else
                    reader.read(id.get(), app.get(), base, InferredSettings.NONE)
                            .ifPresent(read -> {
                                if (!read.runsOnEngine() && capacity.engine().isEmpty())
                                    warnIfOverCapacity(
                                            app.get(), capacity.fitted(read.demand(), read.guarantees()), capacity);
                                apps.add(read);
                            });
            }
        return new Settings.Catalog(apps, machines, QuotaReader.groups(top), PortalReader.read(top, base));
    }

    private static void warnIfOverCapacity(SectionReader app, Resources demand, Capacity capacity) {
        if (capacity.sessions() == 0) return; // This node runs no sessions at all.
        if (demand.cpuMillis() > capacity.total().cpuMillis())
            app.warning(
                    AppKeys.CPU,
                    "exceeds this node's total capacity of " + capacity.total().cpuMillis() / 1000.0
                            + " cores, so the app cannot start on this node");
        if (demand.memoryBytes() > capacity.total().memoryBytes())
            app.warning(
                    AppKeys.MEMORY,
                    "exceeds this node's total capacity of "
                            + Quantities.format(capacity.total().memoryBytes() >> 20 << 20)
                            + ", so the app cannot start on this node");
    }

    private Optional<AppId> appId(SectionReader section, String key) {
        try {
            return Optional.of(new AppId(key));
        } catch (IllegalArgumentException wrong) {
            findings.error(
                    section.keyPosition(key),
                    "\"" + SettingsTree.forDisplay(key) + "\" is not a valid app name; use 1 to 40 characters (a-z,"
                            + " 0-9, _ and -), starting with a letter or digit");
            return Optional.empty();
        }
    }

    /// Recognizes the finding that does not apply to a file if `tls` comes from a revision.
    static boolean isAboutPlainHttp(SettingsReport.Finding finding) {
        return finding.message().startsWith("listen " + PLAIN_HTTP);
    }

    private static void refusePlainHttp(SectionReader top, List<Listen> listen, List<AddressRange> proxies) {
        if (proxies.isEmpty())
            top.error(
                    CoreKeys.LISTEN,
                    PLAIN_HTTP + ", so passwords would be"
                            + " sent unencrypted. Add `tls: {certificate: FILE, key: FILE}`."
                            + " Alternatively, listen on 127.0.0.1 behind a TLS proxy that is listed in"
                            + " `trusted-proxies`. To accept the risk instead, set `insecure: true`");
        else
            top.warning(
                    CoreKeys.LISTEN,
                    PLAIN_HTTP + "; use a firewall so" + " that only the proxies in trusted-proxies can connect to "
                            + listen.getFirst());
    }

    private static void checkContentHost(
            SectionReader sessions, String name, Optional<String> domain, List<String> hosts) {
        if (domain.isPresent())
            sessions.error(
                    CoreKeys.SESSIONS_CONTENT_HOST,
                    "cannot be used with a wildcard in `sessions.domain`, which already isolates editors;"
                            + " remove one of the two");
        if (hosts.contains(name) || name.equals("localhost") || Addresses.isIpAddress(name))
            sessions.error(
                    CoreKeys.SESSIONS_CONTENT_HOST,
                    "cannot be " + name + ", which is an address of the portal; choose a host name that is not in"
                            + " `hosts`");
    }

    /// Warns if the portal and the sessions share a parent domain. A session's page can set cookies for any parent
    /// domain of its host name, and the browser would send those cookies to the portal.
    private static void warnOfSharedParent(SectionReader sessions, Optional<String> domain, List<String> hosts) {
        if (domain.isEmpty() || domain.get().equals("localhost")) return;
        for (String host : hosts)
            if (registeredDomain(host).equals(registeredDomain(domain.get())))
                sessions.warning(
                        CoreKeys.SESSIONS_DOMAIN,
                        "shares the parent domain \"" + registeredDomain(host) + "\" with the portal " + host
                                + ", so apps could set cookies for the portal; a separate domain is safer");
    }

    /// Returns the widest domain for which a page on this host can set cookies, such as `ox.ac.uk`.
    private static String registeredDomain(String host) {
        List<String> labels = List.of(host.split("\\."));
        int count = COUNTRY_SUFFIX.matcher(host).find() ? 3 : 2;
        return String.join(".", labels.subList(Math.max(0, labels.size() - count), labels.size()));
    }

    /// Parses a wildcard domain such as `*.r-content.example`, or `none` for path mode.
    public static Optional<String> domain(String text) {
        if (text.equals("none")) return Optional.empty();
        String lower = text.toLowerCase(Locale.ROOT);
        if (!lower.startsWith("*.") || !HostClaims.isHost(lower.substring(2)))
            throw new InvalidValueException("must be a wildcard name such as *.r-content.example, or `none`", text);
        return Optional.of(lower.substring(2));
    }

    static UidRange uidRange(String text) {
        try {
            return UidRange.parse(text);
        } catch (IllegalArgumentException invalid) {
            throw new InvalidValueException(String.valueOf(invalid.getMessage()), text);
        }
    }
}
