package org.carrel.config;

import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.carrel.base.child.ChildProgram;
import org.carrel.base.mail.MailSettings;
import org.carrel.base.yaml.InvalidValueException;
import org.carrel.base.yaml.Quantities;
import org.carrel.base.yaml.SectionReader;
import org.carrel.base.yaml.SettingsReport;
import org.carrel.base.yaml.SettingsTree;
import org.carrel.base.yaml.ValueParsers;
import org.carrel.cluster.PeerUrl;
import org.carrel.cluster.trust.Role;
import org.carrel.config.AppReader.InferredSettings;
import org.carrel.config.Settings.Limits;
import org.carrel.config.Settings.Listen;
import org.carrel.config.Settings.LogFormat;
import org.carrel.domain.Defaults;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.MachineApp;
import org.carrel.domain.app.Visitors;
import org.carrel.domain.machine.AddressRange;
import org.carrel.domain.machine.Capacity;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.membership.Candidate;
import org.carrel.domain.placement.PlacementStrategy;
import org.carrel.domain.user.SystemAccountMapping;
import org.carrel.domain.visitor.VisitorLimits;

/// Converts a parsed settings tree to validated [Settings]. Defaults are defined in this class and in `Limits.DEFAULT`.
public final class SettingsReader {
    public static final int MAX_APPS = 500;
    private static final String PLAIN_HTTP = "is reachable from other machines over plain HTTP";

    private static final int MAX_SESSIONS = 10_000;
    private static final int MAX_STARTS = 1_000;
    private static final int DEFAULT_ENGINE_SESSIONS = 500;
    private static final int DEFAULT_ENGINE_STARTS = 50;

    /// The maximum length of the run directory's path. A session's socket is `<run directory>/<session ID>/s`, and
    /// a socket path is limited to 100 bytes.
    private static final int MAX_RUN_PATH_LENGTH = 81;

    private static final Map<String, PlacementStrategy> STRATEGIES = Map.of(
            "spread",
            PlacementStrategy.SPREAD,
            "fewest-sessions",
            PlacementStrategy.FEWEST_SESSIONS,
            "pack",
            PlacementStrategy.PACK);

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
        SectionReader top = new SectionReader(tree, "", findings);
        Path state = top.location("state-directory", base).orElse(defaultPaths.state());
        ClusterSettings cluster = cluster(top.sectionOrEmpty("cluster"), base);
        Defaults defaults = top.value("defaults", ValueParsers.oneOf(Defaults.versions()))
                .map(Defaults::of)
                .orElseGet(() -> InstallationDefaults.detect(state, cluster.key()));
        List<Listen> listen = top.list("listen", Listen::of)
                .filter(some -> !some.isEmpty())
                .orElse(List.of(new Listen("127.0.0.1", 8080)));
        List<String> hosts = top.list("hosts", HostClaims::parseHost).orElse(List.of());
        Settings.Node node = node(top.sectionOrEmpty("node"), base, defaults);
        if (!node.roles().contains(Role.GATEWAY))
            listen = listen.stream()
                    .map(own -> own.isLoopback() ? own : new Listen("127.0.0.1", own.port()))
                    .distinct()
                    .toList();
        boolean loopback = listen.stream().allMatch(Listen::isLoopback);
        SectionReader sessions = top.sectionOrEmpty("sessions");
        Optional<String> domain = sessions.value("domain", SettingsReader::domain)
                .orElse(loopback ? Optional.of("localhost") : Optional.empty());
        SessionLogSettings sessionLogs = SessionLogSettings.read(sessions);
        SystemAccountMapping accounts = AccountReader.read(sessions).orElse(SystemAccountMapping.NONE);
        Optional<String> pamService = sessions.value("pam-service", PamSettings.SERVICE);
        if (pamService.isPresent() && !sessions.has("accounts"))
            sessions.error(
                    "pam-service", "requires the setting `sessions.accounts`, which maps users to system accounts");
        boolean hasPrivatePorts = sessions.flag("private-ports", defaults.isAtLeast(Defaults.V0_11));
        sessions.rejectUnknownKeys();
        warnOfSharedParent(sessions, domain, hosts);
        SectionReader signIn = top.sectionOrEmpty("sign-in");
        Path users = signIn.file("file", base, Path.of("users"));
        List<ProviderSettings> providers = ProviderSettings.read(signIn, base);
        signIn.rejectUnknownKeys();
        boolean insecure = top.flag("insecure");
        List<AddressRange> proxies =
                top.list("trusted-proxies", Settings::network).orElse(List.of());
        Optional<Settings.Tls> tls = tls(top, base);
        if (!loopback && !insecure && !top.has("tls")) refusePlainHttp(top, listen, proxies);

