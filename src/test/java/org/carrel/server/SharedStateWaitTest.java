package org.carrel.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.carrel.auth.file.PasswordHash;
import org.carrel.auth.file.UsersFileContent;
import org.carrel.base.Closer;
import org.carrel.cluster.trust.ClusterKey;
import org.carrel.cluster.trust.ClusterName;
import org.carrel.config.Settings;
import org.carrel.config.SettingsFixture;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.UserId;
import org.carrel.main.Features;
import org.carrel.support.FreePort;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A starting gateway that saw only itself would take over the jobs of all other gateways (ADR 106).
@Tag("slow")
class SharedStateWaitTest {
    @TempDir
    Path directory;

    private int peerPort;

    @Test
    void a_starting_gateway_knows_the_other_gateways_before_it_claims_a_job() throws Exception {
        peerPort = FreePort.next();
        ClusterKey.create(directory.resolve("key"), new ClusterName("lab"), Instant.now());
        try (Closer closer = new Closer()) {
            start(1, "", closer).awaitSharedState().run();
            RunningNode second = start(2, "'127.0.206.1:" + peerPort + "'", closer);
            second.awaitSharedState().run();
            assertThat(second.cluster().gateways().reachable())
                    .map(NodeName::value)
                    .containsExactlyInAnyOrder("n1", "n2");
        }
    }

    private RunningNode start(int number, String peers, Closer closer) throws Exception {
        Path own = Files.createDirectory(directory.resolve("n" + number));
        SettingsFixture file = new SettingsFixture(own)
                .file("""
                    listen: 127.0.0.1:0
                    run-directory: run
                    node: {name: n%d, docker: {socket: none.sock}}
                    cluster: {key: ../key, address: 127.0.206.%d, door: %d, peers: [%s], mdns: off}
                    """.formatted(number, number, peerPort, peers))
                .file(
                        own.resolve("users"),
                        UsersFileContent.line(new UserId("ada"), PasswordHash.of("a test password"), Set.of()));
        Settings settings = file.settings();
        List<RunningNode> started = new ArrayList<>();
        List<Feature> features = new ArrayList<>(Features.ALL.implementing(Feature.class));
        features.add(_ -> started::add);
        closer.add(new Server(
                        new FeatureSet(features.toArray(Feature[]::new)),
                        settings,
                        file.configuration(),
                        Features.ALL.kinds(false),
                        closer.add(PrivilegedStartup.ofOneUid(settings)),
                        ClusterServices.loadKey(settings),
                        List.of()))
                .accept();
        return started.getFirst();
    }
}
