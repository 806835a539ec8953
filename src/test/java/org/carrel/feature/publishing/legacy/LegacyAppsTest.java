package org.carrel.feature.publishing.legacy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.carrel.base.json.Json;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.domain.Digest;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.SecretValue;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.user.UserId;
import org.carrel.feature.publishing.accounts.ListedAccounts;
import org.carrel.feature.publishing.legacy.LegacyApp.Stamped;
import org.carrel.feature.publishing.model.AccountNames;
import org.carrel.feature.publishing.model.AppNames;
import org.carrel.feature.publishing.model.AppRecord;
import org.carrel.feature.publishing.model.AppVersion;
import org.carrel.feature.publishing.model.Deployment;
import org.carrel.feature.publishing.model.Permissions;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.service.ChangingAccounts;
import org.carrel.feature.publishing.service.PublishedAppStore;
import org.carrel.peer.legacy.LegacyCall;
import org.carrel.peer.legacy.RetiredFiles;
import org.carrel.support.AuthNode;
import org.carrel.support.Stores;
import org.carrel.support.TestClock;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LegacyAppsTest {
    private static final String GUID = "c3d95cbd-0000-4000-8000-000000000001";
    private static final long STAMP = 1795341600000L;
    private static final UserId BEN = new UserId("ben");
    private static final UserId ADA = new UserId("ada");
    private static final Digest DIGEST = new Digest("a".repeat(64));
    private static final Permissions CLOSED = Permissions.ownerOnly(BEN);
    private static final Permissions OPEN = new Permissions(Set.of(BEN), true, Set.of(ADA), Set.of("lab"));

    /// An app in the file format of earlier versions.
    private static final String STORED = """
            {"guid":"c3d95cbd-0000-4000-8000-000000000001","id":123456789,"publisher":{"value":"ben"},
             "created":"2026-11-22T10:00:00Z",
             "names":{"at":1795341600000,"value":{"name":"tides","title":"Tides","app":{"value":"tides"}}},
             "permissions":{"at":1795341600000,
               "value":{"owners":[{"value":"ben"}],"everybody":false,"users":[],"groups":[]}},
             "trusted":{"at":1795341600000,"value":false},
             "variables":{"byName":{"DB":{"at":1795341600000,"value":{"value":"x"}}}},
             "history":{
               "versions":[{"id":1,"number":1,"by":{"value":"ben"},"at":"2026-11-22T10:00:00Z","bundle":{"value":"%1$s"},
                 "bytes":7,"requirements":{"mode":"shiny","r":"4.2.2","python":""},
                 "release":{"files":{"value":"%1$s"},"packages":{"value":"%1$s"},"runtime":{"r":"4.2"}}}],
               "deployments":[{"id":"d1","version":1,"by":{"value":"ben"},"at":"2026-11-22T10:00:00Z","activates":true,
                 "builder":{"value":"n1"},"outcome":{"state":"SUCCEEDED","error":"","log":null}}],
               "uploaders":[{"value":"ben"}]},
             "deleted":false}""".formatted(DIGEST);

    private final TestClock clock = new TestClock();
    private final ChangingAccounts accounts = new ChangingAccounts();
    private final AccountNames names = new ListedAccounts(accounts);
    private final ReplicatedStore store = Stores.inMemory(clock);
    private ReplicatedMap<AppRecord> apps;
    private LegacyApps legacy;
    private LegacyApp stored;

    @TempDir
    Path state;

    @BeforeEach
    void upgrade() throws IOException {
        apps = store.map(PublishedAppStore.TYPE);
        legacy = new LegacyApps(store, apps, accounts);
        Path directory = Files.createDirectories(state.resolve("publishing/apps"));
        Files.writeString(directory.resolve(GUID + ".json"), STORED);
        Files.writeString(directory.resolve("damaged.json"), "{");
        legacy.importFiles(state);
        stored = Json.readResponse(STORED.getBytes(StandardCharsets.UTF_8), LegacyApp.class);
    }

    @Test
    void imports_a_stored_app_completely_and_exports_it_unchanged() throws IOException {
        assertThat(app().names()).isEqualTo(new AppNames("tides", "Tides", new AppId("tides")));
        assertThat(app().permissions()).isEqualTo(CLOSED);
        assertThat(app().variables().values()).isEqualTo(Map.of("DB", new SecretValue("x")));
        assertThat(app().history().live().map(AppVersion::number)).contains(1);
        assertThat(exported()).isEqualTo(stored);

        long version = apps.version();
        legacy.importFiles(state);
        assertThat(apps.version()).isEqualTo(version);
    }

    @Test
    void an_old_node_can_grant_revoke_and_grant_again() {
        long stamp = STAMP;
        for (Permissions each : List.of(OPEN, CLOSED, OPEN)) {
            LegacyApp changed = permitting(++stamp, each);
            legacy.receive(changed);
            assertThat(app().permissions()).isEqualTo(each);
            assertThat(exported()).isEqualTo(changed);
        }
        legacy.receive(permitting(stamp - 1, CLOSED));
        assertThat(app().permissions()).as("after a stale copy").isEqualTo(OPEN);
    }

    @Test
    void every_local_change_gets_a_higher_stamp_and_its_echo_changes_nothing() throws IOException {
        change(app -> app.withPermissions(OPEN, names, "n")
                .withTrusted(true, "n")
                .withNames(new AppNames("ebb", "", new AppId("tides")), clock.instant(), "n")
                .withVariables(Map.of("DB", Optional.empty()), clock.instant(), "n"));
        LegacyApp sent = exported();
        assertThat(List.of(
                        sent.names(),
                        sent.permissions(),
                        sent.trusted(),
                        sent.variables().byName().get("DB")))
                .allMatch(part -> part.at() > STAMP);

        long version = apps.version();
        legacy.receive(sent);
        legacy.receive(stored);
        assertThat(apps.version()).isEqualTo(version);
    }

    @Test
    void a_concurrent_change_on_an_old_node_does_not_undo_a_revocation_and_is_corrected() throws IOException {
        legacy.receive(permitting(STAMP + 1, OPEN));
        change(app -> app.withPermissions(CLOSED, names, "n"));
        legacy.receive(permitting(STAMP + 5000, new Permissions(Set.of(BEN), true, Set.of(ADA), Set.of("lab", "new"))));

        Permissions expected = new Permissions(Set.of(BEN), false, Set.of(), Set.of("new"));
        assertThat(app().permissions()).isEqualTo(expected);
        assertThat(exported().permissions()).isEqualTo(new Stamped<>(STAMP + 5001, expected));
    }

    @Test
    void a_new_user_with_a_reused_name_gets_no_permission_from_an_old_nodes_list() {
        accounts.replaceByNewcomer("ben");
        legacy.receive(permitting(STAMP + 1, OPEN));

        assertThat(app().owners()).isEmpty();
        assertThat(exported().permissions().value().owners())
                .as("old nodes need an owner")
                .containsExactly(LegacyApp.placeholderOwner(GUID));
        legacy.receive(exported());
        assertThat(app().owners()).isEmpty();
    }

    @Test
    void a_new_user_gets_advance_grants_but_not_the_apps_of_a_former_author() throws Exception {
        UserId cleo = new UserId("cleo");
        Files.writeString(
                state.resolve("publishing/apps/" + GUID + ".json"),
                STORED.replace("\"uploaders\":[{\"value\":\"ben\"}]", "\"uploaders\":[{\"value\":\"cleo\"}]")
                        .replace("\"owners\":[", "\"owners\":[{\"value\":\"cleo\"},{\"value\":\"ada\"},"));
        AuthNode node = new AuthNode(state, clock);
        ReplicatedMap<AppRecord> imported = node.store.map(PublishedAppStore.TYPE);
        new LegacyApps(node.store, imported, node.registry).importFiles(state);

        for (UserId name : List.of(BEN, cleo, ADA)) node.users.add(name, Optional.of(AuthNode.hash("x")), Set.of());
        PublishedApp app = imported.get(GUID).orElseThrow().view(new ListedAccounts(node.registry));
        assertThat(app.owners()).containsExactly(ADA);
    }

    @Test
    void a_deletion_applies_however_old_its_stamps_are() throws IOException {
        change(app -> app.withPermissions(OPEN, names, "n"));
        legacy.receive(copy(stored.permissions(), true));
        legacy.receive(permitting(STAMP + 5000, OPEN));
        assertThat(exported().deleted()).isTrue();
    }

    @Test
    void deleting_an_app_erases_its_retired_files() throws IOException {
        Files.createDirectories(state.resolve("auth"));
        legacy.eraseRetiredFilesOfDeletedApps(state);
        RetiredFiles.retire(state, legacy.files());
        // A restored backup brings the file a second time.
        Files.writeString(
                Files.createDirectories(state.resolve("publishing/apps")).resolve(GUID + ".json"), STORED);
        RetiredFiles.retire(state, legacy.files());
        Path retired = state.resolve("store/format-2/publishing");
        List<Path> copies =
                List.of(retired.resolve("apps/" + GUID + ".json"), retired.resolve("apps.2/" + GUID + ".json"));

        change(app -> app.withTrusted(true, "n"));
        assertThat(copies).allMatch(Files::exists);
        change(AppRecord::delete);
        assertThat(copies).noneMatch(Files::exists);
        assertThat(retired.resolve("apps/damaged.json")).exists();
    }

    @Test
    void an_old_node_that_was_offline_receives_all_apps_in_batches() throws Exception {
        for (int i = 0; i < 24; i++) {
            String guid = UUID.randomUUID().toString();
            apps.update(guid, _ -> AppRecord.create(guid, 1, names.idOf(BEN), app().names(), clock.instant(), "n"));
        }
        LegacyApps.Changes first = requestChanges("another run", 99);
        LegacyApps.Changes second = requestChanges(first.run(), first.position());

        assertThat(first.apps()).hasSize(20);
        assertThat(second.apps()).hasSize(5).doesNotContainAnyElementsOf(first.apps());
        assertThat(requestChanges(second.run(), second.position()).apps()).isEmpty();
    }

    @Test
    void a_build_request_keeps_what_the_builder_needs() {
        Deployment deployment = app().history().deployments().getFirst();
        LegacyApp.Build request = LegacyApp.Build.of(app(), deployment);
        assertThat(request.deployment().current()).isEqualTo(deployment);
        assertThat(request.app().view())
                .usingRecursiveComparison()
                .ignoringFields("variables")
                .isEqualTo(app());
        assertThat(request.app().view().variables().values())
                .isEqualTo(app().variables().values());
    }

    private LegacyApps.Changes requestChanges(String run, long position) throws InterruptedException {
        NodeId node = new NodeId("0000000000000001");
        return legacy.new ChangesCall()
                .handle(new LegacyCall.Caller(node, true, node), new LegacyApps.AskChanges(run, position, 0));
    }

    private PublishedApp app() {
        return apps.get(GUID).orElseThrow().view(names);
    }

    private LegacyApp exported() {
        return legacy.export(apps.get(GUID).orElseThrow());
    }

    private void change(UnaryOperator<AppRecord> change) throws IOException {
        apps.update(GUID, known -> change.apply(known.orElseThrow()));
    }

    private LegacyApp permitting(long stamp, Permissions permissions) {
        return copy(new Stamped<>(stamp, permissions), false);
    }

    private LegacyApp copy(Stamped<Permissions> permissions, boolean deleted) {
        return new LegacyApp(
                GUID,
                stored.id(),
                BEN,
                stored.created(),
                stored.names(),
                permissions,
                stored.trusted(),
                stored.variables(),
                stored.history(),
                deleted);
    }
}
