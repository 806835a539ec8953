package org.carrel.config;

import static org.carrel.domain.Require.require;

import java.net.InetAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.carrel.base.mail.MailSettings;
import org.carrel.base.yaml.SettingsTree;
import org.carrel.cluster.trust.Role;
import org.carrel.domain.Defaults;
import org.carrel.domain.app.App;
import org.carrel.domain.app.MachineApp;
import org.carrel.domain.machine.AddressRange;
import org.carrel.domain.machine.Capacity;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.portal.Branding;
import org.carrel.domain.quota.GroupRules;
import org.carrel.domain.user.SystemAccountMapping;
import org.carrel.domain.user.UidRange;
import org.carrel.domain.visitor.VisitorLimits;

/// The validated content of `carrel.yaml`, with all defaults applied. See `docs/guide/config.md` for the meaning of
/// each key.
/// @param cluster the settings for finding other nodes, which apply only with a cluster key
/// @param defaults the set of defaults that absent settings get
/// @param sections the value of each feature's section; see [#of]
public record Settings(
        Http http,
        SignIn signIn,
        Node node,
        ClusterSettings cluster,
        Storage storage,
        Sessions sessions,
        Operations operations,
        Catalog catalog,
        Defaults defaults,
        Map<SettingsSection<?>, Object> sections) {
    /// The default for `upgradeDrain`, which allows time for requests such as long downloads.
    public static final Duration DEFAULT_UPGRADE_DRAIN = Duration.ofHours(1);

    public Settings {
        sections = Map.copyOf(sections);
    }

    /// Returns the value of a feature's section.
    @SuppressWarnings("unchecked") // `with` stores each value under a section of its type.
    public <T> T of(SettingsSection<T> section) {
        return (T) Objects.requireNonNull(sections.get(section), "no feature has declared this settings section");
    }

    public Path stateDirectory() {
        return storage.stateDirectory;
    }

    /// Returns the portal's public URL, which is derived from the settings and never from a request. Behind a proxy
    /// that terminates TLS, the URL uses HTTPS on the default port.
    public URI portal() {
        return portal(http.listen.getFirst().port());
    }

    /// @param port the port on which Carrel listens
    public URI portal(int port) {
        if (http.publicUrl.isPresent()) return http.publicUrl.get();
        String host = http.hosts.isEmpty() ? "localhost" : http.hosts.getFirst();
        if (http.tls.isEmpty() && !http.hosts.isEmpty() && !http.trustedProxies.isEmpty())
            return URI.create("https://" + host);
        boolean isDefaultPort = port == (http.tls.isPresent() ? 443 : 80);
        return URI.create((http.tls.isPresent() ? "https://" : "http://") + host + (isDefaultPort ? "" : ":" + port));
    }

    /// Returns a copy with a different maximum number of sessions.
    public Settings withMaxSessions(int maxSessions) {
        Node capped = new Node(
                node.name(), node.capacity().withSessions(maxSessions), node.labels(), node.roles(), node.docker());
        return with(capped, cluster, catalog, sections);
    }

    public Settings withDocker(DockerSettings docker) {
        return with(
                new Node(node.name(), node.capacity(), node.labels(), node.roles(), docker),
                cluster,
                catalog,
                sections);
    }

    public Settings withCluster(ClusterSettings other) {
        return with(node, other, catalog, sections);
    }

    public Settings withApps(List<App> apps) {
        return with(node, cluster, new Catalog(apps, catalog.machines, catalog.groups, catalog.branding), sections);
    }

    public Settings withMachines(List<MachineApp> machines) {
        return with(node, cluster, new Catalog(catalog.apps, machines, catalog.groups, catalog.branding), sections);
    }

    public <T> Settings with(SettingsSection<T> section, T value) {
        Map<SettingsSection<?>, Object> all = new HashMap<>(sections);
        all.put(section, value);
        return with(node, cluster, catalog, all);
    }

    /// Returns a copy without the reloadable settings. The remaining settings change only when Carrel restarts.
    Settings withoutReloadable() {
        Map<SettingsSection<?>, Object> fixed = new HashMap<>(sections);
        fixed.keySet().removeIf(SettingsSection::isReloadable);
        return with(node, cluster, new Catalog(List.of(), List.of(), GroupRules.NONE, Branding.DEFAULT), fixed);
    }

    private Settings with(
            Node node, ClusterSettings cluster, Catalog catalog, Map<SettingsSection<?>, Object> sections) {
        return new Settings(http, signIn, node, cluster, storage, sessions, operations, catalog, defaults, sections);
    }

    /// How clients reach this node.
    /// @param listen the addresses on which the gateway listens, at least one
    /// @param hosts the portal's host names in lower case, in addition to localhost and the machine's own addresses
    /// @param publicUrl the portal's public URL, if it cannot be derived; see [#portal()]
    /// @param contentDomain the wildcard domain for session origins, without `*.`, or empty for path mode
    /// @param contentHost the host name for editors, which can be set only in path mode
    /// @param insecure whether the administrator allows plain HTTP from other machines
    /// @param tls the source of the listener's certificate, or empty for plain HTTP
    /// @param trustedProxies the proxies whose `X-Forwarded-…` headers are trusted
    public record Http(
            List<Listen> listen,
            List<String> hosts,
            Optional<URI> publicUrl,
            Optional<String> contentDomain,
            Optional<String> contentHost,
            boolean insecure,
            Optional<Tls> tls,
            List<AddressRange> trustedProxies,
            Limits limits) {
        public Http {
            require(!listen.isEmpty(), "at least one listen address is required");
            listen = List.copyOf(listen);
            hosts = List.copyOf(hosts);
            trustedProxies = List.copyOf(trustedProxies);
        }

        /// Returns the names that the listener's certificate must cover.
        public List<String> certificateNames() {
            List<String> names = new ArrayList<>(hosts);
            contentHost.ifPresent(names::add);
            contentDomain.filter(domain -> !domain.equals("localhost")).ifPresent(domain -> names.add("*." + domain));
            return names;
        }
    }

    /// How users sign in.
    /// @param usersFile the file of user names, password hashes and groups
    /// @param providers the identity providers, at most 16
    public record SignIn(Path usersFile, List<ProviderSettings> providers) {
        public SignIn {
            providers = List.copyOf(providers);
        }
    }

    /// Where this node stores its files.
    /// @param appsDirectory the directory in which each subdirectory becomes an app
    /// @param stateDirectory the directory for data that must survive a restart
    /// @param runDirectory the directory for sockets, whose path must be short because Unix socket paths are
    ///     limited to 100 bytes
    /// @param sharedHomes the location of home directories on a shared file system, or empty if each node stores
    ///     its own
    public record Storage(Path appsDirectory, Path stateDirectory, Path runDirectory, Optional<Path> sharedHomes) {}

    /// The system accounts and the logs of sessions.
    /// @param accounts the mapping from users to the system accounts under which their sessions run
    /// @param sessionLogs the settings for the logs of ended sessions
    /// @param hasPrivatePorts whether sessions are kept from connecting to the ports of other users' sessions
    /// @param hasPreviews whether editors serve the ports of their users, where those ports are private
    /// @param hasDiskGuard whether sessions that use up the reserve of a disk are stopped
    /// @param hasPrivateTmp whether each session has its own `/tmp`
    /// @param extraUids the uids that Carrel assigns after its first range is used up
    /// @param hasEditorSettings whether editors load all of their own settings files
    public record Sessions(
            SystemAccountMapping accounts,
            Optional<String> pamService,
            SessionLogSettings sessionLogs,
            boolean hasPrivatePorts,
            boolean hasPreviews,
            boolean hasDiskGuard,
            boolean hasPrivateTmp,
            Optional<UidRange> extraUids,
            boolean hasEditorSettings,
            ProxySharing httpProxy) {}

    /// Which of Carrel's own proxy variables sessions get.
    public enum ProxySharing {
        NONE,
        /// Only the URLs that contain no password.
        ANONYMOUS,
        ALL
    }

    /// How the server process stops, logs and sends email.
    /// @param drain how long a shutdown waits for requests in flight
    /// @param upgradeDrain how long the old process waits for requests in flight after a hot restart, at most one
    ///     day
    /// @param mail the server for outgoing email
    public record Operations(Duration drain, Duration upgradeDrain, LogFormat log, Optional<MailSettings> mail) {}

    /// What the portal offers to users. Changes apply without a restart.
    /// @param apps the apps defined in the settings file, at most 500 together with `machines`
    /// @param machines the apps in the settings file that give each user a machine from a pool
    /// @param groups the limits for the members of each group
    /// @param branding the organization's branding of the portal
    public record Catalog(List<App> apps, List<MachineApp> machines, GroupRules groups, Branding branding) {
        public Catalog {
            apps = List.copyOf(apps);
            machines = List.copyOf(machines);
        }
    }

    /// The source of the listener's certificate.
    public sealed interface Tls {
        /// @param certificate the certificate chain, in any format that `ServerKey` reads
        /// @param key the private key, without a password
        record PemFiles(Path certificate, Path key) implements Tls {}

        /// A feature reads `tls.acme` and provides the certificate.
        record Automatic() implements Tls {}
    }

    /// @param host an IP address, or `localhost`
    /// @param port the port from 1 to 65535, or 0 for any free port
    public record Listen(String host, int port) {
        public Listen {
            require(port >= 0 && port < 65536, "invalid port: " + port);
        }

        /// Parses an address such as `127.0.0.1:8080`, `[::1]:8080` or `0.0.0.0:80`. A port alone means that
        /// port on loopback.
        public static Listen of(String text) {
            String errorMessage = "must be an address and a port such as 127.0.0.1:8080, not \""
                    + SettingsTree.forDisplay(text) + "\"";
            if (text.matches("\\d{1,5}") && Integer.parseInt(text) < 65536)
                return new Listen("127.0.0.1", Integer.parseInt(text));
            int colon = text.lastIndexOf(':');
            String port = text.substring(colon + 1);
            if (colon < 1 || !port.matches("\\d{1,5}") || Integer.parseInt(port) > 65535)
                throw new IllegalArgumentException(errorMessage);
            String host = text.substring(0, colon);
            boolean bracketed = host.startsWith("[") && host.endsWith("]");
            if (bracketed) host = host.substring(1, host.length() - 1);
            if (host.indexOf(':') >= 0 && !bracketed)
                throw new IllegalArgumentException(errorMessage + "; put an IPv6 address in square brackets");
            if (!host.equals("localhost") && literal(host).isEmpty()) throw new IllegalArgumentException(errorMessage);
            return new Listen(host, Integer.parseInt(port));
        }

        public boolean isLoopback() {
            return host.equals("localhost")
                    || literal(host).map(InetAddress::isLoopbackAddress).orElse(false);
        }

        /// Returns the IP address without a DNS lookup.
        /// @throws IllegalStateException if the host is invalid, which cannot happen for an instance created by
        ///     `of`
        public InetAddress address() {
            return literal(host.equals("localhost") ? "127.0.0.1" : host)
                    .orElseThrow(() -> new IllegalStateException("invalid IP address: " + host));
        }

        @Override
        public String toString() {
            return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
        }
    }

    /// @param capacity the total resources that sessions may use on this node
    /// @param labels the labels that apps can require, at most 32
    /// @param roles at least one role; a node starts sessions only as `agent`, and serves users only as `gateway`
    /// @param docker the settings for container apps
    public record Node(
            NodeName name, Capacity capacity, Map<String, String> labels, Set<Role> roles, DockerSettings docker) {
        public static final Set<Role> ALL_ROLES = Set.of(Role.AGENT, Role.GATEWAY);

        public Node {
            labels = Map.copyOf(labels);
            roles = Set.copyOf(roles);
            require(!roles.isEmpty(), "a node must have at least one role");
        }

        public Node(NodeName name, Capacity capacity) {
            this(name, capacity, Map.of(), ALL_ROLES);
        }

        public Node(NodeName name, Capacity capacity, Map<String, String> labels, Set<Role> roles) {
            this(name, capacity, labels, roles, DockerSettings.DEFAULT);
        }

        /// Returns the name of the engine that runs all of this node's sessions, if any.
        public Optional<String> engine() {
            return capacity.engine();
        }
    }

    /// The limits of the gateway and the agent. Sizes are in bytes.
    /// @param headBytes the maximum size of the request line and headers of one request
    /// @param headers the maximum number of headers in one request
    /// @param connections the maximum total number of client connections
    /// @param connectionsPerAddress the maximum number of connections from one client address
    /// @param headTimeout the maximum time from the first to the last byte of a request head
    /// @param bodyIdleTimeout the maximum pause while a body is being sent
    /// @param keepAlive the maximum time between two requests on a connection
    /// @param connectTimeout the timeout for connecting to a session
    /// @param responseIdleTimeout the maximum wait for the next byte of a response, which must allow for long
    ///     polling
    /// @param pageBodyBytes the maximum body size of a request to Carrel's own pages and API
    /// @param websocketFrameBytes the maximum size of one WebSocket frame
    /// @param logBytes the size at which a session's log is rotated
    /// @param diskReserveBytes the free disk space below which no session is started
    /// @param visitors the limits for anonymous visitors
    public record Limits(
            int headBytes,
            int headers,
            int connections,
            int connectionsPerAddress,
            Duration headTimeout,
            Duration bodyIdleTimeout,
            Duration keepAlive,
            Duration connectTimeout,
            Duration responseIdleTimeout,
            int pageBodyBytes,
            int websocketFrameBytes,
            long logBytes,
            long diskReserveBytes,
            VisitorLimits visitors) {
        public static final Limits DEFAULT = new Limits(
                32 << 10,
                100,
                10_000,
                1_000,
                Duration.ofSeconds(10),
                Duration.ofSeconds(60),
                Duration.ofSeconds(75),
                Duration.ofSeconds(5),
                Duration.ofHours(1),
                1 << 20,
                64 << 20,
                10L << 20,
                64L << 20,
                VisitorLimits.DEFAULT);
    }

    public enum LogFormat {
        /// Human-readable text.
        PLAIN,
        /// One JSON object per line.
        JSON
    }

    /// Parses an address range such as `10.0.0.0/8`, or a single IP address. Host names are rejected.
    public static AddressRange network(String text) {
        String errorMessage =
                "must be an address or a range such as 10.0.0.0/8, not \"" + SettingsTree.forDisplay(text) + "\"";
        int slash = text.indexOf('/');
        Optional<byte[]> address =
                literal(slash < 0 ? text : text.substring(0, slash)).map(InetAddress::getAddress);
        String bits = slash < 0 ? "" : text.substring(slash + 1);
        if (address.isEmpty() || slash >= 0 && !bits.matches("\\d{1,3}"))
            throw new IllegalArgumentException(errorMessage);
        int maxBits = address.get().length * 8;
        int wantedBits = slash < 0 ? maxBits : Integer.parseInt(bits);
        if (wantedBits > maxBits) throw new IllegalArgumentException(errorMessage);
        return AddressRange.of(address.get(), wantedBits);
    }

    private static Optional<InetAddress> literal(String text) {
        try {
            return Optional.of(InetAddress.ofLiteral(text));
        } catch (IllegalArgumentException invalid) {
            return Optional.empty();
        }
    }
}