        Settings.Catalog catalog = catalog(top, base, new HostClaims(hosts, domain), node.capacity(), providers);
        SectionReader homes = top.sectionOrEmpty("homes");
        Settings settings = new Settings(
                new Settings.Http(
                        listen,
                        hosts,
                        publicUrl(top, hosts),
                        domain,
                        insecure,
                        tls,
                        proxies,
                        limits(top.sectionOrEmpty("limits"))),
                new Settings.SignIn(users, providers),
                node,
                cluster,
                new Settings.Storage(
                        top.file("apps-directory", base, Path.of("apps")),
                        state,
                        runDirectory(top, base),
                        sharedHomes(homes, base)),
                new Settings.Sessions(accounts, pamService, sessionLogs, hasPrivatePorts),
                new Settings.Operations(
                        top.duration("drain", Duration.ZERO, Duration.ofHours(1), Duration.ofSeconds(30)),
                        top.duration(
                                "upgrade-drain", Duration.ZERO, Duration.ofDays(1), Settings.DEFAULT_UPGRADE_DRAIN),
                        top.value("log", SettingsReader::logFormat).orElse(LogFormat.PLAIN),
                        top.section("mail").flatMap(section -> MailSettings.read(section, base))),
                catalog,
                defaults,
                Map.of());
        for (SettingsSection<?> section : schema.sections()) settings = section.addTo(settings, top, base);
        homes.rejectUnknownKeys();
        top.section("tls").ifPresent(SectionReader::rejectUnknownKeys);
        top.rejectUnknownKeys();
        return settings;
    }

    private static Optional<URI> publicUrl(SectionReader top, List<String> hosts) {
        Optional<URI> url = top.value("public-url", text -> OidcSettings.portal(text.replaceFirst("/$", "")));
        if (url.isPresent() && !hosts.contains(String.valueOf(url.get().getHost())))
            top.error("public-url", "must use one of the names in `hosts`; add its host name to `hosts`");
        return url;
    }

    private static Optional<Settings.Tls> tls(SectionReader top, Path base) {
        Optional<SectionReader> tls = top.section("tls");
        if (tls.isEmpty()) return Optional.empty();
        if (tls.get().keys().contains("acme")) {
            tls.get().forbid(List.of("certificate", "key"), "cannot be used with `tls.acme`; remove one of the two");
            return Optional.of(new Settings.Tls.Automatic());
        }
        for (String needed : List.of("certificate", "key"))
            if (!tls.get().has(needed))
                top.error("tls", "requires a certificate and a key, both PEM files; tls." + needed + " is missing");
        Path none = Path.of("missing");
        return Optional.of(new Settings.Tls.PemFiles(
                tls.get().file("certificate", base, none), tls.get().file("key", base, none)));
    }

    private Path runDirectory(SectionReader top, Path base) {
        Path run = top.location("run-directory", base).orElse(defaultPaths.run());
        if (run.toString().length() > MAX_RUN_PATH_LENGTH)
            top.error(
                    "run-directory",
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
        Optional<Path> shared = homes.location("shared", base);
        if (shared.isPresent() && isMissing(shared.get()))
            homes.error(
                    "shared",
                    "refers to a directory that does not exist: " + shared.get()
                            + "; mount the network file system first. To store home"
                            + " directories on each node instead, remove this setting");
        return shared;
    }

    private Settings.Node node(SectionReader node, Path base, Defaults defaults) {
        NodeName name = node.value("name", SettingsReader::nodeName).orElseGet(() -> new NodeName(machine.hostName()));
        SectionReader limits = node.sectionOrEmpty("capacity");
        boolean overcommits = node.flag("overcommit", defaults.isAtLeast(Defaults.V0_11));
        Capacity capacity = EngineReader.select(node, schema.engines())
                .map(engine -> engineCapacity(limits, engine.name()))
                .orElseGet(() -> machineCapacity(limits).withOvercommit(overcommits));
        limits.rejectUnknownKeys();
        Map<String, String> labels = LabelsReader.read(node, "labels");
        if (node.isPresentButEmpty("roles"))
            node.warning(
                    "roles",
                    "is empty, so this node has both roles, `agent` and `gateway`;"
                            + " for a node that only runs sessions, set it to `agent`");
        Set<Role> roles = node.list("roles", SettingsReader::role)
                .filter(some -> !some.isEmpty())
                .<Set<Role>>map(EnumSet::copyOf)
                .orElse(Settings.Node.ALL_ROLES);
        DockerSettings docker = DockerSettings.read(node.sectionOrEmpty("docker"), base);
        node.rejectUnknownKeys();
        return new Settings.Node(
                name, roles.contains(Role.AGENT) ? capacity : capacity.withSessions(0), labels, roles, docker);
    }

    private Capacity machineCapacity(SectionReader capacity) {
        long memory = capacity.bytesOf("memory", machine.memoryBytes(), 64L << 20, machine.memoryBytes() / 10 * 9);
        int cpu = capacity.value("cpu", Quantities::cpuMillis).orElse(machine.cores() * 1000);
        int gpus = capacity.number("gpus", 0, NvidiaGpus.MAX_GPUS, machine.gpus());
        int sessions = capacity.number("sessions", 0, MAX_SESSIONS, 100);
        int starts = capacity.number("starts", 1, MAX_STARTS, machine.cores());
        if (capacity.has("memory") && memory > machine.memoryBytes())
            capacity.warning(
                    "memory",
                    "is more than this machine has (" + Quantities.format(machine.memoryBytes() >> 20 << 20) + ")");
        return new Capacity(new Resources(cpu, memory, gpus), sessions, starts);
    }

    private static Capacity engineCapacity(SectionReader capacity, String engine) {
        capacity.forbid(
                List.of("memory", "cpu", "gpus"),
                "cannot be used with `node.engine`, because the engine allocates resources; set `sessions` instead");
        return Capacity.ofEngine(
                engine,
                capacity.number("sessions", 0, MAX_SESSIONS, DEFAULT_ENGINE_SESSIONS),
                capacity.number("starts", 1, MAX_STARTS, DEFAULT_ENGINE_STARTS));
    }

    private static NodeName nodeName(String text) {
        try {
            return new NodeName(text);
        } catch (IllegalArgumentException invalid) {
            throw new InvalidValueException(
                    "must have 1 to 63 characters (a-z, 0-9 and -) and start and end with a letter or digit", text);
        }
    }

    private static Role role(String text) {
        List<String> validValues = Arrays.stream(Role.values()).map(Role::word).toList();
        return Role.of(ValueParsers.oneOf(validValues).apply(text)).orElseThrow();
    }

    private ClusterSettings cluster(SectionReader section, Path base) {
        ClusterSettings defaults =
                ClusterSettings.defaults(defaultPaths.settings().resolve("key"));
        Optional<String> name = section.value("name", SettingsReader::clusterName);
        ClusterSettings cluster = new ClusterSettings(
                name.orElse(defaults.name()),
                section.location("key", base).orElse(defaults.key()),
                section.value("address", SettingsReader::address),
                section.number("door", 1, 65535, defaults.peerPort()),
                section.number("port", 1, 65535, defaults.port()),
                section.list("peers", Candidate::of).orElse(defaults.peers()),
                section.file("peers-file", base),
                section.value("mdns", SettingsReader::mdns).orElse(defaults.mdns()),
                section.value("strategy", ValueParsers.oneOf(new TreeSet<>(STRATEGIES.keySet())))
                        .map(STRATEGIES::get)
                        .orElse(defaults.strategy()),
                web(section.sectionOrEmpty("web")),
                section.durationOrNever("elsewhere-after", defaults.failoverDelay()),
                section.flag("allow-differences"));
        // Report nothing if it is unknown whether the directory exists, for example after root privileges were dropped.
        if (!allowsMissingKey && section.has("key") && Files.notExists(cluster.key()))
            section.error(
                    "key",
                    "refers to a directory that does not exist: " + cluster.key()
                            + "; create the cluster key with `carrel init`, or copy it from another node");
        section.rejectUnknownKeys();
        return cluster;
    }

    private static ClusterSettings.Web web(SectionReader section) {
        boolean acceptsPeers = section.flag("door");
        List<PeerUrl> peerUrls = section.list("doors", PeerUrl::of).orElse(List.of());
        section.rejectUnknownKeys();
        return new ClusterSettings.Web(acceptsPeers, peerUrls);
    }

    private static String clusterName(String text) {
        return ClusterSettings.defaults(Path.of("/")).withName(text).name();
    }

    private static InetAddress address(String text) {
        try {
            InetAddress address = InetAddress.ofLiteral(text);
            if (!address.isAnyLocalAddress() && !address.isMulticastAddress()) return address;
        } catch (IllegalArgumentException invalid) {
            // The error is reported below.
        }
        throw new InvalidValueException(
                "must be an IP address of this machine that other nodes can reach, such as 192.168.1.7", text);
    }

    private static ClusterSettings.Mdns mdns(String text) {
        return switch (text) {
            case "auto" -> ClusterSettings.Mdns.AUTO;
            case "on" -> ClusterSettings.Mdns.ON;
            case "off" -> ClusterSettings.Mdns.OFF;
            default ->
                throw new InvalidValueException("must be `auto`, `on` or `off`", text, List.of("auto", "on", "off"));
        };
    }

    private Limits limits(SectionReader section) {
        Limits defaults = Limits.DEFAULT;
        VisitorLimits visitors = defaults.visitors();
        Duration second = Duration.ofSeconds(1);
        Duration day = Duration.ofDays(1);
        Limits limits = new Limits(
                (int) section.bytes("head-bytes", 4 << 10, 256 << 10, defaults.headBytes()),
                section.number("headers", 10, 1_000, defaults.headers()),
                section.number("connections", 10, 1_000_000, defaults.connections()),
                section.number("connections-per-address", 1, 1_000_000, defaults.connectionsPerAddress()),
                section.duration("head-timeout", second, Duration.ofMinutes(5), defaults.headTimeout()),
                section.duration("body-silence", second, day, defaults.bodyIdleTimeout()),
                section.duration("keep-alive", second, Duration.ofHours(1), defaults.keepAlive()),
                section.duration("connect-timeout", second, Duration.ofMinutes(5), defaults.connectTimeout()),
                section.duration("answer-silence", second, day, defaults.responseIdleTimeout()),
                (int) section.bytes("page-body", 64 << 10, 64 << 20, defaults.pageBodyBytes()),
                (int) section.bytes("websocket-frame", 64 << 10, 1 << 30, defaults.websocketFrameBytes()),
                section.bytes("log", 64 << 10, 1L << 40, defaults.logBytes()),
                section.bytes("disk-reserve", 0, 1L << 40, defaults.diskReserveBytes()),
                new VisitorLimits(
                        section.number("visitors", 0, Visitors.MAX_VISITORS, visitors.total()),
                        section.number("visitors-per-address", 1, Visitors.MAX_VISITORS, visitors.perAddress())));
        section.rejectUnknownKeys();
        return limits;
    }

    private Settings.Catalog catalog(
            SectionReader top, Path base, HostClaims hosts, Capacity capacity, List<ProviderSettings> providers) {

        List<MachineApp> machines = new ArrayList<>();
        List<App> apps = new ArrayList<>();
        AppReader reader = new AppReader(schema, hosts, ContainerReader.ofAnyImage(), providers);
        SectionReader section = top.sectionOrEmpty("apps");
        if (section.keys().size() > MAX_APPS) top.error("apps", "can have at most " + MAX_APPS + " apps");
        else
            for (String key : section.keys()) {
                Optional<AppId> id = appId(section, key);
                Optional<SectionReader> app = id.flatMap(_ -> section.section(key));
                if (app.isEmpty()) continue;
                if (app.get().has("pool"))
                    AppReader.readMachineApp(id.get(), app.get()).ifPresent(machines::add);
                else
                    reader.read(id.get(), app.get(), base, InferredSettings.NONE)
                            .ifPresent(read -> {
                                if (!read.runsOnEngine() && capacity.engine().isEmpty())
                                    warnIfOverCapacity(app.get(), read.demand(), capacity);
                                apps.add(read);
                            });
            }
        return new Settings.Catalog(apps, machines, QuotaReader.groups(top), PortalReader.read(top, base));
    }

    private static void warnIfOverCapacity(SectionReader app, Resources demand, Capacity capacity) {
        if (capacity.sessions() == 0) return; // This node runs no sessions at all.
        if (demand.cpuMillis() > capacity.total().cpuMillis())
            app.warning(
                    "cpu",
                    "exceeds this node's total capacity of " + capacity.total().cpuMillis() / 1000.0
                            + " cores, so the app cannot start on this node");
        if (demand.memoryBytes() > capacity.total().memoryBytes())
            app.warning(
                    "memory",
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
                    "listen",
                    PLAIN_HTTP + ", so passwords would be"
                            + " sent unencrypted. Add `tls: {certificate: FILE, key: FILE}`."
                            + " Alternatively, listen on 127.0.0.1 behind a TLS proxy that is listed in"
                            + " `trusted-proxies`. To accept the risk instead, set `insecure: true`");
        else
            top.warning(
                    "listen",
                    PLAIN_HTTP + "; use a firewall so" + " that only the proxies in trusted-proxies can connect to "
                            + listen.getFirst());
    }

    /// Warns if the portal and the sessions share a parent domain. A session's page can set cookies for any parent
    /// domain of its host name, and the browser would send those cookies to the portal.
    private static void warnOfSharedParent(SectionReader sessions, Optional<String> domain, List<String> hosts) {
        if (domain.isEmpty() || domain.get().equals("localhost")) return;
        for (String host : hosts)
            if (lastLabels(host).equals(lastLabels(domain.get())))
                sessions.warning(
                        "domain",
                        "shares the parent domain \"" + lastLabels(host) + "\" with the portal " + host
                                + ", so apps could set cookies for the portal; a separate domain is safer");
    }

    private static String lastLabels(String host) {
        String[] labels = host.split("\\.");
        return labels.length < 2 ? host : labels[labels.length - 2] + "." + labels[labels.length - 1];
    }

    /// Parses a wildcard domain such as `*.r-content.example`, or `none` for path mode.
    public static Optional<String> domain(String text) {
        if (text.equals("none")) return Optional.empty();
        String lower = text.toLowerCase(Locale.ROOT);
        if (!lower.startsWith("*.") || !HostClaims.isHost(lower.substring(2)))
            throw new InvalidValueException("must be a wildcard name such as *.r-content.example, or `none`", text);
        return Optional.of(lower.substring(2));
    }

    private static LogFormat logFormat(String text) {
        return switch (text) {
            case "plain" -> LogFormat.PLAIN;
            case "json" -> LogFormat.JSON;
            default -> throw new InvalidValueException("must be `plain` or `json`", text, List.of("plain", "json"));
        };
    }
}
