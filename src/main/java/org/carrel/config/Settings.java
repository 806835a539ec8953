package org.carrel.config;

import static org.carrel.domain.Require.require;

import java.net.InetAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.base.mail.MailSettings;
import org.carrel.base.yaml.SettingsTree;
import org.carrel.cluster.trust.Role;
import org.carrel.domain.app.App;
import org.carrel.domain.app.MachineApp;
import org.carrel.domain.machine.AddressRange;
import org.carrel.domain.machine.Capacity;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.portal.Branding;
import org.carrel.domain.quota.GroupRules;
import org.carrel.domain.user.AccountRule;
import org.carrel.domain.visitor.VisitorLimits;
import org.carrel.feature.alerts.NotifySettings;
import org.carrel.feature.backup.service.BackupSettings;
import org.carrel.feature.compat.FaceSettings;
import org.carrel.feature.homes.model.ReplicaLimits;
import org.carrel.feature.notices.Notice;
import org.carrel.feature.pools.service.PoolSettings;
import org.carrel.feature.publishing.model.PublishingRules;
import org.carrel.feature.usage.LedgerSettings;

/// The whole of `carrel.yaml`, checked, with every default filled in. `docs/guide/config.md` leads to
/// what each key means.
/// @param listen          where the gateway listens, at least one
/// @param hosts           more names the portal answers to, lower case; localhost and own addresses always count
/// @param publicUrl       where browsers reach the portal, if that cannot be derived; see [#portal()]
/// @param contentDomain   below which each session has its own origin, without `*.`; empty: path mode
/// @param usersFile       names, hashed passwords and groups
/// @param providers       ways to sign in beside it, at most 16
/// @param insecure        plain http from other machines is accepted, knowingly
/// @param tls             certificate and key of the listener; empty: plain http
/// @param trustedProxies  whose `X-Forwarded-…` is believed
/// @param appsDirectory   a directory dropped there becomes an app
/// @param stateDirectory  what must outlive a restart
/// @param runDirectory    sockets; short, because the path of a unix socket is at most 100 bytes
/// @param sharedHomes     where users' files lie on every machine alike; empty: each machine has its own
/// @param accounts        with which accounts of the machine users' sessions run
/// @param replicas        of homes, on a second machine; empty: this one makes and keeps none
/// @param cluster         how other nodes are found, where there is a cluster key
/// @param faces           older systems whose words are spoken too
/// @param pools           of rented machines, managed by this node
/// @param drain           how long a stop waits for requests in flight
/// @param upgradeDrain    how long they may take to end in a program whose place was taken; at most a day
/// @param apps            those written in the file, by id; at most 500, with the next
/// @param machines        the same of those whose users get a machine of a pool
/// @param groups          what holds for their members
/// @param ledger          how account is kept of who used what
/// @param notification    how administrators hear of a machine that fell silent
/// @param mail            the server that sends mails
/// @param backup          made by this node, of the whole cluster
/// @param publishing      who may publish apps, and what those may take
/// @param sessionLogs     what becomes of them when sessions have ended
/// @param branding        the house whose portal it is
/// @param notices         what all users are told, at most 20
public record Settings(
        List<Listen> listen,
        List<String> hosts,
        Optional<URI> publicUrl,
        Optional<String> contentDomain,
        Path usersFile,
        List<ProviderSettings> providers,
        Node node,
        ClusterSettings cluster,
        FaceSettings faces,
        List<PoolSettings> pools,
        Limits limits,
        Duration drain,
        Duration upgradeDrain,
        LogFormat log,
        boolean insecure,
        Optional<Tls> tls,
        List<AddressRange> trustedProxies,
        Path appsDirectory,
        Path stateDirectory,
        Path runDirectory,
        Optional<Path> sharedHomes,
        AccountRule accounts,
        Optional<String> pamService,
        Optional<ReplicaLimits> replicas,
        List<App> apps,
        List<MachineApp> machines,
        GroupRules groups,
        LedgerSettings ledger,
        NotifySettings notification,
        Optional<MailSettings> mail,
        Optional<BackupSettings> backup,
        PublishingRules publishing,
        SessionLogSettings sessionLogs,
        Branding branding,
        List<Notice> notices) {
    /// a long download, say
    public static final Duration UPGRADE_DRAIN = Duration.ofHours(1);

    public Settings {
        require(!listen.isEmpty(), "at least one listen address is required");
        listen = List.copyOf(listen);
        hosts = List.copyOf(hosts);
        providers = List.copyOf(providers);
        trustedProxies = List.copyOf(trustedProxies);
        pools = List.copyOf(pools);
        apps = List.copyOf(apps);
        machines = List.copyOf(machines);
        notices = List.copyOf(notices);
    }

    /// The portal as browsers reach it, never as a request says it: behind a proxy that has the certificate, that is by
    /// https at its usual port.
    public URI portal() {
        return portal(listen.getFirst().port());
    }

    /// @param port that Carrel listens on
    public URI portal(int port) {
        if (publicUrl.isPresent()) return publicUrl.get();
        String host = hosts.isEmpty() ? "localhost" : hosts.getFirst();
        if (tls.isEmpty() && !hosts.isEmpty() && !trustedProxies.isEmpty()) return URI.create("https://" + host);
        boolean usual = port == (tls.isPresent() ? 443 : 80);
        return URI.create((tls.isPresent() ? "https://" : "http://") + host + (usual ? "" : ":" + port));
    }

    /// The same with another cap on sessions.
    public Settings withSessions(int most) {
        Capacity capacity = node.capacity();
        Node capped = new Node(
                node.name(),
                new Capacity(capacity.total(), most, capacity.starts()),
                node.labels(),
                node.roles(),
                node.docker());
        return with(capped, cluster, apps, machines, groups);
    }

    /// The same with another address for other nodes.
    public Settings withCluster(ClusterSettings other) {
        return with(node, other, apps, machines, groups);
    }

    /// The same but for the apps.
    public Settings withApps(List<App> others) {
        return with(node, cluster, others, machines, groups);
    }

    /// Without what a reload can change.
    Settings lasting() {
        return with(node, cluster, List.of(), List.of(), GroupRules.NONE, Branding.USUAL, List.of());
    }

    private Settings with(
            Node node, ClusterSettings cluster, List<App> apps, List<MachineApp> machines, GroupRules groups) {
        return with(node, cluster, apps, machines, groups, branding, notices);
    }

    private Settings with(
            Node node,
            ClusterSettings cluster,
            List<App> apps,
            List<MachineApp> machines,
            GroupRules groups,
            Branding branding,
            List<Notice> notices) {
        return new Settings(
                listen,
                hosts,
                publicUrl,
                contentDomain,
                usersFile,
                providers,
                node,
                cluster,
                faces,
                pools,
                limits,
                drain,
                upgradeDrain,
                log,
                insecure,
                tls,
                trustedProxies,
                appsDirectory,
                stateDirectory,
                runDirectory,
                sharedHomes,
                accounts,
                pamService,
                replicas,
                apps,
                machines,
                groups,
                ledger,
                notification,
                mail,
                backup,
                publishing,
                sessionLogs,
                branding,
                notices);
    }

    /// Two PEM files.
    /// @param certificate the server's own first, then those above it
    /// @param key         PKCS #8, without a password
    public record Tls(Path certificate, Path key) {}

    /// @param host a literal address, or `localhost`
    /// @param port 0 to 65535; 0: any free one
    public record Listen(String host, int port) {
        public Listen {
            require(port >= 0 && port < 65536, "invalid port: " + port);
        }

        /// `127.0.0.1:8080`, `[::1]:8080`, `0.0.0.0:80`, or only a port, which means loopback
        public static Listen of(String text) {
            String wanted =
                    "must be an address and a port such as 127.0.0.1:8080, not \"" + SettingsTree.shown(text) + "\"";
            if (text.matches("\\d{1,5}") && Integer.parseInt(text) < 65536)
                return new Listen("127.0.0.1", Integer.parseInt(text));
            int colon = text.lastIndexOf(':');
            String port = text.substring(colon + 1);
            if (colon < 1 || !port.matches("\\d{1,5}") || Integer.parseInt(port) > 65535)
                throw new IllegalArgumentException(wanted);
            String host = text.substring(0, colon);
            boolean bracketed = host.startsWith("[") && host.endsWith("]");
            if (bracketed) host = host.substring(1, host.length() - 1);
            if (host.indexOf(':') >= 0 && !bracketed)
                throw new IllegalArgumentException(wanted + "; put an IPv6 address in square brackets");
            if (!host.equals("localhost") && literal(host).isEmpty()) throw new IllegalArgumentException(wanted);
            return new Listen(host, Integer.parseInt(port));
        }

        public boolean isLoopback() {
            return host.equals("localhost")
                    || literal(host).map(InetAddress::isLoopbackAddress).orElse(false);
        }

        /// Never asks a name server. @throws IllegalStateException never for what `of` made
        public InetAddress address() {
            return literal(host.equals("localhost") ? "127.0.0.1" : host)
                    .orElseThrow(() -> new IllegalStateException("invalid IP address: " + host));
        }

        @Override
        public String toString() {
            return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
        }
    }

    /// @param capacity what sessions may have of this machine together
    /// @param labels   for apps that need them, at most 32
    /// @param roles    at least one: without `agent` no session begins there, without `gateway` it serves
    ///                 nobody
    /// @param docker   for apps that come in containers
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
            this(name, capacity, labels, roles, DockerSettings.USUAL);
        }
    }

    /// Bounds of the gateway and the agent. Sizes in bytes.
    /// @param headBytes            request line and headers of one request
    /// @param headers              their number
    /// @param connections          of browsers, all together
    /// @param connectionsPerAddress of one browser's address
    /// @param headTimeout          from the first byte of a head to its last
    /// @param bodySilence          without a byte of a body that is being sent
    /// @param keepAlive            between two requests on a connection
    /// @param connectTimeout       to a session
    /// @param answerSilence        without a byte of an answer that is awaited; long, because of long polls
    /// @param pageBodyBytes        of a request to our own pages and API
    /// @param websocketFrameBytes  of one frame
    /// @param logBytes             of a session's log before it is rotated
    /// @param diskReserveBytes     free space below which no session is started
    /// @param visitors             people without an account
    public record Limits(
            int headBytes,
            int headers,
            int connections,
            int connectionsPerAddress,
            Duration headTimeout,
            Duration bodySilence,
            Duration keepAlive,
            Duration connectTimeout,
            Duration answerSilence,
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
        /// for people
        PLAIN,
        /// one object on a line
        JSON
    }

    /// A range of addresses, for example `10.0.0.0/8`, or one address; names are refused.
    public static AddressRange network(String text) {
        String wanted = "must be an address or a range such as 10.0.0.0/8, not \"" + SettingsTree.shown(text) + "\"";
        int slash = text.indexOf('/');
        Optional<byte[]> address =
                literal(slash < 0 ? text : text.substring(0, slash)).map(InetAddress::getAddress);
        String bits = slash < 0 ? "" : text.substring(slash + 1);
        if (address.isEmpty() || slash >= 0 && !bits.matches("\\d{1,3}")) throw new IllegalArgumentException(wanted);
        int most = address.get().length * 8;
        int wantedBits = slash < 0 ? most : Integer.parseInt(bits);
        if (wantedBits > most) throw new IllegalArgumentException(wanted);
        return AddressRange.of(address.get(), wantedBits);
    }

    private static Optional<InetAddress> literal(String text) {
        try {
            return Optional.of(InetAddress.ofLiteral(text));
        } catch (IllegalArgumentException notOne) {
            return Optional.empty();
        }
    }
}
