package org.carrel.feature.publishing.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.carrel.auth.identity.Identities;
import org.carrel.auth.identity.Identities.Identity;
import org.carrel.base.http.RequestHead;
import org.carrel.base.http.RequestId;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.domain.access.UserStatus;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.ContentKey;
import org.carrel.domain.app.Published;
import org.carrel.domain.app.SecretValue;
import org.carrel.domain.app.Visitors;
import org.carrel.domain.route.Origin;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.Scope;
import org.carrel.domain.user.UserId;
import org.carrel.feature.publishing.content.ContentAccess;
import org.carrel.feature.publishing.keys.ContentEnvironment;
import org.carrel.feature.publishing.keys.ContentKeyIdentities;
import org.carrel.feature.publishing.keys.IssuedKey;
import org.carrel.feature.publishing.keys.IssuedKeys;
import org.carrel.feature.publishing.model.AppVersion;
import org.carrel.feature.publishing.model.Option;
import org.carrel.feature.publishing.model.Permissions;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.model.Release;
import org.carrel.session.StartResult;
import org.carrel.session.agent.background.BackgroundQueue;
import org.carrel.support.Await;
import org.carrel.support.FakeAgent;
import org.carrel.support.TestJoins;
import org.carrel.support.TestRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests who gets a content key, what the key may do, and when it ends.
class ContentKeysTest {
    private static final Publishing.Actor ADA = PublishingFixture.asker("ada", "publishers");
    private static final Publishing.Actor BEN = PublishingFixture.asker("ben", "publishers");
    private static final Publishing.Actor EVA = PublishingFixture.asker("eva", "publishers");
    private static final Map<String, String> PIN = Map.of("mode", "static", Release.PIN, "true");
    private static final Map<String, String> CODE = Map.of("mode", "shiny", Release.CALLS_CARREL, "true");

    private PublishingFixture lab;
    private PublishingFixture.Machine node;
    private Publishing publishing;
    private ReplicatedMap<IssuedKey> records;
    private ContentEnvironment environment;
    private Optional<String> parameters = Optional.empty();
    private String report;
    private Publishing.Actor item;

    @BeforeEach
    void open(@TempDir Path directory) throws Exception {
        lab = new PublishingFixture(directory, 1, false);
        lab.visitors = Optional.of(new Visitors(3));
        lab.restart(1);
        node = lab.node(1);
        publishing = node.publishing;
        records = node.store.map(IssuedKey.TYPE);
        openEnvironment();
        for (Publishing.Actor user : List.of(ADA, BEN, EVA)) setGroups(user, "publishers");
        report = publish(ADA, "tides", CODE);
        item = new Publishing.Actor(Principal.ofItem(report), ADA.head());
    }

    private void openEnvironment() {
        environment = new ContentEnvironment(
                node.appStore,
                node.catalog,
                node.items,
                new IssuedKeys(records, FakeAgent.NODE, node.appStore::find, lab.clock),
                _ -> Optional.of("Asia/Tokyo"),
                CompletableFuture.completedFuture("http://127.0.0.1:1"));
    }

    @AfterEach
    void close() {
        environment.keys().close();
        lab.close();
    }

    @Test
    void the_owners_variables_win_and_an_earlier_release_gets_nothing() throws Exception {
        assertThat(start("job").keySet()).containsOnly("TZ", "RSC_REPORT_NAME", "CONNECT_SERVER", "CONNECT_API_KEY");
        for (String name : List.of("CONNECT_SERVER", "CONNECT_API_KEY"))
            assertThat(start("job", name, "TZ"))
                    .isEqualTo(Map.of(name, "own", "TZ", "own", "RSC_REPORT_NAME", "tides"));
        deploy(ADA, report, Map.of("mode", "shiny"));
        assertThat(start("job")).isEmpty();
    }

    @Test
    void visitors_and_the_setting_withhold_new_keys_and_stop_running_ones() throws Exception {
        String key = key("job");
        publishing.setPublic(ADA, report, true);
        assertThat(key("public")).isEmpty();
        assertThat(works(key)).isFalse();
        node.options.set(report, Option.VISITOR_KEY, true);
        assertThat(works(key("turned-on"))).isTrue();
        lab.allowsKeys = false;
        assertThat(key("off")).isEmpty();
        assertThat(works(key)).isFalse();
    }

