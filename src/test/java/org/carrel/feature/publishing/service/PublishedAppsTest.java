package org.carrel.feature.publishing.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.carrel.feature.publishing.service.PublishingLab.asker;
import static org.carrel.feature.publishing.service.PublishingLab.bundle;

import java.io.ByteArrayInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.feature.courses.Courses;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.SecretValue;
import org.carrel.domain.machine.NodeName;
import org.carrel.feature.publishing.model.AppVersion;
import org.carrel.feature.publishing.model.Deployment;
import org.carrel.feature.publishing.model.Deployment.State;
import org.carrel.feature.publishing.model.Digest;
import org.carrel.feature.publishing.model.Permissions;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.domain.app.SessionVersion;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.user.UserId;
import org.carrel.base.http.RequestId;
import org.carrel.session.Begun;
import org.carrel.feature.publishing.service.Publishing.Asker;
import org.carrel.feature.publishing.service.Publishing.Task;
import org.carrel.support.Await;
import org.carrel.support.CourseHouse;
import org.carrel.support.FakeAgent;
import org.carrel.support.Stores;
import org.carrel.support.TarGz;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PublishedAppsTest {
    private static final Asker BEN = asker("ben", "publishers");
    private static final Asker CLEO = asker("cleo", "publishers");
    private static final Asker ADA = asker("ada");
    private static final Asker ADMIN = asker("admin", "admin");
    private static final AppId TIDES = new AppId("tides");

    @TempDir
    Path directory;

    private PublishingLab lab;

    @BeforeEach
    void open() throws Exception {
        lab = new PublishingLab(directory, 3, false);
        at(1).create(BEN, "tides", "Tides");
    }

    @AfterEach
    void close() {
        lab.close();
    }

    @Test
    void each_request_of_a_deploy_may_come_to_another_gateway() throws Exception {
        AppVersion version = at(2).upload(BEN, "tides", bundle("one"));
        Deployment begun = at(3).deploy(BEN, "tides", OptionalInt.of(version.id()), true);

        assertThat(end(1, begun).lines())
                .containsExactly(
                        "Building version 1 of Tides on n3.",
                        "installing with []",
                        "Starting the app once to check that it responds.",
                        "Copying the new version to the other servers.",
                        "Version 1 is live.");
        assertThat(lab.n(1).code(key("ada"))).isEqualTo("one");
        assertThat(lab.n(3).agent.current().sessions().values())
                .as("the trial")
                .singleElement()
                .matches(it -> !(it.state() instanceof SessionState.Ready));
    }

    @Test
    void a_version_that_does_not_start_is_never_live_and_its_error_is_told() throws Exception {
        publish("one", true);
        Task failed = publish("stop('no data')", true);

        assertThat(failed.deployment().outcome().error())
                .isEqualTo("the app failed to start: Error in eval() : stop('no data')");
        assertThat(failed.lines()).contains("Execution halted").endsWith("Version 1 is still live.");
        assertThat(lab.n(2).code(key("ada"))).isEqualTo("one");
    }

    @Test
    void a_preview_is_for_owners_and_going_back_builds_nothing() throws Exception {
        publish("one", true);
        publish("two", false);
        assertThat(lab.n(2).code(key("ada"))).isEqualTo("one");
        assertThat(lab.n(2).code(key("ben", "version-2"))).isEqualTo("two");
        assertThat(lab.n(2).catalog.find(key("ada", "version-2")).orElseThrow().obstacle())
                .get()
                .asString()
                .contains("only the app's owners");

        lab.gate = new CountDownLatch(1);
        assertThat(at(2).deploy(BEN, "tides", version(2), true).succeeded()).isTrue();
        assertThat(lab.n(3).code(key("ada"))).isEqualTo("two");
        assertThat(at(3).deploy(BEN, "tides", version(1), true).succeeded()).isTrue();
        assertThat(lab.n(1).code(key("ada"))).isEqualTo("one");
    }

    @Test
    void a_slow_build_does_not_undo_what_was_asked_for_later() throws Exception {
        publish("one", true);
        lab.gate = new CountDownLatch(1);
        Deployment slow = begin(1, "two", true);
        at(2).deploy(BEN, "tides", version(1), true);
        lab.gate.countDown();

        assertThat(end(3, slow).lines()).endsWith("Version 2 is ready to preview. Version 1 is still live.");
    }

    @Test
    void a_package_is_made_once_and_outlives_its_builder() throws Exception {
        publish("library", true);
        assertThat(lab.n(2).code(key("ada"))).isEqualTo("library");
        lab.n(1).isCutOff = true;
        end(2, begin(2, "library, again", true));

        assertThat(lab.installed).hasValue(1);
        assertThat(lab.n(3).code(key("ada"))).isEqualTo("library, again");
        String library =
                lab.n(3).catalog.find(TIDES).orElseThrow().app().environment().get("R_LIBS");
        assertThat(Path.of(library, "tides/DESCRIPTION")).isRegularFile();
    }

    @Test
    void who_was_told_that_the_builder_died_is_right_though_it_finishes_behind_a_partition() throws Exception {
        publish("one", true);
        lab.gate = new CountDownLatch(1);
        Deployment begun = begin(1, "two", true);
        lab.n(1).isCutOff = true;
        lab.n(1).isUnreachable = true;

        assertThat(at(2).watch(BEN.who(), begun.id(), 0, Duration.ZERO)
                        .deployment()
                        .runs())
                .isTrue();
        assertThat(end(2, begun).deployment().outcome().error()).startsWith("the server n1 stopped responding");

        lab.gate.countDown();
        assertThat(end(1, begun).deployment().succeeded()).isTrue();
        lab.n(1).isCutOff = false;
        lab.replicate();
        assertThat(lab.n(1).code(key("ada"))).isEqualTo("one");
        assertThat(lab.n(2).code(key("ada"))).isEqualTo("one");
    }

    @Test
    void a_builder_that_is_silent_for_a_moment_is_waited_for() throws Exception {
        lab.gate = new CountDownLatch(1);
        Deployment begun = begin(1, "one", true);
        lab.n(1).isCutOff = true;
        assertThat(at(2).await(BEN.who(), begun.id(), 0, Duration.ZERO)
                        .deployment()
                        .runs())
                .isTrue();

        lab.clock.advance(Deployments.SILENCE_MOST.plusSeconds(1));
        assertThat(end(2, begun).deployment().outcome().state()).isEqualTo(State.ABANDONED);
    }

    @Test
    void a_restart_keeps_apps_and_secrets_and_ends_builds_truthfully() throws Exception {
        at(1).setVariables(BEN, "tides", Map.of("DB", Optional.of(new SecretValue("open sesame"))));
        publish("one", true);
        lab.gate = new CountDownLatch(1);
        Deployment begun = begin(1, "two", true);
        lab.restart(1);

        Task task = end(2, begun);
        assertThat(task.deployment().outcome().error()).contains("on server n1 during the build");
        assertThat(lab.n(1).code(key("ada"))).isEqualTo("one");
        assertThat(lab.n(1)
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
    void a_machine_that_cannot_build_is_passed_over_and_where_none_can_it_is_said_why() throws Exception {
        lab.n(1).objection = Optional.of("there is R 4.2 only");
        assertThat(publish("one", true).deployment().builder()).isNotEqualTo(Optional.of(new NodeName("n1")));
        Await.until(
                "n1 knows",
                () -> lab.n(1).catalog.find(key("ada")).orElseThrow().obstacle().isPresent());
        assertThat(lab.n(1).catalog.find(TIDES).orElseThrow().obstacle())
                .as("others run it")
                .isEmpty();

        lab.machines.forEach(it -> it.objection = lab.n(1).objection);
        assertThat(publish("two", true).deployment().outcome().error())
                .isEqualTo("no server can build the app: on n1, there is R 4.2 only");
    }

    @Test
    void secrets_are_in_no_log_and_one_that_a_client_removes_is_named() throws Exception {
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
    void an_app_is_its_publishers_alone_until_he_says_otherwise() throws Exception {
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
    void only_publishers_publish_and_administrators_put_nothing_into_others_apps() throws Exception {
        assertThatThrownBy(() -> at(1).create(ADA, "mine", "")).hasMessageContaining("add you to the group publishers");
        assertThatThrownBy(() -> at(1).upload(asker("ben"), "tides", bundle("x")))
                .hasMessageContaining("does not have permission to publish");
        assertThatThrownBy(() -> at(1).upload(ADMIN, "tides", bundle("x")))
                .hasMessageContaining("only the app's owners");
        assertThatThrownBy(() -> at(1).trust(BEN, "tides", true)).hasMessageContaining("only an administrator");
    }

    @Test
    void in_path_mode_only_who_wrote_it_gets_it_until_it_is_trusted() throws Exception {
        lab.close();
        lab = new PublishingLab(directory, 2, true);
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
        assertThat(lab.n(2).catalog.allows(TIDES, ADMIN.who().user())).isFalse();

        at(1).trust(ADMIN, "tides", true);
        assertThat(audience().includes(ADA.who())).isTrue();
        assertThat(lab.n(2).catalog.allows(TIDES, ADA.who().user())).isTrue();
    }

    @Test
    void names_as_people_type_them_get_addresses_of_their_own() throws Exception {
        lab.ofSettings.offer(FakeAgent.app("hello", "Hello", Audience.EVERYBODY), Optional.empty());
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
    void the_address_stays_with_another_title_but_gives_way_to_the_settings() throws Exception {
        publish("one", true);
        assertThat(at(1).rename(BEN, "tides", "ebb", "Ebb").app()).isEqualTo(TIDES);

        App theirs = FakeAgent.app("tides", "Theirs", Audience.EVERYBODY);
        lab.ofSettings.offer(theirs, Optional.empty());
        assertThat(lab.n(1).catalog.find(key("ada")).orElseThrow().app()).isEqualTo(theirs);
        assertThat(publish("two", true).app().app().value()).isEqualTo("ebb");
    }

    @Test
    void a_deleted_app_is_not_brought_back_and_its_address_is_nobody_elses() throws Exception {
        at(1).setVariables(BEN, "tides", Map.of("DB", Optional.of(new SecretValue("open sesame"))));
        publish("one", true);
        lab.n(3).isCutOff = true;
        at(1).delete(BEN, "tides");
        Stores.send(lab.n(3).store, true, lab.n(2).store, true);
        lab.n(2).book.tidy(true);

        assertThat(lab.n(2).catalog.ids()).doesNotContain(TIDES);
        assertThat(lab.disk(2).read(PublishedAppStore.TYPE.name()))
                .singleElement()
                .asString()
                .doesNotContain("sesame");
        assertThat(at(2).create(CLEO, "tides", "").app().value()).isEqualTo("tides-2");
        assertThat(at(2).create(BEN, "tides", "").app()).isEqualTo(TIDES);
    }

    @Test
    void an_upload_that_is_refused_leaves_nothing() throws Exception {
        byte[] bare = new TarGz().file("app.R", "").bytes();
        assertThatThrownBy(() -> at(1).upload(BEN, "tides", new ByteArrayInputStream(bare)))
                .hasMessageContaining("no manifest.json");
        assertThatThrownBy(() -> at(1).upload(BEN, "tides", new ByteArrayInputStream(new byte[5 << 20])))
                .hasMessageContaining("larger than 4 MiB");
        assertThat(directory.resolve("n1/archives")).isEmptyDirectory();
    }

    @Test
    void a_gateway_that_could_not_be_told_waits_a_moment_for_what_a_client_names() throws Exception {
        lab.n(2).isCutOff = true;
        PublishedApp made = at(1).create(BEN, "new", "");
        FutureTask<PublishedApp> asked = new FutureTask<>(() -> at(2).find(BEN.who(), made.guid()));
        Thread asking = Thread.ofPlatform().start(asked);
        Await.until("it waits, or has given up", () -> asking.getState() != Thread.State.RUNNABLE);

        Stores.send(lab.n(1).store, true, lab.n(2).store, true);
        assertThat(asked.get()).isEqualTo(made);
    }

    @Test
    void who_lets_a_viewer_in_does_not_bring_back_an_owner_whom_another_has_removed() throws Exception {
        PublishedApp seen = at(1).permit(
                        BEN,
                        at(1).find(BEN.who(), "tides"),
                        new Permissions(owners("ben", "cleo"), false, Set.of(), Set.of()));
        at(1).permit(ADMIN, seen, Permissions.onlyOf(new UserId("ben")));

        assertThat(at(1).permit(BEN, seen, new Permissions(seen.owners(), false, owners("ada"), Set.of()))
                        .permissions())
                .isEqualTo(new Permissions(owners("ben"), false, owners("ada"), Set.of()));
    }

    @Test
    void a_node_that_hears_late_of_a_deletion_ends_the_apps_sessions() throws Exception {
        publish("one", true);
        FakeAgent agent = lab.n(2).agent;
        agent.offer(lab.n(2).catalog.find(TIDES).orElseThrow().app(), Optional.empty());
        SessionId id = ((Begun.Granted) agent.begin(key("ada"), new RequestId("r")))
                .session()
                .id();
        agent.ready(id);

        lab.n(2).isCutOff = true;
        at(1).delete(BEN, "tides");
        lab.n(2).isCutOff = false;
        lab.replicate();
        Await.until(
                "its end", () -> !(agent.current().session(id).orElseThrow().state() instanceof SessionState.Ready));
    }

    @Test
    void sessions_and_their_logs_stay_with_the_app_that_had_to_move() throws Exception {
        lab.n(3).isCutOff = true;
        at(1).create(BEN, "report", "");
        lab.clock.advance(Duration.ofSeconds(1));
        at(3).create(CLEO, "report", "");
        Session bens = publishAndStart(1, BEN, "report");
        Session cleos = publishAndStart(3, CLEO, "report");
        lab.n(3).isCutOff = false;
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
    void an_app_that_reuses_an_address_gets_neither_the_sessions_nor_the_logs_of_the_deleted_app() throws Exception {
        Session former = publishAndStart(2, BEN, "tides");
        lab.n(2).isCutOff = true;
        at(1).delete(BEN, "tides");
        lab.clock.advance(Duration.ofSeconds(1));
        assertThat(at(1).create(BEN, "tides", "").app()).isEqualTo(TIDES);
        lab.n(2).isCutOff = false;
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
        assertThat(lab.n(2).catalog.versionOf(first))
                .contains(new SessionVersion(Optional.of(1), SessionVersion.Status.SUPERSEDED));
        at(2).deploy(BEN, "tides", OptionalInt.of(version), true);
        assertThat(lab.n(2).catalog.versionOf(second))
                .contains(new SessionVersion(Optional.of(2), SessionVersion.Status.WITHDRAWN));

        at(2).create(CLEO, "report", "");
        for (String app : List.of("tides", "report"))
            assertThatThrownBy(() -> at(2).stopSession(CLEO, app, second.id().value()))
                    .isInstanceOf(PublishRefusal.class);
        assertThat(isReady(2, second)).isTrue();
        at(2).stopSession(BEN, "tides", second.id().value());
        assertThat(isReady(2, second)).isFalse();
    }

    private Session publishAndStart(int node, Asker owner, String name) throws Exception {
        at(node).upload(owner, name, bundle("from node " + node));
        Deployment deployment = at(node).deploy(owner, name, OptionalInt.empty(), true);
        Await.until(
                "it is live",
                () -> at(node).watch(owner.who(), deployment.id(), 0, Duration.ZERO)
                        .deployment()
                        .succeeded());
        FakeAgent agent = lab.n(node).agent;
        SessionKey key = new SessionKey(owner.who().user(), new AppId(name), SessionKey.DEFAULT_NAME);
        agent.offer(lab.n(node).catalog.find(key).orElseThrow().app(), Optional.empty());
        Session session = ((Begun.Granted) agent.begin(key, new RequestId("r"))).session();
        agent.ready(session.id());
        return session;
    }

    private List<String> logReaders(Session session) {
        return lab.n(2).catalog.logReaders(session).orElseThrow().names();
    }

    private boolean isReady(int node, Session session) {
        return lab.n(node).agent.current().session(session.id()).orElseThrow().state() instanceof SessionState.Ready;
    }

    @Test
    void a_long_secret_is_known_by_its_beginning_where_its_line_was_cut() {
        String secret = UUID.randomUUID().toString().repeat(100);
        BuildLog log = new BuildLog(List.of(new SecretValue(secret)));
        log.output("key: " + secret.substring(0, 2000));
        assertThat(log.all()).containsExactly("key: ***");
    }

    @Test
    void who_publishes_does_not_become_a_lecturer() throws Exception {
        publish("one", true);
        Courses courses = new CourseHouse(lab.n(1).catalog).courses;
        assertThat(courses.appsOf(BEN.who())).isEmpty();
        assertThat(courses.appsOf(ADMIN.who())).hasSize(1);
    }

    @Test
    void two_apps_of_one_name_from_a_partition_get_different_addresses_that_all_nodes_agree_on() throws Exception {
        lab.n(3).isCutOff = true;
        PublishedApp first = at(1).create(BEN, "report", "");
        lab.clock.advance(Duration.ofSeconds(1));
        PublishedApp second = at(3).create(CLEO, "report", "");
        lab.n(3).isCutOff = false;
        lab.replicate();

        AppId moved = new AppId("report-" + second.guid().substring(0, 6));
        for (int node = 1; node <= 3; node++) {
            assertThat(at(node).find(BEN.who(), "report").guid()).isEqualTo(first.guid());
            assertThat(at(node).find(CLEO.who(), second.guid()).app()).isEqualTo(moved);
            assertThat(lab.n(node).book.present())
                    .singleElement()
                    .matches(it -> it.what().endsWith("The app that cleo published has moved to /app/" + moved));
        }

        at(2).delete(BEN, "report");
        assertThat(at(3).find(CLEO.who(), second.guid()).app())
                .as("links to the deleted app lead nowhere")
                .isEqualTo(moved);

        at(1).upload(CLEO, second.guid(), bundle("one"));
        at(1).deploy(CLEO, second.guid(), OptionalInt.empty(), true);
        assertThat(lab.n(2).book.present()).isEmpty();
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
        assertThat(lab.n(2).code(key("ada"))).isEqualTo("one");

        lab.accounts.replaceByNewcomer("ada");
        assertThat(audience().includes(ADA.who())).isFalse();
        assertThat(audience().includes(CLEO.who()))
                .as("an empty list does not mean everybody")
                .isFalse();

        PublishedApp orphan = at(1).find(ADMIN.who(), "tides");
        assertThat(orphan.owners()).isEmpty();
        PublishedApp adopted = at(1).permit(ADMIN, orphan, Permissions.onlyOf(new UserId("ben")));
        assertThat(at(3).managed(BEN.who())).containsExactly(adopted);
        assertThat(adopted.authors())
                .as("the newcomer has not written its code")
                .isEmpty();
    }

    @Test
    void on_a_full_disk_rights_can_be_taken_away_but_not_granted() throws Exception {
        Permissions open = new Permissions(owners("ben"), false, owners("ada"), Set.of());
        PublishedApp app = at(1).permit(BEN, publish("one", true).app(), open);
        at(1).trust(ADMIN, "tides", true);
        for (int node = 1; node <= 3; node++) lab.disk(node).setFull(true);

        PublishedApp closed = at(1).permit(BEN, app, Permissions.onlyOf(new UserId("ben")));
        assertThat(audience().includes(ADA.who())).isFalse();
        assertThatThrownBy(() -> at(1).permit(BEN, closed, open)).hasMessageContaining("could not save");
        assertThat(at(1).trust(ADMIN, "tides", false).trusted()).isFalse();
        at(1).delete(BEN, "tides");
        assertThat(lab.n(2).catalog.ids()).doesNotContain(TIDES);
    }

    @Test
    void an_agent_receives_apps_but_cannot_change_them() throws Exception {
        lab.n(3).isCutOff = true;
        at(3).delete(BEN, "tides");
        Stores.send(lab.n(3).store, false, lab.n(1).store, true);
        PublishedApp added = at(1).create(BEN, "added", "");
        Stores.send(lab.n(1).store, true, lab.n(3).store, false);

        assertThat(at(1).managed(BEN.who())).hasSize(2);
        assertThat(lab.n(3).book.all()).containsExactly(added);
    }

    @Test
    void what_no_version_and_no_session_needs_is_swept() throws Exception {
        publish("library", true);
        PublishingLab.Machine n1 = lab.n(1);
        Path used =
                Path.of(n1.catalog.find(TIDES).orElseThrow().app().directory().orElseThrow());
        InstantSource later = InstantSource.offset(InstantSource.system(), ReleaseSweep.CACHED.multipliedBy(2));
        List<Digest> all = n1.archives.all();
        new ReleaseSweep(n1.book, n1.archives, n1.files, Set::of, later).run();
        assertThat(n1.archives.all()).containsExactlyInAnyOrderElementsOf(all);
        assertThat(used.resolve("app.R")).exists();

        at(1).delete(BEN, "tides");
        new ReleaseSweep(n1.book, n1.archives, n1.files, () -> Set.of(used), later).run();
        assertThat(used.resolveSibling("library/tides/DESCRIPTION")).exists();

        new ReleaseSweep(n1.book, n1.archives, n1.files, Set::of, later).run();
        try (Stream<Path> left = Files.walk(directory.resolve("n1"))) {
            assertThat(left.filter(Files::isRegularFile)).isEmpty();
        }
    }

    private Publishing at(int node) {
        return lab.n(node).publishing;
    }

    private Audience audience() {
        return lab.n(2).catalog.find(TIDES).orElseThrow().app().audience();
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

    private Deployment begin(int node, String code, boolean activates) throws Exception {
        at(node).upload(BEN, "tides", bundle(code));
        return at(node).deploy(BEN, "tides", OptionalInt.empty(), activates);
    }

    private Task publish(String code, boolean activates) throws Exception {
        return end(1, begin(1, code, activates));
    }

    /// As a client follows it, with all lines that it got.
    private Task end(int node, Deployment deployment) throws Exception {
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
