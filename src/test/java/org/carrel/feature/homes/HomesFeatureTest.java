package org.carrel.feature.homes;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.auth.file.PasswordHash;
import org.carrel.auth.file.UsersFileContent;
import org.carrel.base.Closer;
import org.carrel.base.http.RequestId;
import org.carrel.config.Settings;
import org.carrel.config.SettingsFixture;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.Hosting;
import org.carrel.domain.app.Launching;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocation;
import org.carrel.domain.session.End;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.user.UserId;
import org.carrel.feature.homes.service.HomeService;
import org.carrel.server.Feature;
import org.carrel.server.FeatureSet;
import org.carrel.server.PrivilegedStartup;
import org.carrel.server.Server;
import org.carrel.session.Homes;
import org.carrel.session.agent.Agent;
import org.carrel.support.Await;
import org.carrel.support.FakeAgent;
import org.carrel.support.FakeBatchEngine;
import org.carrel.support.FreePort;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests for which sessions a node records a home directory.
@Tag("slow")
class HomesFeatureTest {
    private static final SessionKey KEY = new SessionKey(new UserId("ada"), new AppId("survey"), "default");

    @TempDir
    Path directory;

    private Homes homes;
    private HomeService moves;
    private Agent agent;

    private Closer openNode(Feature other, String yaml) throws Exception {
        Feature observer = node -> running -> {
            homes = node.extensions.find(Homes.class).orElseThrow();
            moves = node.extensions.require(HomeService.class);
            agent = running.sessions().agent;
        };
        FeatureSet features = new FeatureSet(other, new HomesFeature(), observer);
        SettingsFixture file = new SettingsFixture(directory, features)
                .file("listen: 127.0.0.1:0\nrun-directory: run\n" + yaml)
                .file(
                        directory.resolve("users"),
                        UsersFileContent.line(new UserId("ada"), PasswordHash.of("a test password"), Set.of()));
        Settings settings = file.settings();
        Closer closer = new Closer();
        PrivilegedStartup startup = closer.add(PrivilegedStartup.ofOneUid(settings));
        closer.add(new Server(
                features, settings, file.configuration(), features.kinds(false), startup, Optional.empty(), List.of()));
        return closer;
    }

    @Test
    void the_storage_of_a_published_app_stays_on_one_node() throws Exception {
        App app = FakeAgent.app("survey", "Survey", Audience.EVERYBODY)
                .withLaunching(Launching.ORDINARY.with(new Hosting(true, false, false)));
        Feature publishing = node -> {
            node.apps.extendCatalog(() -> List.of(new AppCatalog.Entry(app, Optional.empty())));
            return _ -> {};
        };
        try (Closer _ = openNode(publishing, "node: {name: n1, docker: {socket: none.sock}}")) {
            homes.recordStart(KEY);
            assertThat(homes.of(KEY)).isEqualTo(new HomeLocation.Local(Optional.of(new NodeName("n1")), app.storage()));
        }
    }

    @ParameterizedTest
    @CsvSource({"renamed, true", "survey, false"})
    void a_home_stays_in_use_after_its_sessions_app_has_changed(String name, boolean keepsFiles) throws Exception {
        String yaml = """
                node: {name: n1, docker: {socket: none.sock}}
                apps: {%s: {kind: web, files: %s, memory: 64M, command: [sh, -c, "exec sleep 120", "{socket}"]}}
                """;
        try (Closer _ = openNode(_ -> _ -> {}, yaml.formatted("survey", true))) {
            agent.start(KEY, new RequestId("first"));
            homes.recordStart(KEY);
            Await.until(
                    "the process",
                    () -> agent.current().live(KEY).orElseThrow().state() instanceof SessionState.Starting starting
                            && starting.workload().isPresent());
        }
        try (Closer _ = openNode(_ -> _ -> {}, yaml.formatted(name, keepsFiles))) {
            var answer = moves.open(HomeService.Order.ofArchive(KEY.owner(), new NodeName("n2")));
            agent.stopAll(new End.Stopped("ada"), Duration.ofSeconds(20));
            assertThat(answer.toString()).contains("is in use by these sessions: survey");
        }
    }

    @Test
    void a_node_with_an_engine_claims_no_home_for_a_job_whose_app_became_local() throws Exception {
        FakeBatchEngine engine = new FakeBatchEngine();
        String yaml = """
                node: {engine: batch, docker: {socket: none.sock}}
                inside: {listen: "127.0.0.1:%d"}
                apps: {survey: {kind: web, engine: %s, files: true, command: [sh, "{socket}"]}}
                """;
        try (Closer _ = openNode(engine, yaml.formatted(FreePort.next(), "batch"))) {
            agent.start(KEY, new RequestId("first"));
            Await.until(
                    "the job",
                    () -> agent.current()
                            .live(KEY)
                            .flatMap(it -> it.state().queue())
                            .isPresent());
        }
        try (Closer _ = openNode(engine, yaml.formatted(FreePort.next(), "local"))) {
            assertThat(agent.current().live(KEY)).isPresent();
            assertThat(homes.of(KEY)).isEqualTo(new HomeLocation.Local(Optional.empty(), Optional.empty()));
        }
    }
}