    @Test
    void a_user_who_hands_an_item_over_does_not_get_the_new_owners_rights() throws Exception {
        String key = key("job");
        setOwners(ADA, BEN);
        assertThat(works(key)).isTrue();
        setOwners(BEN);
        assertThat(works(key)).isFalse();
        assertThat(key("unchecked")).isEmpty();
        publishing.deploy(BEN, report, OptionalInt.empty(), true);
        assertThat(works(key("checked"))).isTrue();
        assertThat(publishing.nameOf(item.who())).isEqualTo(BEN.who().user());
    }

    @Test
    void a_variable_of_a_removed_owner_withholds_the_key_until_an_owner_sets_or_removes_it() throws Exception {
        setOwners(ADA, BEN);
        setVariable(ADA, "TOKEN");
        setVariable(BEN, "R_PROFILE");
        setVariable(BEN, "REGION");
        assertThat(start("job", "R_PROFILE")).containsKey(ContentKey.VARIABLE);
        setOwners(ADA);
        deploy(ADA, report, CODE);
        assertThat(start("job", "TOKEN", "REGION")).doesNotContainKey(ContentKey.VARIABLE);
        setVariable(ADA, "REGION");
        publishing.setVariables(ADA, report, Map.of("R_PROFILE", Optional.empty()));
        assertThat(start("job", "TOKEN", "REGION")).containsKey(ContentKey.VARIABLE);
        assertThat(start("queued-earlier", "R_PROFILE")).doesNotContainKey(ContentKey.VARIABLE);
    }

    @Test
    void the_parameters_of_a_removed_owner_withhold_the_key_until_an_owner_chooses_them() throws Exception {
        String scheduled = "{\"pin\":\"salaries\"}";
        String manual = "{\"pin\":\"cars\"}";
        parameters = Optional.of(scheduled);
        setOwners(ADA, BEN);
        publishing.approveParameters(BEN, app(), scheduled, true);
        assertThat(key("shared")).isNotEmpty();
        setOwners(ADA);
        assertThat(key("removed")).isEmpty();
        publishing.approveParameters(EVA, app(), scheduled, true);
        setOwners(ADA, EVA);
        assertThat(key("repeated-before-owning")).isEmpty();
        publishing.approveParameters(ADA, app(), manual, false);
        assertThat(key("other-values")).isEmpty();
        publishing.approveParameters(ADA, app(), scheduled, true);
        assertThat(key("saved-again")).isNotEmpty();
        parameters = Optional.of(manual);
        assertThat(key("manual")).isNotEmpty();
    }

    @Test
    void a_rollback_by_an_administrator_does_not_count_once_the_administrator_is_an_owner() throws Exception {
        Principal admin = new Principal(EVA.who().person(), Set.of("admin"), Set.of(Scope.ADMIN));
        publishing.deploy(new Publishing.Actor(admin, EVA.head()), report, OptionalInt.empty(), true);
        setOwners(EVA);
        assertThat(key("job")).isEmpty();
    }

    @Test
    void a_removed_owner_of_a_pin_cannot_write_it_through_an_item() throws Exception {
        String pin = publish(EVA, "cars", PIN);
        share(pin, "publishers");
        setOwnersOf(pin, EVA, ADA);
        addWriter(ADA, pin);
        deploy(item, pin, PIN);
        setOwnersOf(pin, EVA);
        assertRefused(() -> deploy(item, pin, PIN));
        addWriter(EVA, pin);
        deploy(item, pin, PIN);
    }

    @Test
    void an_item_keeps_writing_its_pin_after_its_publisher_has_left_both() throws Exception {
        setOwners(ADA, BEN);
        deploy(BEN, report, CODE);
        String pin = publish(item, "cars", PIN);
        setOwnersOf(pin, BEN);
        setOwners(BEN);
        deploy(item, pin, PIN);
    }

    @Test
    void a_version_that_a_key_deletes_stays_readable_while_another_item_needs_it() throws Exception {
        String pin = publish(item, "cars", PIN);
        String api = publish(ADA, "scores", CODE);
        Principal reader = Principal.ofItem(api, live(api).id());
        AppVersion first = live(pin);
        node.pins.recordRead(reader, app(pin), first, "/model.rds");
        deploy(item, pin, PIN);
        publishing.deletePinVersion(item, pin, first.id());
        assertThat(app(pin).history().built().filter(app(pin)::audienceMayRead)).contains(first);
        assertThat(app(pin).history().versions())
                .filteredOn(it -> publishing.isListed(app(pin), it))
                .containsExactly(live(pin));
        node.pins.recordRead(reader, app(pin), live(pin), "/model.rds");
        assertThat(app(pin).history().versions()).containsExactly(live(pin));
    }

