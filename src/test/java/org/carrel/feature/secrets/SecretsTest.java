package org.carrel.feature.secrets;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.domain.app.App;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.Hosting;
import org.carrel.domain.app.Published;
import org.carrel.domain.app.SecretValue;
import org.carrel.domain.app.SharingRules;
import org.carrel.domain.app.Source;
import org.carrel.domain.kind.AppKinds;
import org.carrel.domain.kind.KindTrait;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.user.UserId;
import org.carrel.launch.LauncherContract;
import org.carrel.session.kind.SessionPackages;
import org.carrel.support.FakeAgent;
import org.carrel.support.MemoryDisk;
import org.carrel.support.MergeLaws;
import org.carrel.support.RegisteredUsers;
import org.carrel.support.Stores;
import org.carrel.support.TestRequest;
import org.carrel.web.rest.RestApiFixture;
import org.junit.jupiter.api.Test;

class SecretsTest {
    private static final String PATH = "/api/v1/me/secrets";
    private static final UserId ADA = new UserId("ada");
    private static final UserId BEN = new UserId("ben");
    private static final SecretValue VALUE = new SecretValue("open sesame");
    private static final App EDITOR = FakeAgent.app("lab", "Lab", Audience.EVERYBODY);
    private static final App COURSE_EDITOR = EDITOR.with(Map.of(SessionPackages.R_ENVIRONMENT, "/packages"));

    private final MemoryDisk disk = new MemoryDisk();
    private final RegisteredUsers users =
            new RegisteredUsers(List::of, InstantSource.system()).with("ada").with("ben");
    private final SecretStore store = open(disk, KindTrait.KEEPS_FILES);

    SecretsTest() throws IOException {
        store.set(ADA, "DB", VALUE);
    }

    @Test
    void only_the_owners_editor_receives_a_secret() throws IOException {
        assertThat(store.of(sessionOf(ADA), EDITOR)).containsEntry("DB", VALUE);
        assertThat(store.of(sessionOf(BEN), EDITOR)).isEmpty();
        assertThat(open(disk.copy(), KindTrait.RUNS_SHINY_FILES).of(sessionOf(ADA), EDITOR))
                .isEmpty();
    }

    @Test
    void an_editor_with_other_peoples_code_needs_the_users_approval() throws IOException {
        Source repository = new Source("https://git.example/course.git", "a".repeat(40), List.of());
        for (App app : List.of(COURSE_EDITOR, EDITOR.withSource(repository))) {
            assertThat(store.of(sessionOf(ADA), app)).isEmpty();
            store.approve(ADA, app.id());
            assertThat(store.of(sessionOf(ADA), app)).containsEntry("DB", VALUE);
            store.revoke(ADA, app.id());
        }
    }

    @Test
    void no_approval_gives_secrets_to_an_editor_that_others_can_enter_or_have_published() throws IOException {
        store.approve(ADA, EDITOR.id());

        assertThat(List.of(
                        EDITOR.withAudience(Audience.EVERYBODY.with(new SharingRules(true, true))),
                        EDITOR.withLaunching(EDITOR.launching().with(new Hosting(true, true, false))),
                        EDITOR.withLaunching(EDITOR.launching().withPublished(new Published("guid", "1", Map.of())))))
                .allSatisfy(app -> assertThat(store.of(sessionOf(ADA), app)).isEmpty());
    }

    @Test
    void a_removed_users_secrets_pass_to_nobody_and_leave_the_disk() throws Exception {
        store.purge();
        Session queued = sessionOf(ADA);
        users.users.service().remove(ADA);
        users.with("ada");

        assertThat(store.of(queued, EDITOR)).isEmpty();
        assertThat(store.of(sessionOf(ADA), EDITOR)).isEmpty();
        store.purge();
        assertThat(stored()).isEmpty();
    }

    @Test
    void a_replaced_value_leaves_the_disk_even_after_a_restart() throws IOException {
        store.set(ADA, "DB", new SecretValue("rotated"));
        SecretStore restarted = open(disk, KindTrait.KEEPS_FILES);

        assertThat(restarted.purge()).isTrue();

        assertThat(stored()).contains("rotated").doesNotContain(VALUE.value());
        assertThat(restarted.purge()).isFalse();
    }

