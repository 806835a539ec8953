package org.carrel.feature.publishing.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import org.carrel.base.http.RequestId;
import org.carrel.domain.Digest;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.content.RetryPace;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.UserId;
import org.carrel.feature.publishing.api.Language;
import org.carrel.feature.publishing.api.PackageBuilder;
import org.carrel.support.Await;
import org.carrel.support.FakeAgent;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EnvironmentBuilderTest {
    private static final AppId LAB = new AppId("lab");
    private PublishingFixture cluster;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        cluster = new PublishingFixture(directory, 2, false);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private PackageBuilder.StartedBuild start() throws Exception {
        return cluster.node(1).environments.start(Language.R, new byte[] {'x'}, Optional.empty());
    }

    private PackageBuilder.Result resultOf(PackageBuilder.StartedBuild started) throws Exception {
        Callable<Optional<PackageBuilder.Result>> result = () ->
                cluster.node(2).environments.progress(started, 0, Duration.ZERO).result();
        Await.until("the build ends", () -> result.call().isPresent());
        return result.call().orElseThrow();
    }

    private Path useOnSecondNode() throws Exception {
        PackageBuilder builder = cluster.node(2).environments;
        PackageBuilder.Result result = resultOf(start());
        builder.retain(Set.of(result));
        Path directory = builder.directory(result.packages().orElseThrow());
        assertThat(builder.awaitDirectory(directory, LAB, Duration.ofSeconds(30)))
                .isTrue();
        assertThat(builder.log(result)).contains("Building the environment on n1.");
        return directory;
    }

    @Test
    void waiting_does_not_use_up_the_time_limit() throws Exception {
        cluster.buildLatch = new CountDownLatch(1);
        start();
        start();
        Await.until("two builds run", () -> cluster.deadlines.size() == 2);
        var queued = start();
        Await.until(
                "the third build waits",
                () -> cluster.node(1)
                        .environments
                        .progress(queued, 0, Duration.ZERO)
                        .lines()
                        .toString()
                        .contains("Waiting"));
        cluster.clock.advance(Duration.ofMinutes(5));
        cluster.buildLatch.countDown();
        resultOf(queued);
        assertThat(cluster.deadlines.getLast())
                .isEqualTo(cluster.deadlines.getFirst().plus(Duration.ofMinutes(5)));
    }

    @Test
    void another_node_gets_the_packages_but_not_the_uploaded_file() throws Exception {
        Path directory = useOnSecondNode();
        assertThat(directory.resolve("r-4.2/tides/DESCRIPTION")).exists();
        assertThat(directory.resolve("app/renv.lock")).doesNotExist();
        assertThat(cluster.installed).hasValue(1);
    }

    @Test
    void packages_are_deleted_only_when_no_environment_and_no_session_uses_them() throws Exception {
        Path directory = useOnSecondNode();
        PublishingFixture.Machine node = cluster.node(2);
        sweep(node, List.of());
        assertThat(directory.resolve("library/tides/DESCRIPTION")).exists();

        node.environments.retain(Set.of());
        node.agent.setTime(cluster.clock.instant());
        node.agent.offer(FakeAgent.app("lab", "Lab", Audience.EVERYBODY), Optional.empty());
        node.agent.startSession(new SessionKey(new UserId("ada"), LAB, "default"), new RequestId("r1"));
        sweep(node, node.agent.current().sessions().values());
        assertThat(directory.resolve("library/tides/DESCRIPTION")).exists();

        sweep(node, List.of());
        assertThat(directory).doesNotExist();
        assertThatIOException()
                .isThrownBy(() -> node.environments.awaitDirectory(directory, LAB, Duration.ZERO))
                .withMessageContaining("has changed");
    }

    @Test
    void an_archive_that_another_feature_needs_survives_the_cleanup() throws Exception {
        PublishingFixture.Machine node = cluster.node(1);
        Digest needed = node.archives.put(new byte[] {1});
        node.archives.put(new byte[] {2});
        node.archives.add("other", RetryPace.STEADY, () -> List.of(needed));
        sweep(node, List.of());
        assertThat(node.archives.local().all()).containsExactly(needed);
    }

    private static void sweep(PublishingFixture.Machine node, Collection<Session> sessions) throws Exception {
        node.sweep(node.environments.directoriesUsedBy(sessions));
    }

    @Test
    void a_build_fails_if_its_node_is_lost_or_restarted() throws Exception {
        cluster.buildLatch = new CountDownLatch(1);
        PackageBuilder.StartedBuild started = start();
        cluster.node(1).isPartitioned = true;
        cluster.node(1).isUnreachable = true;
        assertThat(resultOf(started).error()).contains("n1 stopped responding");
        cluster.restart(1);
        assertThat(resultOf(started).error()).contains("restarted on server n1");
    }

    @Test
    void the_reason_is_reported_if_no_node_can_build() {
        cluster.machines.forEach(node -> node.objection = Optional.of("R is not installed"));
        assertThatIOException()
                .isThrownBy(this::start)
                .withMessage("no server can build the environment: on n1, R is not installed");
    }
}