    @Test
    void a_key_does_not_deploy_its_authors_upload_of_static_pages() throws Exception {
        String pin = publish(item, "cars", PIN);
        OptionalInt pages = upload(ADA, pin, Map.of("mode", "static"));
        assertRefused(() -> publishing.deploy(item, pin, pages, true));
    }

    @Test
    void a_key_ends_with_its_job_its_owner_and_its_item() throws Exception {
        String ended = key("ended");
        String key = key("job");
        environment.end("ended");
        assertThat(List.of(ended, key, key + "0")).filteredOn(this::works).containsExactly(key);
        lab.users.put(ADA.who().person(), new UserStatus.Disabled());
        assertThat(works(key)).isFalse();
        setGroups(ADA);
        publishing.delete(ADA, report);
        assertThat(works(key)).isFalse();
    }

    @Test
    void keys_lapse_without_their_node_and_a_restart_renews_those_of_running_processes() throws Exception {
        SessionKey name = new SessionKey(ADA.who().user(), new AppId("tides"), "default");
        Session session = ((StartResult.Granted) node.agent.startSession(name, new RequestId("once"))).session();
        Published published = node.catalog
                .find(name)
                .orElseThrow()
                .app()
                .launching()
                .published()
                .orElseThrow();
        String ofSession =
                environment.of(session, published).get(ContentKey.VARIABLE).value();
        String ofRun = key("run");
        List<String> keys = List.of(ofSession, ofRun, key("build"));
        lab.clock.advance(Duration.ofMinutes(11));
        assertThat(keys).noneMatch(this::works);

        openEnvironment();
        environment.resume("run");
        environment.keys().start(node.agent, node.agent);
        Await.until("the keys are renewed", () -> works(ofSession) && works(ofRun));
        assertThat(works(keys.getLast())).isFalse();
        node.agent.end(session.id(), new End.Stopped("ada"));
        environment.keys().requestReview();
        Await.until("the session's key ends", () -> !works(ofSession));
    }

    @Test
    void a_key_reads_what_every_owner_may_read_without_being_an_administrator() throws Exception {
        String pin = publish(EVA, "cars", PIN);
        share(pin, "lab", "admin");
        setGroups(ADA, "admin");
        assertReads(pin, false);
        setGroups(ADA, "lab");
        assertReads(pin, true);
        setOwners(ADA, BEN);
        assertReads(pin, false);
        setGroups(BEN, "lab");
        assertReads(pin, true);
    }

    @Test
    void a_key_writes_a_pin_while_the_pin_is_open_to_it_and_its_author_may_publish() throws Exception {
        String ofOwner = publish(ADA, "boats", PIN);
        assertRefused(() -> deploy(item, ofOwner, PIN));
        String pin = publish(EVA, "cars", PIN);
        addWriter(EVA, pin);
        assertRefused(() -> deploy(item, pin, PIN));
        share(pin, "publishers", "lab");
        deploy(item, pin, PIN);
        setGroups(ADA, "lab");
        assertRefused(() -> deploy(item, pin, PIN));
        setGroups(ADA, "publishers");
        node.options.change(pin, Option.WRITERS, Set.of(), Set.of(report));
        assertRefused(() -> deploy(item, pin, PIN));
    }