    @Test
    void a_value_that_was_set_while_another_gateway_deleted_the_secret_leaves_both_gateways() throws IOException {
        ReplicatedStore here = Stores.on(disk, InstantSource.system());
        SecretStore local = new SecretStore(here.map(UserSecrets.TYPE), users.registry, new AppKinds(Map.of()));
        local.onChange(() -> {});
        ReplicatedStore there = Stores.inMemory(InstantSource.system());
        ReplicatedMap<UserSecrets> remote = there.map(UserSecrets.TYPE);
        Stores.exchange(here, there);
        String account = users.registry.idOf(ADA).value();

        local.delete(ADA, "DB");
        Instant later = remote.now().plusSeconds(60);
        remote.update(account, it -> it.orElseThrow().with("DB", Optional.of(new SecretValue("rotated")), later, "b"));
        Stores.exchange(here, there);
        local.purge();
        Stores.exchange(here, there);

        assertThat(stored()).doesNotContain("rotated", VALUE.value());
        assertThat(remote.get(account)).contains(local.of(ADA));
        local.set(ADA, "DB", VALUE);
        assertThat(local.of(ADA).variables().valueOf("DB")).contains(VALUE);
    }

    @Test
    void a_full_disk_prevents_a_new_secret_but_no_deletion() throws IOException {
        disk.setFull(true);
        assertThatIOException().isThrownBy(() -> store.set(ADA, "OTHER", VALUE));

        store.delete(ADA, "DB");

        assertThat(store.of(sessionOf(ADA), EDITOR)).isEmpty();
        store.purge();
        disk.setFull(false);
        store.purge();
        assertThat(stored()).doesNotContain(VALUE.value());
    }

    @Test
    void concurrent_changes_merge() {
        MergeLaws.check(UserSecrets.NONE, UserSecrets::merged, (it, by, random) -> switch (random.nextInt(5)) {
            case 0 -> it.with("DB", Optional.of(new SecretValue("v" + random.nextInt())), FakeAgent.NOW, by);
            case 1 -> it.with("DB", Optional.empty(), FakeAgent.NOW, by);
            case 2 -> it.approving(EDITOR.id(), by);
            case 3 -> it.withoutRemovedValues();
            default -> it.revoking(EDITOR.id(), by);
        });
    }

    @Test
    void the_api_and_the_audit_log_have_only_names() throws Exception {
        RestApiFixture api = new RestApiFixture();

        var saved = api.sendWithCsrf(TestRequest.post(PATH + "/DB").as("ada").json("{\"value\":\"open sesame\"}"));

        assertThat(List.of(RestApiFixture.body(saved), api.audited))
                .allSatisfy(it -> assertThat(it.toString()).contains("DB").doesNotContain("sesame"));
        assertThat(RestApiFixture.body(api.send(TestRequest.get(PATH).as("ben", "admin")))
                        .get("secrets"))
                .isEmpty();
        assertThat(api.sendWithCsrf(TestRequest.delete(PATH + "/DB").as("ben", "admin"))
                        .status())
                .isEqualTo(404);
    }

    @Test
    void invalid_names_and_values_are_refused() throws Exception {
        RestApiFixture api = new RestApiFixture();
        for (String name : List.of("1ST", "A-B", "PATH", "PWD", "CARREL_SESSION", "A".repeat(101)))
            assertThat(statusOfSetting(api, name, "\"x\"")).as(name).isEqualTo(400);
        for (String value : List.of("null", "\"a\\u0000\"", '"' + "x".repeat(32 * 1024) + '"'))
            assertThat(statusOfSetting(api, "DB", value)).isEqualTo(400);
    }

    private static int statusOfSetting(RestApiFixture api, String name, String json) throws Exception {
        return api.sendWithCsrf(TestRequest.post(PATH + "/" + name).as("ada").json("{\"value\":" + json + "}"))
                .status();
    }

    private SecretStore open(MemoryDisk from, KindTrait trait) throws IOException {
        SecretStore opened = new SecretStore(
                Stores.on(from, InstantSource.system()).map(UserSecrets.TYPE),
                users.registry,
                new AppKinds(Map.of(EDITOR.kind(), Set.of(trait))));
        opened.onChange(() -> {});
        return opened;
    }

    private String stored() {
        return String.join("", disk.read(UserSecrets.TYPE.name()));
    }

    private Session sessionOf(UserId user) {
        SessionKey key = new SessionKey(user, EDITOR.id(), SessionKey.DEFAULT_NAME);
        return new Session(
                        LauncherContract.newId(),
                        key,
                        EDITOR.kind(),
                        EDITOR.demand(),
                        FakeAgent.NODE,
                        FakeAgent.NOW,
                        new SessionState.Reserved(FakeAgent.NOW, 0))
                .boundTo(Optional.of(users.registry.idOf(user)));
    }
}
