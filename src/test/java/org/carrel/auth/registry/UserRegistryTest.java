package org.carrel.auth.registry;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.auth.Account;
import org.carrel.auth.Enrolments.Enrolled;
import org.carrel.auth.UserDirectory;
import org.carrel.auth.file.PasswordHash;
import org.carrel.auth.registry.RemoteUserNames.Availability;
import org.carrel.auth.registry.UserService.Outcome;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.Claims;
import org.carrel.domain.user.GroupMapping;
import org.carrel.domain.user.ProviderId;
import org.carrel.domain.user.Subject;
import org.carrel.domain.user.UserId;
import org.carrel.support.Stores;
import org.carrel.support.TestClock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests how users who are not in the users file are added to the user registry and stored.
class UserRegistryTest {
    private static final ProviderId UNI = new ProviderId("uni");
    private static final ProviderId PROXY = new ProviderId("proxy");
    private static final UserId ADA = new UserId("ada");
    private static final UserId FILE_ADMIN = new UserId("admin");
    private static final GroupMapping GROUPS = new GroupMapping(Map.of("stats", Set.of("Statistics Staff")));

    @TempDir
    Path directory;

    private final TestClock clock = new TestClock();
    private ReplicatedStore store;
    private UserRegistry registry;
    /// The result of looking up any name in the users files of other nodes.
    private Availability elsewhere = new Availability.Free();

    @BeforeEach
    void open() throws IOException {
        store = ReplicatedStore.open(directory, clock);
        registry = new UserRegistry(store, clock);
    }

    @AfterEach
    void close() throws IOException {
        store.close();
    }

    private void reopen() throws IOException {
        store.close();
        open();
    }

    private ProviderEnrolments enrolments() {
        UserDirectory file = user ->
                user.equals(FILE_ADMIN) ? Optional.of(new Account(FILE_ADMIN, Set.of(), "1")) : Optional.empty();
        return new ProviderEnrolments(registry, file, _ -> elsewhere, Map.of(UNI, GROUPS), clock);
    }

    private UserService userService() {
        return new UserService(registry, _ -> Optional.empty(), _ -> elsewhere, Set.of(PROXY), Set.of());
    }

    private static Claims claims(String id, String name, String... groups) {
        return new Claims(new Subject(UNI, id), name, Optional.of(Set.of(groups)));
    }

    private Enrolled enrol(Claims claims) throws Exception {
        return enrolments().enrol(claims);
    }

    @Test
    void a_provider_user_is_registered_with_mapped_groups_and_survives_a_restart() throws Exception {
        assertThat(enrol(claims("1", "ada", "statistics staff", "admin"))).isInstanceOf(Enrolled.Accepted.class);
        reopen();
        assertThat(registry.find(ADA).orElseThrow().groups()).containsExactly("stats");
    }

    @Test
    void a_password_does_not_sign_in_the_user_of_a_provider_that_is_missing_from_the_settings() throws Exception {
        enrol(claims("1", "ada"));
        assertThat(userService().mustSignInAtProvider(ADA)).isTrue();
    }

    @Test
    void a_rename_at_the_provider_does_not_create_a_new_user() throws Exception {
        enrol(claims("1", "ada"));
        assertThat(enrol(claims("1", "ada.married@lab.example")))
                .isEqualTo(new Enrolled.Accepted(registry.find(ADA).orElseThrow()));
        assertThat(registry.list()).hasSize(1);
    }

    @Test
    void a_system_account_blocks_the_name_only_for_a_new_user() throws Exception {
        enrol(claims("1", "ada"));
        var guarded = new ProviderEnrolments(
                registry, _ -> Optional.empty(), _ -> elsewhere, (_, _) -> true, Map.of(), clock);
        assertThat(guarded.enrol(claims("1", "ada"))).isInstanceOf(Enrolled.Accepted.class);
        assertThat(guarded.enrol(claims("2", "ben"))).isInstanceOf(Enrolled.Refused.class);
    }

    @Test
    void rejects_a_name_that_is_already_taken() throws Exception {
        enrol(claims("1", "ada"));
        assertThat(enrol(claims("2", "Ada"))).isInstanceOf(Enrolled.Refused.class);
        assertThat(enrol(claims("3", "admin"))).as("the users file's").isInstanceOf(Enrolled.Refused.class);
        assertThat(enrol(claims("4", "root"))).as("the system's").isInstanceOf(Enrolled.Refused.class);
        assertThat(registry.list()).hasSize(1);
    }

    @Test
    void a_new_user_cannot_take_a_name_from_another_nodes_users_file() throws Exception {
        enrol(claims("1", "ada"));
        elsewhere = new Availability.Taken(new NodeName("n2"));
        assertThat(enrol(claims("2", "ben"))).isInstanceOf(Enrolled.Refused.class);
        assertThat(userService().add(new UserId("ben"), Optional.empty(), Set.of()))
                .isInstanceOfSatisfying(
                        Outcome.Refused.class,
                        refused -> assertThat(refused.reason().text()).contains("users file on n2"));
        elsewhere = new Availability.Unknown(new NodeName("n3"));
        assertThat(enrol(claims("2", "ben"))).isInstanceOf(Enrolled.Refused.class);
        assertThat(enrol(claims("1", "ada"))).as("who is here already").isInstanceOf(Enrolled.Accepted.class);
        assertThat(registry.list()).hasSize(1);
    }