    @Test
    void a_key_adds_only_versions_to_the_pin_that_it_created() throws Exception {
        setOwners(ADA, BEN);
        String pin = publish(item, "cars", PIN);
        PublishedApp created = publishing.find(BEN.who(), pin);
        assertThat(created.permissions()).isEqualTo(app().permissions());
        assertRefused(() -> upload(item, pin, CODE));
        assertRefused(() -> upload(item, pin, Map.of("mode", "static")));
        upload(ADA, pin, CODE);
        assertRefused(() -> publishing.deploy(item, pin, OptionalInt.empty(), true));
        assertRefused(() -> publishing.setPublic(item, pin, true));
        assertRefused(() -> publishing.permit(item, created, created.permissions()));
        assertRefused(() -> publishing.setVariables(item, pin, Map.of()));
        assertRefused(() -> publishing.rename(item, pin, "other", ""));
        assertRefused(() -> publishing.delete(item, pin));
        deploy(ADA, pin, CODE);
        assertRefused(() -> deploy(item, pin, PIN));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_key_writes_no_pin_that_an_old_gateway_would_show_on_the_portals_origin(
            boolean pathMode, @TempDir Path directory) throws Exception {
        lab.close();
        lab = new PublishingFixture(directory, 2, pathMode);
        publishing = lab.node(1).publishing;
        setGroups(ADA, "publishers");
        item = new Publishing.Actor(Principal.ofItem(publish(ADA, "tides", CODE)), ADA.head());
        String pin = publish(item, "cars", PIN);
        OptionalInt uploaded = upload(item, pin, PIN);
        lab.node(2).hasReported = false;
        if (pathMode) assertThatThrownBy(() -> upload(item, pin, PIN)).hasMessageContaining("still joining");
        lab.node(2).hasReported = true;
        lab.node(2).isOld = true;
        if (pathMode) {
            assertRefused(() -> upload(item, pin, PIN));
            assertRefused(() -> publishing.deploy(item, pin, uploaded, true));
        }
        deploy(pathMode ? ADA : item, pin, PIN);
    }

    @Test
    void a_pin_waits_for_a_node_that_joins_during_the_upload(@TempDir Path directory) throws Exception {
        lab.close();
        lab = new PublishingFixture(directory, 2, true);
        publishing = lab.node(1).publishing;
        setGroups(ADA, "publishers");
        item = new Publishing.Actor(Principal.ofItem(publish(ADA, "tides", CODE)), ADA.head());
        String pin = publish(item, "cars", PIN);
        TestJoins joins = lab.node(1).joins;
        InputStream bundle = new FilterInputStream(PublishingFixture.bundle("data")) {
            @Override
            public int read(byte[] buffer, int offset, int length) throws IOException {
                lab.node(2).hasReported = false;
                joins.sinceNewMember = Duration.ZERO;
                joins.afterWait(() -> lab.node(2).hasReported = true);
                return super.read(buffer, offset, length);
            }
        };
        assertThat(publishing.upload(item, pin, bundle).number()).isEqualTo(2);
    }

    @Test
    void a_pin_is_deployed_while_renders_take_all_build_permits() throws Exception {
        lab.buildLatch = new CountDownLatch(1);
        for (int i = 0; i < 2; i++) {
            String id = publishing
                    .deploy(ADA, report, upload(ADA, report, CODE), true)
                    .id();
            Await.until(
                    "the render starts",
                    () -> publishing
                            .watch(ADA.who(), id, 0, Duration.ZERO)
                            .lines()
                            .toString()
                            .contains("installing"));
        }
        assertReads(publish(item, "cars", PIN), true);
    }

    @Test
    void a_new_owner_who_cannot_read_a_written_pin_is_named() throws Exception {
        String pin = publish(item, "cars", PIN);
        addWriter(EVA, publish(EVA, "secret", PIN));
        PublishedApp before = app();
        setOwners(ADA, BEN);
        String command = "carrel published allow cars ben";
        assertThat(publishing.ownerWarnings(before, app()))
                .singleElement()
                .asString()
                .endsWith(command);
        assertThatThrownBy(() -> deploy(item, pin, PIN))
                .hasMessageContaining(command)
                .hasMessageNotContaining("secret");
    }

    @Test
    void removing_an_owner_warns_about_the_key_and_the_pins() throws Exception {
        setOwners(ADA, BEN);
        deploy(BEN, report, CODE);
        publish(item, "cars", PIN);
        PublishedApp before = app();
        setOwners(ADA);
        assertThat(publishing.ownerWarnings(before, app()))
                .satisfiesExactly(
                        key -> assertThat(key).endsWith("carrel published use tides 2"),
                        pin -> assertThat(pin).endsWith("carrel published disallow cars --owner ben"));
        assertThat(publishing.ownerWarnings(app(), app())).isEmpty();
    }

    @Test
    void a_pin_cannot_take_the_name_of_a_report() throws Exception {
        publish(ADA, "boats", CODE);
        publish(ADA, "cars", PIN);
        for (String name : List.of("tides", "boats"))
            assertThatThrownBy(() -> publishing.create(item, name, "")).hasMessageContaining("another name");
        assertThatThrownBy(() -> publishing.create(item, "cars", "")).hasMessageContaining("writers --add tides");
    }

    @Test
    void a_key_does_not_replace_a_report_that_has_not_been_built() throws Exception {
        String draft = publishing.create(ADA, "draft", "").guid();
        addWriter(ADA, draft);
        upload(ADA, draft, CODE);
        assertRefused(() -> deploy(item, draft, PIN));
    }

    @Test
    void a_key_does_not_write_its_own_item() throws Exception {
        deploy(ADA, report, PIN);
        addWriter(ADA, report);
        assertRefused(() -> deploy(item, report, PIN));
    }

    @Test
    void a_report_cannot_have_writers() {
        assertThatThrownBy(() -> addWriter(ADA, report)).hasMessageContaining("only a pin can have writers");
    }

    @Test
    void a_key_is_not_sent_to_a_proxy() throws Exception {
        Map<String, String> variables = start("job", "http_proxy", "NO_PROXY");
        assertThat(ContentKey.proxyExemption(variables)).containsEntry("no_proxy", "own,127.0.0.1");
        assertThat(ContentKey.proxyExemption(start("job"))).isEmpty();
    }

    private void assertReads(String pin, boolean expected) {
        ContentAccess access = new ContentAccess(node.appStore, node.pins, node.items.users(), _ -> {});
        assertThat(access.admits(item.who(), access.find(pin).orElseThrow())).isEqualTo(expected);
        assertThat(publishing.readablePins(item.who())).hasSize(expected ? 1 : 0);
    }

    private static void assertRefused(ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        PublishRefusal.class, it -> assertThat(it.status()).isEqualTo(403));
    }

