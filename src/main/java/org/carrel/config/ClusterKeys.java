package org.carrel.config;

import static org.carrel.base.yaml.ValueType.constantOf;
import static org.carrel.base.yaml.ValueType.durationOrNever;
import static org.carrel.base.yaml.ValueType.flag;
import static org.carrel.base.yaml.ValueType.listOf;
import static org.carrel.base.yaml.ValueType.number;
import static org.carrel.base.yaml.ValueType.oneOf;
import static org.carrel.base.yaml.ValueType.parsedBy;
import static org.carrel.base.yaml.ValueType.section;
import static org.carrel.base.yaml.ValueType.text;

import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import org.carrel.base.yaml.Setting;
import org.carrel.base.yaml.SettingScope;
import org.carrel.cluster.PeerUrl;
import org.carrel.domain.membership.Candidate;
import org.carrel.domain.placement.PlacementStrategy;

/// Declares the `cluster` section.
final class ClusterKeys {
    private static final ClusterSettings DEFAULTS = ClusterSettings.defaults(Path.of("key"));
    private static final Map<String, PlacementStrategy> STRATEGIES = Map.of(
            "spread",
            PlacementStrategy.SPREAD,
            "fewest-sessions",
            PlacementStrategy.FEWEST_SESSIONS,
            "pack",
            PlacementStrategy.PACK);

    static final Setting<Void> CLUSTER = Setting.of("cluster", section())
            .scope(SettingScope.LOCAL)
            .help("How this node finds and reaches other nodes.");
    static final Setting<String> KEY = CLUSTER.declare("key", text())
            .describeDefault("`/etc/carrel/key`")
            .help("The directory that contains the cluster key.");
    static final Setting<String> NAME = CLUSTER.declare("name", parsedBy(SettingsReader::clusterName))
            .byDefault(DEFAULTS.name())
            .help("The name of the cluster, 1 to 40 characters from `a-z 0-9 -`. Use different names for"
                    + " clusters that share a network.");
    static final Setting<InetAddress> ADDRESS = CLUSTER.declare("address", parsedBy(SettingsReader::address))
            .describeDefault("the address of the interface with the default route")
            .help("The IP address at which other nodes reach this node.");
    static final Setting<Integer> PEER_PORT = CLUSTER.declare("door", number(1, 65535))
            .byDefault(DEFAULTS.peerPort())
            .help("The peer port, on which this node accepts connections from other nodes. If `cluster.address`"
                    + " is set, the node listens only on that address. Otherwise, the node listens on all"
                    + " interfaces.");
    static final Setting<Integer> PORT = CLUSTER.declare("port", number(1, 65535))
            .byDefault(DEFAULTS.port())
            .help("The port for cluster membership traffic.");
    static final Setting<ClusterSettings.Mdns> MDNS = CLUSTER.declare("mdns", constantOf(ClusterSettings.Mdns.class))
            .byDefault(DEFAULTS.mdns())
            .help("Whether the node discovers other nodes with multicast DNS: `on`, `off` or `auto`. If the"
                    + " value is `auto`, discovery is on unless the node uses a loopback address.");
    static final Setting<List<Candidate>> PEERS = CLUSTER.declare("peers", listOf(parsedBy(Candidate::of)))
            .help("The addresses of other nodes, such as `n2` or `10.0.0.3:7443`. Use this setting on networks"
                    + " without multicast. At least one of the listed nodes must be running.");
    static final Setting<String> PEERS_FILE = CLUSTER.declare("peers-file", text())
            .help("A file with additional node addresses, one per line. Carrel reloads this file when it"
                    + " changes.");
    static final Setting<PlacementStrategy> STRATEGY = CLUSTER.declare(
                    "strategy", oneOf(new TreeSet<>(STRATEGIES.keySet())).map(STRATEGIES::get))
            .byDefault(DEFAULTS.strategy(), "spread")
            .scope(SettingScope.SHARED)
            .help("How Carrel selects the node for a new session. `spread` selects the node with the most free"
                    + " capacity. `fewest-sessions` selects the node with the fewest sessions. `pack` concentrates"
                    + " sessions on as few nodes as possible. It selects the busiest node that is still below 90% of"
                    + " its capacity.");
    static final Setting<Optional<Duration>> ELSEWHERE_AFTER = CLUSTER.declare("elsewhere-after", durationOrNever())
            .byDefault(DEFAULTS.failoverDelay())
            .scope(SettingScope.SHARED)
            .help("How long Carrel waits for an unreachable node before it replaces that node's sessions. After"
                    + " this time, a user who opens the app automatically gets a new session on another node."
                    + " `never` turns automatic replacement off. For apps that save users' files, Carrel always asks"
                    + " the user first.");
    static final Setting<Boolean> ALLOW_DIFFERENCES = CLUSTER.declare("allow-differences", flag())
            .byDefault(false)
            .help("If `true`, **Needs attention** does not report that this node's [settings or apps"
                    + " differ](config.md#shared-and-local-settings) from those of other nodes.");
    static final Setting<Void> WEB =
            CLUSTER.declare("web", section()).help("Connections between nodes through an HTTP proxy.");
    static final Setting<Boolean> WEB_ACCEPTS_PEERS = WEB.declare("door", flag())
            .byDefault(false)
            .help("If `true`, this node also accepts connections from other nodes on its public port, at"
                    + " `/.carrel/door`. Use this setting to [reach a node through an HTTP"
                    + " proxy](cluster.md#reach-a-node-through-an-http-proxy).");
    static final Setting<List<PeerUrl>> WEB_PEER_URLS = WEB.declare("doors", listOf(parsedBy(PeerUrl::of)))
            .help("The URLs of other nodes that have `cluster.web.door: true`, such as"
                    + " `[wss://proxy.example/n3]`.");

    private ClusterKeys() {}
}
