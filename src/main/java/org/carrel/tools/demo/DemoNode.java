package org.carrel.tools.demo;

import static org.carrel.domain.Require.require;

import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.carrel.config.ClusterSettings;
import org.carrel.domain.membership.Candidate;
import org.carrel.domain.placement.PlacementStrategy;

/// One node of the demo. Each node has its own loopback address, so that the nodes connect as separate machines would.
/// @param number the node's position in the demo, counting from 1. Node 1 is the node that users start and connect to
/// @param nodeCount the number of nodes, at most 5; a single node does not form a cluster
public record DemoNode(int number, int nodeCount) {
    public static final int MAX_NODES = 5;
    private static final int DEFAULT_PORT = 8080;
    /// The number of port pairs (peer port and membership port) available to demos. A demo's HTTP port, modulo this
    /// number, determines its pair. The number is prime, so that HTTP ports such as 8080 and 18080 get different
    /// pairs.
    ///
    /// All pairs are far below Linux's ephemeral port range. In that range, an outgoing connection could occupy a
    /// node's port.
    private static final int PORT_PAIRS = 2269;

    public static final DemoNode STANDALONE = new DemoNode(1, 1);

    public DemoNode {
        require(
                nodeCount >= 1 && nodeCount <= MAX_NODES,
                "the demo can have 1 to " + MAX_NODES + " nodes, not " + nodeCount);
        require(
                number >= 1 && number <= nodeCount,
                "the node number is " + number + ", but must be from 1 to " + nodeCount);
    }

    public String name() {
        return "n" + number;
    }

    public boolean isFirst() {
        return number == 1;
    }

    public InetAddress address() {
        return addressOf(number);
    }

    /// Returns all nodes except the first.
    public List<DemoNode> others() {
        return IntStream.rangeClosed(2, nodeCount)
                .mapToObj(each -> new DemoNode(each, nodeCount))
                .toList();
    }

    /// Returns this node's HTTP port.
    /// @param first the HTTP port of the first node
    public int port(int first) {
        return first + number - 1;
    }

    /// @param port the HTTP port of the first node. The cluster ports are derived from it, so that two demos on one
    ///     machine do not conflict
    ClusterSettings cluster(Path key, int port) {
        int portOffset = portOffset(port);
        List<Candidate> peers = IntStream.rangeClosed(1, nodeCount)
                .filter(each -> each != number)
                .mapToObj(each ->
                        new Candidate(addressOf(each).getHostAddress(), Candidate.DEFAULT_PEER_PORT + portOffset))
                .toList();
        return new ClusterSettings(
                "demo",
                key,
                Optional.of(address()),
                Candidate.DEFAULT_PEER_PORT + portOffset,
                ClusterSettings.DEFAULT_MEMBERSHIP_PORT + portOffset,
                peers,
                Optional.empty(),
                ClusterSettings.Mdns.OFF,
                PlacementStrategy.SPREAD);
    }

    private static int portOffset(int port) {
        return 2 * (Math.max(0, port - DEFAULT_PORT) % PORT_PAIRS);
    }

    private static InetAddress addressOf(int number) {
        return InetAddress.ofLiteral("127.0.0." + number);
    }
}
