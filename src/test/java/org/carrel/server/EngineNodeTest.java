package org.carrel.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.api.ApiClient;
import org.carrel.api.ApiException;
import org.carrel.api.ApiProtocol;
import org.carrel.api.AppInfo;
import org.carrel.api.ChoiceInfo;
import org.carrel.api.NodeInfo;
import org.carrel.api.SessionInfo;
import org.carrel.api.StartRequest;
import org.carrel.api.TokenAnswer;
import org.carrel.api.TokenRequest;
import org.carrel.auth.file.PasswordHash;
import org.carrel.auth.file.UsersFileContent;
import org.carrel.base.Closer;
import org.carrel.base.http.client.ServerAddress;
import org.carrel.cluster.trust.ClusterKey;
import org.carrel.cluster.trust.ClusterName;
import org.carrel.config.Settings;
import org.carrel.config.SettingsFixture;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.UserId;
import org.carrel.feature.homes.web.HomeInfo;
import org.carrel.feature.homes.web.HomeMoveRequest;
import org.carrel.launch.engine.Submission;
import org.carrel.support.Await;
import org.carrel.support.FakeBatchEngine;
import org.carrel.support.FreePort;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// Tests a cluster of a plain node and a node with an engine, both in this process.
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class EngineNodeTest {
    private static final String PASSWORD = "a test password";
    private static final String SETTINGS = """
    listen: 127.0.0.1:0
    run-directory: run
    sign-in: {file: ../users}
    node: {name: %1$s, engine: %1$s, docker: {socket: none.sock}}
    inside: {listen: "127.0.0.1:%2$d"}
    cluster: {key: ../key, address: 127.0.0.1, mdns: off, port: %3$d, door: %4$d, peers: ["127.0.0.1:%5$d"]}
    apps:
      plain: {kind: web, command: [sh, -c, "exit 1", "{socket}"]}
      job:
        kind: web
        engine: batch
        command: [/not/on/this/machine, "{socket}"]
        files: true
        memory: 900G
        gpus: 4
        per-user: 1
        choices: {queue: {options: {short: {batch: {queue: short}}, long: {batch: {queue: long}}}}}
      warm: {kind: web, engine: batch, command: [sh, "{socket}"], memory: 900G, warm: {min-free: 1}}
    """;

    private final FakeBatchEngine engine = new FakeBatchEngine();
    private final Closer closer = new Closer();
    private ApiClient plainGateway;
    private ApiClient engineGateway;

    @BeforeAll
    void open(@TempDir Path directory) throws Exception {
        ClusterKey.create(directory.resolve("key"), new ClusterName("test"), Instant.now());
        Files.writeString(
                directory.resolve("users"),
                UsersFileContent.line(new UserId("ben"), PasswordHash.of(PASSWORD), Set.of("admin")));
        int plainPort = FreePort.next();
        int enginePort = FreePort.next();
        plainGateway = openNode(directory, "local", plainPort, enginePort);
        engineGateway = openNode(directory, "batch", enginePort, plainPort);
        for (ApiClient gateway : List.of(plainGateway, engineGateway))
            Await.until(
                    "both nodes",
                    Duration.ofMinutes(1),
                    () -> gateway.list(ApiProtocol.NODES, NodeInfo.class).stream()
                                    .filter(node -> node.state().equals("up")
                                            && !node.apps().isEmpty())
                                    .count()
                            == 2);
    }

    private ApiClient openNode(Path directory, String name, int peerPort, int otherPort) throws Exception {
        FeatureSet features = engine.features();
        SettingsFixture file = new SettingsFixture(directory.resolve(name), features)
                .file(SETTINGS.formatted(name, FreePort.next(), FreePort.next(), peerPort, otherPort));
        Settings settings = file.settings();
        Server server = closer.add(new Server(
                features,
                settings,
                file.configuration(),
                features.kinds(false),
                closer.add(PrivilegedStartup.ofOneUid(settings)),
                Optional.of(ClusterKey.open(settings.cluster().key())),
                List.of()));
        server.gateway().accept();
        ServerAddress address = new ServerAddress.Web(false, "localhost", server.port());
        TokenAnswer token = ApiClient.withPassword(address, "ben", PASSWORD.toCharArray())
                .post(ApiProtocol.TOKENS, new TokenRequest(List.of("use", "admin"), null, null), TokenAnswer.class);
        return ApiClient.withToken(address, token.token());
    }

    @AfterAll
    void stopping_the_nodes_leaves_the_jobs_alone() {
        Set<SessionId> before = engine.list();
        closer.close();
        assertThat(engine.list()).containsAll(before);
    }

    private static SessionInfo start(ApiClient gateway, String app, String name) throws IOException {
        return gateway.post(ApiProtocol.SESSIONS, StartRequest.of(app, name), SessionInfo.class);
    }

    private static void awaitNarrowedOptions(ApiClient gateway) throws Exception {
        Await.until(
                "the narrowed options",
                () -> gateway.list(ApiProtocol.APPS + "/job/choices", ChoiceInfo.class).getFirst().options().stream()
                        .map(ChoiceInfo.OptionInfo::name)
                        .toList()
                        .equals(List.of("long")));
    }

    @Test
    void every_gateway_offers_all_apps_with_the_allowed_options() throws Exception {
        for (ApiClient gateway : List.of(plainGateway, engineGateway)) {
            assertThat(gateway.list(ApiProtocol.APPS, AppInfo.class)).hasSize(3).allMatch(AppInfo::available);
            awaitNarrowedOptions(gateway);
        }
    }

    @Test
    void a_job_has_no_size_limit_or_home_node_but_counts_toward_the_quota() throws Exception {
        awaitNarrowedOptions(plainGateway);
        SessionId id = new SessionId(start(plainGateway, "job", "one").id());
        Await.until("the job", () -> engine.jobs.containsKey(id));
        Submission job = engine.jobs.get(id);
        assertThat(job.request().options()).containsEntry("queue", "long");
        assertThat(job.request().app().demand().gpus()).isEqualTo(4);
        assertThat(job.spec().options().gpus()).isEmpty();
        assertThat(engineGateway
                        .get(ApiProtocol.NODES + "/batch", NodeInfo.class)
                        .committedMemoryBytes())
                .isZero();
        assertThat(engineGateway.list(ApiProtocol.HOMES, HomeInfo.class)).isEmpty();
        assertThatThrownBy(() -> start(engineGateway, "job", "two"))
                .isInstanceOfSatisfying(
                        ApiException.class,
                        refusal -> assertThat(refusal.status()).isEqualTo(409));
    }

    @Test
    void a_local_app_runs_only_on_the_plain_node() throws Exception {
        StartRequest onEngine = new StartRequest("plain", "two", "batch", null, null, null, null, null, null);
        assertThatThrownBy(() -> engineGateway.post(ApiProtocol.SESSIONS, onEngine))
                .hasMessageContaining("batch uses a different engine");
        assertThat(start(engineGateway, "plain", "one").node()).isEqualTo("local");
    }

    @Test
    void each_node_reports_its_engine_and_only_its_own_apps() throws Exception {
        List<NodeInfo> nodes = plainGateway.list(ApiProtocol.NODES, NodeInfo.class);
        assertThat(nodes).extracting(NodeInfo::engine).containsExactly("batch", null);
        assertThat(nodes).extracting(NodeInfo::apps).containsExactly(List.of("job", "warm"), List.of("plain"));
    }

    @Test
    void warm_sessions_run_on_the_engine_and_reserve_no_memory() throws Exception {
        Await.until(
                "a warm job",
                () -> engine.jobs.values().stream()
                        .anyMatch(job -> job.request().app().id().value().equals("warm")));
        NodeInfo node = engineGateway.get(ApiProtocol.NODES + "/batch", NodeInfo.class);
        assertThat(node.warmSessions()).isEqualTo(1);
        assertThat(node.warmMemoryBytes()).isZero();
    }

    @Test
    void a_home_cannot_move_to_the_node_with_the_engine() {
        assertThatThrownBy(
                        () -> plainGateway.post(ApiProtocol.HOMES + "/ben/move", new HomeMoveRequest("batch", false)))
                .hasMessageContaining("stores no home directories");
    }
}