    /// These users need a password to create tokens, because the proxy cannot reauthenticate them.
    @Test
    void a_user_of_an_authenticating_proxy_may_also_have_a_local_password() throws Exception {
        enrol(new Claims(new Subject(PROXY, "ada"), "ada", Optional.of(Set.of())));
        Account before = registry.find(ADA).orElseThrow();
        assertThat(userService().setPassword(ADA, PasswordHash.of("a desk by the window")))
                .isInstanceOf(Outcome.Done.class);
        assertThat(registry.passwordEntry(ADA)).isPresent();
        assertThat(registry.find(ADA)).as("still signed in").contains(before);
        enrol(claims("2", "ben"));
        assertThat(userService().setPassword(new UserId("ben"), PasswordHash.of("a desk by the window")))
                .as("whose provider is asked")
                .isInstanceOf(Outcome.Refused.class);
    }

    @Test
    void a_sign_in_without_group_information_keeps_the_groups_and_raises_an_alert() throws Exception {
        ProviderEnrolments enrolments = enrolments();
        enrolments.enrol(claims("1", "ada", "statistics staff"));
        enrolments.enrol(new Claims(new Subject(UNI, "1"), "ada", Optional.empty()));
        assertThat(registry.groupsOf(ADA)).containsExactly("stats");
        assertThat(enrolments.activeAlerts())
                .singleElement()
                .satisfies(alert -> assertThat(alert.what()).contains("uni", "ada"));
        enrolments.enrol(claims("1", "ada"));
        assertThat(registry.groupsOf(ADA)).isEmpty();
        assertThat(enrolments.activeAlerts()).isEmpty();
    }

    @Test
    void a_disabled_user_has_no_access_but_keeps_groups_for_running_sessions() throws Exception {
        enrol(claims("1", "ada", "statistics staff"));
        long before = registry.version();
        assertThat(userService().disable(ADA)).isInstanceOf(Outcome.Done.class);
        assertThat(registry.version()).isGreaterThan(before);
        assertThat(registry.find(ADA)).isEmpty();
        assertThat(registry.groupsOf(ADA)).containsExactly("stats");
        assertThat(enrol(claims("1", "ada"))).isInstanceOf(Enrolled.Refused.class);
        userService().enable(ADA);
        assertThat(enrol(claims("1", "ada"))).isInstanceOf(Enrolled.Accepted.class);
    }

    @Test
    void a_removed_name_can_be_reused_but_old_credentials_stay_invalid() throws Exception {
        enrol(claims("1", "ada"));
        String stamp = registry.find(ADA).orElseThrow().stamp();
        userService().remove(ADA);
        assertThat(registry.find(ADA)).isEmpty();
        assertThat(registry.list()).isEmpty();
        enrol(claims("1", "ada"));
        assertThat(registry.find(ADA).orElseThrow().stamp()).isNotEqualTo(stamp);
    }

    @Test
    void a_local_users_password_is_valid_until_it_is_changed() throws Exception {
        PasswordHash hash = PasswordHash.of("secret");
        userService().add(ADA, Optional.of(hash), Set.of("stats"));
        assertThat(registry.passwordEntry(ADA).orElseThrow().hash()).isEqualTo(hash);
        String stamp = registry.find(ADA).orElseThrow().stamp();
        userService().setPassword(ADA, PasswordHash.of("other"));
        assertThat(registry.find(ADA).orElseThrow().stamp()).isNotEqualTo(stamp);
        assertThat(userService().add(ADA, Optional.empty(), Set.of())).isInstanceOf(Outcome.Refused.class);
        assertThat(enrol(claims("1", "ada"))).isInstanceOf(Enrolled.Refused.class);
    }

    @Test
    void users_and_later_changes_replicate_to_another_node() throws Exception {
        enrol(claims("1", "ada", "statistics staff"));
        ReplicatedStore elsewhere = Stores.inMemory(clock);
        UserRegistry other = new UserRegistry(elsewhere, clock);
        Stores.exchange(store, elsewhere);
        assertThat(other.find(ADA)).isEqualTo(registry.find(ADA)).isPresent();

        userService().disable(ADA);
        Stores.exchange(store, elsewhere);
        assertThat(other.find(ADA)).isEmpty();
    }

    @Test
    void a_damaged_line_is_reported_and_a_truncated_last_line_loses_no_other_data() throws Exception {
        enrol(claims("1", "ada"));
        enrol(claims("2", "ben"));
        store.close();
        Path file = directory.resolve("users.jsonl");
        Files.writeString(
                file,
                "{\"user\":\n" + Files.readString(file) + "{\"user\":\"cle",
                StandardOpenOption.TRUNCATE_EXISTING);
        open();
        assertThat(registry.list()).hasSize(2);
        assertThat(store.activeAlerts())
                .singleElement()
                .satisfies(it -> assertThat(it.what()).contains(":1 "));
        enrol(claims("3", "cleo"));
        reopen();
        assertThat(registry.list()).hasSize(3);
    }

    @Test
    @Tag("slow")
    void the_file_stays_small_however_often_people_sign_in() throws Exception {
        for (int i = 0; i < 2_100; i++) {
            clock.advance(Duration.ofHours(1));
            enrol(claims("1", "ada"));
        }
        assertThat(Files.readAllLines(directory.resolve("users.jsonl"))).hasSizeLessThan(1_100);
        reopen();
        assertThat(registry.list())
                .singleElement()
                .satisfies(it -> assertThat(it.seen()).isAfter(clock.instant().minus(Duration.ofHours(1))));
    }
}
