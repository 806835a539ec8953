package org.carrel.feature.publishing.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.carrel.feature.publishing.service.PublishingFixture.asker;
import static org.carrel.feature.publishing.service.PublishingFixture.bundle;

import java.io.ByteArrayInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.base.http.RequestId;
import org.carrel.domain.Digest;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.SecretValue;
import org.carrel.domain.app.SessionVersion;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.UserId;
import org.carrel.feature.courses.Courses;
import org.carrel.feature.publishing.details.DetailsFixture;
import org.carrel.feature.publishing.model.AppVersion;
import org.carrel.feature.publishing.model.Deployment;
import org.carrel.feature.publishing.model.Deployment.State;
import org.carrel.feature.publishing.model.Permissions;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.service.Publishing.Actor;
import org.carrel.feature.publishing.service.Publishing.Task;
import org.carrel.session.StartResult;
import org.carrel.support.Await;
import org.carrel.support.CourseFixture;
import org.carrel.support.FakeAgent;
import org.carrel.support.Stores;
import org.carrel.support.TarGz;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PublishedAppsTest {
    private static final Actor BEN = asker("ben", "publishers");
    private static final Actor CLEO = asker("cleo", "publishers");
    private static final Actor ADA = asker("ada");
    private static final Actor ADMIN = asker("admin", "admin");
    private static final AppId TIDES = new AppId("tides");

    @TempDir
    Path directory;

    private PublishingFixture lab;

    @BeforeEach
    void open() throws Exception {
        lab = new PublishingFixture(directory, 3, false);
        at(1).create(BEN, "tides", "Tides");
    }

    @AfterEach
    void close() {
        lab.close();
    }

    @Test
    void each_request_of_a_deployment_can_use_a_different_gateway() throws Exception {
        AppVersion version = at(2).upload(BEN, "tides", bundle("one"));
        Deployment started = at(3).deploy(BEN, "tides", OptionalInt.of(version.id()), true);

        assertThat(awaitEnd(1, started).lines())
                .containsExactly(
                        "Building version 1 of Tides on n3.",
                        "installing with []",
                        "Starting the app once to check that it responds.",
                        "Copying the new version to the other servers.",
                        "Version 1 is live.");
        assertThat(lab.node(1).code(key("ada"))).isEqualTo("one");
        assertThat(lab.node(3).agent.current().sessions().values())
                .as("the trial")
                .singleElement()
                .matches(it -> !(it.state() instanceof SessionState.Ready));
    }

    @Test
    void a_version_that_fails_to_start_does_not_go_live_and_its_error_is_reported() throws Exception {
        publish("one", true);
        Task failed = publish("stop('no data')", true);

        assertThat(failed.deployment().outcome().error())
                .isEqualTo("the app failed to start: Error in eval() : stop('no data')");
        assertThat(failed.lines()).contains("Execution halted").endsWith("Version 1 is still live.");
        assertThat(lab.node(2).code(key("ada"))).isEqualTo("one");
    }

    @Test
    void only_owners_can_preview_and_a_rollback_needs_no_build() throws Exception {
        publish("one", true);
        publish("two", false);
        assertThat(lab.node(2).code(key("ada"))).isEqualTo("one");
        assertThat(lab.node(2).code(key("ben", "version-2"))).isEqualTo("two");
        assertThat(lab.node(2)
                        .catalog
                        .find(key("ada", "version-2"))
                        .orElseThrow()
                        .problem()
                        .map(Message::text))
                .get()
                .asString()
                .contains("only the app's owners");

        lab.buildLatch = new CountDownLatch(1);
        assertThat(at(2).deploy(BEN, "tides", version(2), true).succeeded()).isTrue();
        assertThat(lab.node(3).code(key("ada"))).isEqualTo("two");
        assertThat(at(3).deploy(BEN, "tides", version(1), true).succeeded()).isTrue();
        assertThat(lab.node(1).code(key("ada"))).isEqualTo("one");
    }

    @Test
    void a_slow_build_does_not_override_a_later_deployment() throws Exception {
        publish("one", true);
        lab.buildLatch = new CountDownLatch(1);
        Deployment slow = startDeployment(1, "two", true);
        at(2).deploy(BEN, "tides", version(1), true);
        lab.buildLatch.countDown();

        assertThat(awaitEnd(3, slow).lines()).endsWith("Version 2 is ready to preview. Version 1 is still live.");
    }

    @Test
    void a_package_is_built_once_and_survives_the_loss_of_its_builder() throws Exception {
        publish("library", true);
        assertThat(lab.node(2).code(key("ada"))).isEqualTo("library");
        lab.node(1).isPartitioned = true;
        awaitEnd(2, startDeployment(2, "library, again", true));

        assertThat(lab.installed).hasValue(1);
        assertThat(lab.node(3).code(key("ada"))).isEqualTo("library, again");
        String library = lab.node(3)
                .catalog
                .find(TIDES)
                .orElseThrow()
                .app()
                .environment()
                .get("R_LIBS");
        assertThat(Path.of(library, "tides/DESCRIPTION")).isRegularFile();
    }

    @Test
    void an_abandoned_deployment_does_not_go_live_if_its_partitioned_builder_finishes() throws Exception {
        publish("one", true);
        lab.buildLatch = new CountDownLatch(1);
        Deployment started = startDeployment(1, "two", true);
        lab.node(1).isPartitioned = true;
        lab.node(1).isUnreachable = true;

        assertThat(at(2).watch(BEN.who(), started.id(), 0, Duration.ZERO)
                        .deployment()
                        .runs())
                .isTrue();
        assertThat(awaitEnd(2, started).deployment().outcome().error()).startsWith("the server n1 stopped responding");

        lab.buildLatch.countDown();
        assertThat(awaitEnd(1, started).deployment().succeeded()).isTrue();
        lab.node(1).isPartitioned = false;
        lab.replicate();
        assertThat(lab.node(1).code(key("ada"))).isEqualTo("one");
        assertThat(lab.node(2).code(key("ada"))).isEqualTo("one");
    }

    @Test
    void waits_for_a_briefly_unreachable_builder() throws Exception {
        lab.buildLatch = new CountDownLatch(1);
        Deployment started = startDeployment(1, "one", true);
        lab.node(1).isPartitioned = true;
        assertThat(at(2).await(BEN.who(), started.id(), 0, Duration.ZERO)
                        .deployment()
                        .runs())
                .isTrue();

        lab.clock.advance(Deployments.BUILDER_TIMEOUT.plusSeconds(1));
        assertThat(awaitEnd(2, started).deployment().outcome().state()).isEqualTo(State.ABANDONED);
    }

    @Test
    void a_restart_keeps_apps_and_secrets_and_marks_running_builds_as_failed() throws Exception {
        at(1).setVariables(BEN, "tides", Map.of("DB", Optional.of(new SecretValue("open sesame"))));
        publish("one", true);
        lab.buildLatch = new CountDownLatch(1);
        Deployment started = startDeployment(1, "two", true);
        lab.restart(1);

        Task task = awaitEnd(2, started);
        assertThat(task.deployment().outcome().error()).contains("on server n1 during the build");
        assertThat(lab.node(1).code(key("ada"))).isEqualTo("one");
        assertThat(lab.node(1)
                        .catalog
                        .find(TIDES)
                        .orElseThrow()
                        .app()
                        .launching()
                        .published()
                        .orElseThrow()
                        .secrets())
                .containsEntry("DB", new SecretValue("open sesame"));
    }

    @Test
    void skips_a_node_that_cannot_build_and_reports_the_reason_if_no_node_can() throws Exception {
        lab.node(1).objection = Optional.of("there is R 4.2 only");
        assertThat(publish("one", true).deployment().builder()).isNotEqualTo(Optional.of(new NodeName("n1")));
        Await.until(
                "n1 knows",
                () -> lab.node(1)
                        .catalog
                        .find(key("ada"))
                        .orElseThrow()
                        .problem()
                        .isPresent());
        assertThat(lab.node(1).catalog.find(TIDES).orElseThrow().problem().map(Message::text))
                .as("others run it")
                .isEmpty();

        lab.machines.forEach(it -> it.objection = lab.node(1).objection);
        assertThat(publish("two", true).deployment().outcome().error())
                .isEqualTo("no server can build the app: on n1, there is R 4.2 only");
    }

    @Test
    void a_deployment_waits_for_the_report_of_a_builder_that_has_just_joined() throws Exception {
        lab.node(1).hasEngine = true;
        lab.node(2).hasEngine = true;
        lab.node(3).hasReported = false;
        int version =
                at(1).upload(BEN, "tides", PublishingFixture.bundle("one")).id();
        lab.node(1).joins.sinceNewMember = Duration.ZERO;
        lab.node(1).joins.afterWait(() -> lab.node(3).hasReported = true);
        Deployment deployment = at(1).deploy(BEN, "tides", OptionalInt.of(version), true);
        assertThat(awaitEnd(1, deployment).deployment().outcome().error()).isEmpty();
    }

    @Test
    void nodes_with_an_engine_neither_build_nor_receive_an_app() throws Exception {
        lab.node(1).hasEngine = true;
        lab.node(2).hasEngine = true;
        Deployment deployment = publish("one", true).deployment();
        assertThat(deployment.succeeded()).isTrue();
        assertThat(deployment.builder()).contains(new NodeName("n3"));
        assertThat(lab.node(2).archives.local().all()).isEmpty();

        lab.node(3).hasEngine = true;
        assertThat(publish("two", true).deployment().outcome().error())
                .contains("publishing needs a node without an engine");
    }

    @Test
    void secrets_are_masked_in_logs_and_a_removed_variable_is_reported() throws Exception {
        at(1).setVariables(BEN, "tides", Map.of("DB", Optional.of(new SecretValue("open sesame"))));
        Task failed = publish("stop('open sesame')", true);
        assertThat(failed + lab.audit.toString())
                .contains("installing with [***]")
                .doesNotContain("sesame");

        lab.clock.advance(Duration.ofSeconds(1));
        at(2).setVariables(BEN, "tides", Map.of("DB", Optional.empty()));
        assertThat(publish("one", true).lines()).contains("The variable DB was removed.");
    }

    @Test
    void an_app_is_private_to_its_publisher_until_it_is_shared() throws Exception {
        publish("one", true);
        assertThat(audience().includes(ADA.who())).isFalse();
        assertThat(audience().isManagedBy(BEN.who())).isTrue();
        assertThat(audience().isManagedBy(asker("eli", "ben").who()))
                .as("a group of his name")
                .isFalse();
        assertThatThrownBy(() -> at(1).find(CLEO.who(), "tides")).hasMessageContaining("the app does not exist");

        at(1).permit(
                        BEN,
                        at(1).find(BEN.who(), "tides"),
                        new Permissions(owners("ben", "cleo"), false, owners("ada"), Set.of()));
        assertThat(audience().includes(ADA.who())).isTrue();
        assertThat(at(3).upload(CLEO, "tides", bundle("two")).number()).isEqualTo(2);
    }

    @Test
    void only_publishers_can_publish_and_administrators_cannot_upload_to_others_apps() throws Exception {
        assertThatThrownBy(() -> at(1).create(ADA, "mine", "")).hasMessageContaining("add you to the group publishers");
        assertThatThrownBy(() -> at(1).upload(asker("ben"), "tides", bundle("x")))
                .hasMessageContaining("does not have permission to publish");
        assertThatThrownBy(() -> at(1).upload(ADMIN, "tides", bundle("x")))
                .hasMessageContaining("only the app's owners");
        assertThatThrownBy(() -> at(1).trust(BEN, "tides", true)).hasMessageContaining("only an administrator");
    }

    @Test
    void in_path_mode_only_authors_can_open_an_app_until_it_is_trusted() throws Exception {
        lab.close();
        lab = new PublishingFixture(directory, 2, true);
        at(1).create(BEN, "tides", "Tides");
        publish("one", true);
        at(1).permit(
                        BEN,
                        at(1).find(BEN.who(), "tides"),
                        new Permissions(owners("ben", "admin"), true, Set.of(), Set.of()));
        assertThat(audience().includes(BEN.who())).isTrue();
        assertThat(audience().includes(ADMIN.who()))
                .as("named an owner, unasked")
                .isFalse();
        assertThat(lab.node(2).catalog.allows(TIDES, ADMIN.who().user())).isFalse();

        at(1).trust(ADMIN, "tides", true);
        assertThat(audience().includes(ADA.who())).isTrue();
        assertThat(lab.node(2).catalog.allows(TIDES, ADA.who().user())).isTrue();
    }

    @Test
    void derives_a_unique_address_from_any_name() throws Exception {
        lab.configuredApps.offer(FakeAgent.app("hello", "Hello", Audience.EVERYBODY), Optional.empty());
        List<String> addresses = new ArrayList<>();
        for (String name : List.of("Q3 (Umsätze)", "_old", "x".repeat(64), "tides", "hello", "", "数据"))
            addresses.add(at(2).create(CLEO, name, "").app().value());

        assertThat(addresses)
                .containsExactly("q3-umsaetze", "old", "x".repeat(40), "tides-2", "hello-2", "app", "app-2");
        assertThatThrownBy(() -> at(3).create(CLEO, "_old", ""))
                .hasMessageContaining("you already have an app with this name");
        assertThat(at(3).rename(CLEO, "app", "", "Sea level").app().value()).isEqualTo("sea-level");
    }

    @Test
    void the_address_survives_a_rename_but_an_app_in_the_settings_takes_precedence() throws Exception {
        publish("one", true);
        assertThat(at(1).rename(BEN, "tides", "ebb", "Ebb").app()).isEqualTo(TIDES);

        App theirs = FakeAgent.app("tides", "Theirs", Audience.EVERYBODY);
        lab.configuredApps.offer(theirs, Optional.empty());
        assertThat(lab.node(1).catalog.find(key("ada")).orElseThrow().app()).isEqualTo(theirs);
        assertThat(publish("two", true).app().app().value()).isEqualTo("ebb");
    }

    @Test
    void a_deleted_app_stays_deleted_and_its_address_is_reserved_for_its_owner() throws Exception {
        at(1).setVariables(BEN, "tides", Map.of("DB", Optional.of(new SecretValue("open sesame"))));
        publish("one", true);
        lab.node(3).isPartitioned = true;
        at(1).delete(BEN, "tides");
        Stores.send(lab.node(3).store, true, lab.node(2).store, true);
        lab.node(2).appStore.tidy(true);

        assertThat(lab.node(2).catalog.ids()).doesNotContain(TIDES);
        assertThat(lab.disk(2).read(PublishedAppStore.TYPE.name()))
                .singleElement()
                .asString()
                .doesNotContain("sesame");
        assertThat(at(2).create(CLEO, "tides", "").app().value()).isEqualTo("tides-2");
        assertThat(at(2).create(BEN, "tides", "").app()).isEqualTo(TIDES);
    }

    @Test
    void a_rejected_upload_leaves_no_files() throws Exception {
        byte[] bare = new TarGz().file("app.R", "").bytes();
        assertThatThrownBy(() -> at(1).upload(BEN, "tides", new ByteArrayInputStream(bare)))
                .hasMessageContaining("no manifest.json");
        assertThatThrownBy(() -> at(1).upload(BEN, "tides", new ByteArrayInputStream(new byte[5 << 20])))
                .hasMessageContaining("larger than 4 MiB");
        assertThat(directory.resolve("n1/archives")).isEmptyDirectory();
    }

    @Test
    void a_gateway_waits_briefly_for_a_requested_app_to_be_replicated() throws Exception {
        lab.node(2).isPartitioned = true;
        PublishedApp made = at(1).create(BEN, "new", "");
        assertThat(replicateDuring(() -> at(2).find(BEN.who(), "new"))).isEqualTo(made);
    }

    @Test
    void a_gateway_that_has_lost_contact_waits_for_the_ids_that_another_gateway_issued() throws Exception {
        lab.node(1).isUnreachable = true;
        lab.node(3).isUnreachable = true;
        lab.node(2).isPartitioned = true;
        PublishedApp made = at(1).create(BEN, "new", "");
        assertThat(replicateDuring(() -> at(2).find(BEN.who(), made.guid()))).isEqualTo(made);

        OptionalInt version =
                OptionalInt.of(at(1).upload(BEN, "new", bundle("one")).id());
        assertThat(replicateDuring(() -> at(2).deploy(BEN, "new", version, true))
                        .version())
                .isEqualTo(version.getAsInt());

        at(1).upload(BEN, "tides", bundle("two"));
        String id = at(1).deploy(BEN, "tides", OptionalInt.empty(), true).id();
        assertThat(replicateDuring(() -> at(2).watch(BEN.who(), id, 0, Duration.ZERO))
                        .deployment()
                        .id())
                .isEqualTo(id);
    }

    /// Sends the records of node 1 to node 2 once the request is waiting or has failed.
    private <T> T replicateDuring(Callable<T> request) throws Exception {
        FutureTask<T> response = new FutureTask<>(request);
        Thread thread = Thread.ofPlatform().start(response);
        Await.until(
                "the request waits or ends",
                () -> response.isDone() || thread.getState() == Thread.State.TIMED_WAITING);
        Stores.send(lab.node(1).store, true, lab.node(2).store, true);
        return response.get();
    }

    @Test
    void adding_a_viewer_does_not_restore_a_concurrently_removed_owner() throws Exception {
        PublishedApp seen = at(1).permit(
                        BEN,
                        at(1).find(BEN.who(), "tides"),
                        new Permissions(owners("ben", "cleo"), false, Set.of(), Set.of()));
        at(1).permit(ADMIN, seen, Permissions.ownerOnly(new UserId("ben")));

        assertThat(at(1).permit(BEN, seen, new Permissions(seen.owners(), false, owners("ada"), Set.of()))
                        .permissions())
                .isEqualTo(new Permissions(owners("ben"), false, owners("ada"), Set.of()));
    }

    @Test
    void a_node_that_receives_a_deletion_late_stops_the_apps_sessions() throws Exception {
        publish("one", true);
        FakeAgent agent = lab.node(2).agent;
        agent.offer(lab.node(2).catalog.find(TIDES).orElseThrow().app(), Optional.empty());
        SessionId id = ((StartResult.Granted) agent.startSession(key("ada"), new RequestId("r")))
                .session()
                .id();
        agent.ready(id);

        lab.node(2).isPartitioned = true;
        at(1).delete(BEN, "tides");
        lab.node(2).isPartitioned = false;
        lab.replicate();
        Await.until(
                "its end", () -> !(agent.current().session(id).orElseThrow().state() instanceof SessionState.Ready));
    }

    @Test
    void sessions_and_logs_stay_with_an_app_that_moves_to_another_address() throws Exception {
        lab.node(3).isPartitioned = true;
        at(1).create(BEN, "report", "");
        lab.clock.advance(Duration.ofSeconds(1));
        at(3).create(CLEO, "report", "");
        Session bens = publishAndStart(1, BEN, "report");
        Session cleos = publishAndStart(3, CLEO, "report");
        lab.node(3).isPartitioned = false;
        lab.replicate();

        assertThat(logReaders(bens)).containsExactly("ben");
        assertThat(logReaders(cleos)).containsExactly("cleo");
        Session ofEarlierVersion = new Session(
                cleos.id(),
                cleos.key(),
                cleos.kind(),
                cleos.demand(),
                cleos.node(),
                lab.clock.instant(),
                cleos.state());
        assertThat(logReaders(ofEarlierVersion)).isEmpty();
        Await.until("the session at the lost address stops", () -> !isReady(3, cleos));
        assertThat(isReady(1, bens)).isTrue();
    }

    @Test
    void no_logs_pass_between_a_published_app_and_an_app_in_the_settings_at_its_address() throws Exception {
        Session own = publishAndStart(2, BEN, "tides");
        Session ofEarlierVersion =
                new Session(own.id(), own.key(), own.kind(), own.demand(), own.node(), own.since(), own.state());
        lab.configuredApps.offer(FakeAgent.app("tides", "Tides", Audience.EVERYBODY), Optional.empty());
        assertThat(logReaders(own)).containsExactly("ben");
        assertThat(logReaders(ofEarlierVersion)).isEmpty();

        Session ofSettings = ofEarlierVersion.boundTo(Optional.of(AccountId.derived(new UserId("ben"), 0)));
        assertThat(lab.node(2).catalog.logReaders(ofSettings)).isEmpty();
        lab.configuredApps.removeApp(TIDES);
        assertThat(logReaders(ofSettings)).isEmpty();
    }

    @Test
    void an_app_that_reuses_an_address_inherits_no_sessions_or_logs() throws Exception {
        Session former = publishAndStart(2, BEN, "tides");
        lab.node(2).isPartitioned = true;
        at(1).delete(BEN, "tides");
        lab.clock.advance(Duration.ofSeconds(1));
        assertThat(at(1).create(BEN, "tides", "").app()).isEqualTo(TIDES);
        lab.node(2).isPartitioned = false;
        lab.replicate();

        assertThat(logReaders(former)).isEmpty();
        Await.until("the deleted app's session stops", () -> !isReady(2, former));
    }

    @Test
    void after_a_rollback_only_the_apps_owners_can_stop_a_session_of_the_withdrawn_version() throws Exception {
        Session first = publishAndStart(1, BEN, "tides");
        int version =
                at(1).find(BEN.who(), "tides").history().live().orElseThrow().id();
        Session second = publishAndStart(2, BEN, "tides");
        lab.replicate();
        assertThat(lab.node(2).catalog.versionOf(first))
                .contains(new SessionVersion(Optional.of(1), SessionVersion.Status.SUPERSEDED));
        at(2).deploy(BEN, "tides", OptionalInt.of(version), true);
        assertThat(lab.node(2).catalog.versionOf(second))
                .contains(new SessionVersion(Optional.of(2), SessionVersion.Status.WITHDRAWN));

        at(2).create(CLEO, "report", "");
        for (String app : List.of("tides", "report"))
            assertThatThrownBy(() -> at(2).stopSession(CLEO, app, second.id().value()))
                    .isInstanceOf(PublishRefusal.class);
        assertThat(isReady(2, second)).isTrue();
        at(2).stopSession(BEN, "tides", second.id().value());
        assertThat(isReady(2, second)).isFalse();
    }

    private Session publishAndStart(int node, Actor owner, String name) throws Exception {
        at(node).upload(owner, name, bundle("from node " + node));
        Deployment deployment = at(node).deploy(owner, name, OptionalInt.empty(), true);
        Await.until(
                "it is live",
                () -> at(node).watch(owner.who(), deployment.id(), 0, Duration.ZERO)
                        .deployment()
                        .succeeded());
        FakeAgent agent = lab.node(node).agent;
        SessionKey key = new SessionKey(owner.who().user(), new AppId(name), SessionKey.DEFAULT_NAME);
        agent.offer(lab.node(node).catalog.find(key).orElseThrow().app(), Optional.empty());
        Session session = ((StartResult.Granted) agent.startSession(key, new RequestId("r"))).session();
        agent.ready(session.id());
        return session;
    }

    private List<String> logReaders(Session session) {
        return lab.node(2).catalog.logReaders(session).orElseThrow().names();
    }

    private boolean isReady(int node, Session session) {
        return lab.node(node)
                        .agent
                        .current()
                        .session(session.id())
                        .orElseThrow()
                        .state()
                instanceof SessionState.Ready;
    }

    @Test
    void a_long_secret_is_masked_even_in_a_truncated_line() {
        String secret = UUID.randomUUID().toString().repeat(100);
        BuildLog log = new BuildLog(List.of(new SecretValue(secret)));
        log.output("key: " + secret.substring(0, 2000));
        assertThat(log.all()).containsExactly("key: ***");
    }

    @Test
    void publishing_an_app_does_not_allow_scheduling_courses() throws Exception {
        publish("one", true);
        Courses courses = new CourseFixture(lab.node(1).catalog).courses;
        assertThat(courses.appsOf(BEN.who())).isEmpty();
        assertThat(courses.appsOf(ADMIN.who())).hasSize(1);
    }

    @Test
    void apps_created_with_one_name_during_a_partition_converge_on_distinct_addresses() throws Exception {
        lab.node(3).isPartitioned = true;
        PublishedApp first = at(1).create(BEN, "report", "");
        lab.clock.advance(Duration.ofSeconds(1));
        PublishedApp second = at(3).create(CLEO, "report", "");
        lab.node(3).isPartitioned = false;
        lab.replicate();

        AppId moved = new AppId("report-" + second.guid().substring(0, 6));
        for (int node = 1; node <= 3; node++) {
            assertThat(at(node).find(BEN.who(), "report").guid()).isEqualTo(first.guid());
            assertThat(at(node).find(CLEO.who(), second.guid()).app()).isEqualTo(moved);
            assertThat(lab.node(node).appStore.activeAlerts())
                    .singleElement()
                    .matches(it -> it.what().endsWith("The app that cleo published has moved to /app/" + moved));
        }

        at(2).delete(BEN, "report");
        assertThat(at(3).find(CLEO.who(), second.guid()).app())
                .as("links to the deleted app lead nowhere")
                .isEqualTo(moved);

        at(1).upload(CLEO, second.guid(), bundle("one"));
        at(1).deploy(CLEO, second.guid(), OptionalInt.empty(), true);
        assertThat(lab.node(2).appStore.activeAlerts()).isEmpty();
    }

    @Test
    void a_newcomer_with_a_removed_owners_name_gets_nothing_and_the_app_keeps_running() throws Exception {
        PublishedApp app = publish("one", true).app();
        at(1).permit(BEN, app, new Permissions(owners("ben"), false, owners("ada"), Set.of()));
        assertThat(audience().includes(BEN.who())).isTrue();

        lab.accounts.replaceByNewcomer("ben");
        assertThat(at(2).managed(BEN.who())).isEmpty();
        assertThat(audience().includes(BEN.who())).isFalse();
        assertThat(audience().isManagedBy(BEN.who())).isFalse();
        assertThat(audience().includes(ADA.who())).isTrue();
        assertThat(lab.node(2).code(key("ada"))).isEqualTo("one");

        lab.accounts.replaceByNewcomer("ada");
        assertThat(audience().includes(ADA.who())).isFalse();
        assertThat(audience().includes(CLEO.who()))
                .as("an empty list does not mean everybody")
                .isFalse();

        PublishedApp orphan = at(1).find(ADMIN.who(), "tides");
        assertThat(orphan.owners()).isEmpty();
        PublishedApp adopted = at(1).permit(ADMIN, orphan, Permissions.ownerOnly(new UserId("ben")));
        assertThat(at(3).managed(BEN.who())).containsExactly(adopted);
        assertThat(adopted.authors())
                .as("the newcomer has not written its code")
                .isEmpty();
    }

    @Test
    void on_a_full_disk_permissions_can_be_revoked_but_not_granted() throws Exception {
        Permissions open = new Permissions(owners("ben"), false, owners("ada"), Set.of());
        PublishedApp app = at(1).permit(BEN, publish("one", true).app(), open);
        at(1).trust(ADMIN, "tides", true);
        for (int node = 1; node <= 3; node++) lab.disk(node).setFull(true);

        PublishedApp closed = at(1).permit(BEN, app, Permissions.ownerOnly(new UserId("ben")));
        assertThat(audience().includes(ADA.who())).isFalse();
        assertThatThrownBy(() -> at(1).permit(BEN, closed, open)).hasMessageContaining("could not save");
        assertThat(at(1).trust(ADMIN, "tides", false).trusted()).isFalse();
        at(1).delete(BEN, "tides");
        assertThat(lab.node(2).catalog.ids()).doesNotContain(TIDES);
    }

    @Test
    void an_agent_receives_apps_but_cannot_change_them() throws Exception {
        lab.node(3).isPartitioned = true;
        at(3).delete(BEN, "tides");
        Stores.send(lab.node(3).store, false, lab.node(1).store, true);
        PublishedApp added = at(1).create(BEN, "added", "");
        Stores.send(lab.node(1).store, true, lab.node(3).store, false);

        assertThat(at(1).managed(BEN.who())).hasSize(2);
        assertThat(lab.node(3).appStore.all()).containsExactly(added);
    }

    @Test
    void the_sweep_deletes_files_that_no_version_or_session_needs() throws Exception {
        publish("library", true);
        PublishingFixture.Machine n1 = lab.node(1);
        Path used =
                Path.of(n1.catalog.find(TIDES).orElseThrow().app().directory().orElseThrow());
        n1.uploads.start();
        List<Digest> all = n1.archives.local().all();
        n1.sweep(Set.of());
        assertThat(n1.archives.local().all()).containsExactlyInAnyOrderElementsOf(all);
        assertThat(used.resolve("app.R")).exists();

        at(1).delete(BEN, "tides");
        n1.sweep(Set.of(used));
        assertThat(used.resolveSibling("library/tides/DESCRIPTION")).exists();

        n1.sweep(Set.of());
        try (Stream<Path> left = Files.walk(directory.resolve("n1"))) {
            assertThat(left.filter(Files::isRegularFile)).isEmpty();
        }
    }

    @Test
    void the_picture_and_the_bundle_of_a_failed_build_survive_the_node_that_received_them() throws Exception {
        publish("one", true);
        PublishedApp app = publish("stop()", true).app();
        Digest bundle = app.history().versions().getFirst().bundle();
        lab.node(1).details.setPicture(app.guid(), DetailsFixture.PNG);
        lab.replicate();
        lab.node(2).uploads.start();
        Await.until("the copy of the bundle", () -> lab.node(2).archives.has(bundle));
        lab.node(1).isPartitioned = true;
        assertThat(lab.node(2).catalog.logo(TIDES).orElseThrow().file()).hasBinaryContent(DetailsFixture.PNG);

        lab.node(2).isPartitioned = true;
        assertThatThrownBy(() -> lab.node(3).uploads.get(bundle))
                .isInstanceOfSatisfying(
                        PublishRefusal.class, it -> assertThat(it.status()).isEqualTo(503));
        lab.node(2).isPartitioned = false;
        assertThat(lab.node(3).uploads.get(bundle))
                .hasSameBinaryContentAs(lab.node(1).archives.path(bundle));
    }

    @Test
    void a_replaced_picture_is_deleted_on_every_node_unless_another_app_shows_it() throws Exception {
        String guid = at(1).find(BEN.who(), "tides").guid();
        String other = at(1).create(BEN, "waves", "Waves").guid();
        AppDetailsStore details = lab.node(1).details;
        for (String app : List.of(guid, other)) details.setPicture(app, DetailsFixture.PNG);
        Digest first = details.picture(guid).orElseThrow().digest();
        lab.replicate();
        lab.node(2).uploads.start();
        Await.until("the copy of the picture", () -> lab.node(2).archives.has(first));

        lab.machines.forEach(node -> node.archives.allowCleanup());
        byte[] second = Arrays.copyOf(DetailsFixture.PNG, 100);
        details.setPicture(guid, second);
        assertThat(lab.node(1).archives.path(first)).exists();
        details.setPicture(other, second);
        assertThat(lab.node(1).archives.path(first)).doesNotExist();
        lab.replicate();
        Await.until("the deletion of the copy", () -> !lab.node(2).archives.has(first));
    }

    @Test
    void the_owners_memory_limit_applies_on_every_node() throws Exception {
        String guid = publish("one", true).app().guid();
        assertThat(lab.node(2)
                        .catalog
                        .definition(TIDES)
                        .orElseThrow()
                        .launching()
                        .memoryLimit())
                .contains(1L << 30);
        lab.node(1).details.setMemoryLimit(guid, 200 << 20);
        lab.replicate();
        App app = lab.node(2).catalog.definition(TIDES).orElseThrow();
        assertThat(app.launching().memoryLimit()).contains(200L << 20);
        assertThat(app.demand().memoryBytes()).isEqualTo(200 << 20);
    }

    @Test
    void an_apps_details_survive_a_restart_and_are_erased_with_the_app() throws Exception {
        String guid = at(1).find(BEN.who(), "tides").guid();
        lab.node(1).details.setMemoryLimit(guid, 200 << 20);
        lab.node(1).details.setPicture(guid, DetailsFixture.PNG);
        lab.restart(1);
        Digest picture = lab.node(1).details.picture(guid).orElseThrow().digest();
        assertThat(lab.node(1).details.memoryLimit(guid)).isEqualTo(200 << 20);
        assertThat(lab.node(1).uploads.needed()).contains(picture);

        at(2).delete(BEN, "tides");
        assertThat(lab.node(1).catalog.logo(TIDES)).isEmpty();
        assertThat(lab.node(1).uploads.needed()).doesNotContain(picture);
        lab.node(1).appStore.tidy(true);
        assertThat(lab.disk(1).read(AppDetailsStore.TYPE.name())).isEmpty();
    }

    private Publishing at(int node) {
        return lab.node(node).publishing;
    }

    private Audience audience() {
        return lab.node(2).catalog.find(TIDES).orElseThrow().app().audience();
    }

    private static Set<UserId> owners(String... names) {
        return Stream.of(names).map(UserId::new).collect(Collectors.toSet());
    }

    private static SessionKey key(String user) {
        return key(user, SessionKey.DEFAULT_NAME);
    }

    private static SessionKey key(String user, String name) {
        return new SessionKey(new UserId(user), TIDES, name);
    }

    private OptionalInt version(int number) throws PublishRefusal {
        return at(1).find(BEN.who(), "tides").history().versions().stream()
                .filter(it -> it.number() == number)
                .mapToInt(AppVersion::id)
                .findFirst();
    }

    private Deployment startDeployment(int node, String code, boolean activates) throws Exception {
        at(node).upload(BEN, "tides", bundle(code));
        return at(node).deploy(BEN, "tides", OptionalInt.empty(), activates);
    }

    private Task publish(String code, boolean activates) throws Exception {
        return awaitEnd(1, startDeployment(1, code, activates));
    }

    /// Polls the deployment until it ends, as a client does. The returned task contains all log lines.
    private Task awaitEnd(int node, Deployment deployment) throws Exception {
        List<String> lines = new ArrayList<>();
        Task[] last = new Task[1];
        Await.until("the end of the deployment", () -> {
            last[0] = at(node).await(BEN.who(), deployment.id(), lines.size(), Duration.ofSeconds(1));
            lines.addAll(last[0].lines());
            return !last[0].deployment().runs();
        });
        return new Task(last[0].app(), last[0].deployment(), lines, lines.size());
    }
}