    private boolean works(String key) {
        Identities identities = new ContentKeyIdentities(null, records, node.appStore, node.items, lab.clock);
        RequestHead head =
                TestRequest.get("/").with("Authorization", "Key " + key).head();
        return identities.identify(head, Origin.PORTAL) instanceof Identity.Known;
    }

    private String key(String renderId) throws Exception {
        return start(renderId).getOrDefault(ContentKey.VARIABLE, "");
    }

    private Map<String, String> start(String renderId, String... ownVariables) throws Exception {
        AppVersion version = app().history().live().orElseThrow();
        Map<String, SecretValue> own =
                Stream.of(ownVariables).collect(Collectors.toMap(it -> it, _ -> new SecretValue("own")));
        var context = new BuildContext(
                version.bundle(),
                own,
                Instant.MAX,
                node.files,
                new BuildLog(List.of()),
                new BackgroundQueue().newTurn());
        return environment.start(renderId, report, version, parameters, context).secrets().entrySet().stream()
                .collect(Collectors.toMap(Map.Entry::getKey, it -> it.getValue().value()));
    }

    private PublishedApp app() {
        return app(report);
    }

    private PublishedApp app(String guid) {
        return node.appStore.find(guid).orElseThrow();
    }

    private AppVersion live(String guid) {
        return app(guid).history().live().orElseThrow();
    }

    private void setVariable(Publishing.Actor owner, String name) throws Exception {
        publishing.setVariables(owner, report, Map.of(name, Optional.of(new SecretValue("own"))));
    }

    private void addWriter(Publishing.Actor owner, String pin) throws Exception {
        new OptionEditor(publishing, node.appStore, node.options)
                .changeList(owner, pin, "writers", List.of(report), List.of());
    }

    private void setOwnersOf(String pin, Publishing.Actor... owners) throws Exception {
        Set<UserId> names = Stream.of(owners).map(it -> it.who().person()).collect(Collectors.toSet());
        publishing.permit(
                owners[0],
                app(pin),
                new Permissions(names, false, Set.of(), app(pin).permissions().groups()));
    }

    private void setGroups(Publishing.Actor user, String... groups) {
        lab.users.put(user.who().person(), new UserStatus.Active(Set.of(groups)));
    }

    private void setOwners(Publishing.Actor... owners) throws Exception {
        Set<UserId> names = Stream.of(owners).map(it -> it.who().person()).collect(Collectors.toSet());
        publishing.permit(ADA, app(), new Permissions(names, false, Set.of(), Set.of()));
    }

    private void share(String pin, String... groups) throws Exception {
        PublishedApp app = publishing.find(EVA.who(), pin);
        publishing.permit(EVA, app, new Permissions(app.owners(), false, Set.of(), Set.of(groups)));
    }

    private String publish(Publishing.Actor actor, String name, Map<String, String> runtime) throws Exception {
        String guid = publishing.create(actor, name, "").guid();
        deploy(actor, guid, runtime);
        return guid;
    }

    private OptionalInt upload(Publishing.Actor actor, String guid, Map<String, String> runtime) throws Exception {
        lab.runtime = runtime;
        lab.mode = runtime.get("mode");
        return OptionalInt.of(
                publishing.upload(actor, guid, PublishingFixture.bundle("data")).id());
    }

    private void deploy(Publishing.Actor actor, String guid, Map<String, String> runtime) throws Exception {
        String id = publishing
                .deploy(actor, guid, upload(actor, guid, runtime), true)
                .id();
        Await.until(
                "the deployment succeeds",
                () -> publishing
                        .await(actor.who(), id, 1000, Duration.ofSeconds(1))
                        .deployment()
                        .succeeded());
    }
}
