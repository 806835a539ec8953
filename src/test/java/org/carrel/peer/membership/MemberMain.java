package org.carrel.peer.membership;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import org.carrel.cluster.trust.ClusterTrust;
import org.carrel.cluster.trust.MutualTls;
import org.carrel.cluster.trust.Role;
import org.carrel.cluster.view.MachineReading;
import org.carrel.cluster.view.NodeFacts;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.SessionCounts;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.ViewPublisher;
import org.carrel.config.ClusterSettings;
import org.carrel.domain.app.AppId;
import org.carrel.domain.machine.Capacity;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.membership.Candidate;
import org.carrel.domain.node.Metadata;
import org.carrel.domain.placement.PlacementStrategy;

/// Runs only the membership part of a node, for tests with several JVMs. The process exits when its standard input is
/// closed.
///
/// Prints a line whenever its view changes: `<wall millis> <member or alone> <island> n2=up n3=unreachable …`.
///
/// The arguments are the node's name, number and address, the mDNS mode (on or off), a state directory next to the
/// cluster key's directory, and the peers to contact.
public final class MemberMain {
    private MemberMain() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        NodeName name = new NodeName(arguments[0]);
        InetAddress address = InetAddress.ofLiteral(arguments[2]);
        List<Candidate> peers = new ArrayList<>();
        for (int i = 5; i < arguments.length; i++) peers.add(Candidate.of(arguments[i]));
        try (ViewPublisher own = new ViewPublisher();
                ClusterViews views = new ClusterViews(own);
                ClusterTrust trust = ClusterTrust.open(
                        Path.of(arguments[4]).resolveSibling("key"),
                        Path.of(arguments[4]),
                        Set.of(Role.AGENT),
                        InstantSource.system());
                PlainSocketProbes probes = PlainSocketProbes.listen(address, Candidate.DEFAULT_PEER_PORT)) {
            own.publish(view(name));
            Membership membership = Membership.open(new Membership.Parts(
                    new Membership.Self(trust.node(), name, Candidate.DEFAULT_PEER_PORT),
                    new ClusterSettings(
                            "test",
                            Path.of("/"),
                            Optional.of(address),
                            Candidate.DEFAULT_PEER_PORT,
                            ClusterSettings.DEFAULT_MEMBERSHIP_PORT,
                            peers,
                            Optional.empty(),
                            arguments[3].equals("on") ? ClusterSettings.Mdns.ON : ClusterSettings.Mdns.OFF,
                            PlacementStrategy.SPREAD),
                    new Membership.Network(
                            new MdnsNames(new byte[32]), probes, Optional.of(engines(trust.mutual(Role.ALL)))),
                    Path.of(arguments[4]),
                    own,
                    views,
                    () -> new Membership.Advertisement(
                            Map.of("of", name.value()), Set.of(new AppId("hello")), Set.of(), "", Set.of()),
                    InstantSource.system()));
            probes.setAnswerer(membership);
            Thread.ofPlatform().daemon().start(() -> printChanges(membership, views));
            readCommands(membership);
            membership.close();
        }
    }

    private static TlsEngines.Source engines(MutualTls mutual) {
        return new TlsEngines.Source() {
            @Override
            public SSLEngine engine(boolean client, String host, int port, BooleanSupplier isStale) {
                return mutual.engine(client, host, port, isStale);
            }

            @Override
            public boolean isTrusted(SSLSession session) {
                return mutual.peer(session).isPresent();
            }
        };
    }

    /// Reads commands until standard input is closed. The only command is `forget NODE`.
    private static void readCommands(Membership membership) throws IOException {
        byte[] line = new byte[256];
        int count;
        while ((count = System.in.read(line)) >= 0) {
            String command = new String(line, 0, count, StandardCharsets.UTF_8).strip();
            if (command.startsWith("forget "))
                System.out.println("forgot "
                        + membership
                                .forget(new NodeName(command.substring(7)))
                                .getClass()
                                .getSimpleName());
        }
    }

    private static void printChanges(Membership membership, ClusterViews views) {
        String last = "";
        try {
            while (true) {
                String now = describeView(membership, views);
                if (!now.equals(last)) System.out.println(System.currentTimeMillis() + " " + now);
                last = now;
                TimeUnit.MILLISECONDS.sleep(20);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static String describeView(Membership membership, ClusterViews views) {
        Map<String, String> all = new TreeMap<>();
        for (OtherNode node : views.current().others().values())
            all.put(node.name().value(), node.state().word() + (node.hint().isPresent() ? "" : "?"));
        StringBuilder text = new StringBuilder(membership.isMember() ? "member" : "alone");
        text.append(' ').append(membership.island().isEmpty() ? "-" : membership.island());
        all.forEach((name, state) -> text.append(' ').append(name).append('=').append(state));
        return text.toString();
    }

    private static View view(NodeName name) {
        NodeFacts facts = new NodeFacts(
                name,
                "test",
                InstantSource.system().instant(),
                new Capacity(new Resources(4000, 8L << 30), 10, 2),
                Resources.NONE,
                Optional.empty(),
                SessionCounts.NONE,
                false,
                new MachineReading(1, 1, 2, 0.5),
                "none",
                Metadata.NONE,
                List.of());
        return new View(1, Map.of(), Map.of(), List.of(facts));
    }
}
