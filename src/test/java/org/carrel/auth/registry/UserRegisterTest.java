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
import org.carrel.auth.registry.NamesElsewhere.Standing;
import org.carrel.auth.registry.UserDesk.Outcome;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.Claims;
import org.carrel.domain.user.GroupMapping;
import org.carrel.domain.user.ProviderId;
import org.carrel.domain.user.Subject;
import org.carrel.domain.user.UserId;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.support.Stores;
import org.carrel.support.TestClock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// People whom no file names: how they get in, and what stays of them.
class UserRegisterTest {
    private static final ProviderId UNI = new ProviderId("uni");
    private static final ProviderId PROXY = new ProviderId("proxy");
    private static final UserId ADA = new UserId("ada");
    private static final UserId ROOT_OF_FILE = new UserId("admin");
    private static final GroupMapping GROUPS = new GroupMapping(Map.of("stats", Set.of("Statistics Staff")));

    @TempDir
    Path directory;

    private final TestClock clock = new TestClock();
    private ReplicatedStore store;
    private UserRegister register;
    /// of any name, in the users files of other machines
    private Standing elsewhere = new Standing.Free();

    @BeforeEach
    void open() throws IOException {
        store = ReplicatedStore.open(directory, clock);
        register = new UserRegister(store, clock);
    }

    @AfterEach
    void close() throws IOException {
        store.close();
    }

    private void again() throws IOException {
        store.close();
        open();
    }

    private ProviderEnrolments enrolments() {
        UserDirectory file = user ->
                user.equals(ROOT_OF_FILE) ? Optional.of(new Account(ROOT_OF_FILE, Set.of(), "1")) : Optional.empty();
        return new ProviderEnrolments(register, file, _ -> elsewhere, Map.of(UNI, GROUPS), clock);
    }

    private UserDesk desk() {
        return new UserDesk(register, _ -> Optional.empty(), _ -> elsewhere, Set.of(PROXY));
    }

    private static Claims claims(String id, String name, String... groups) {
        return new Claims(new Subject(UNI, id), name, Optional.of(Set.of(groups)));
    }

    private Enrolled enrol(Claims claims) throws Exception {
        return enrolments().enrol(claims);
    }

    @Test
    void whoever_a_provider_vouches_for_is_a_user_with_the_groups_that_count_also_after_a_restart() throws Exception {
        assertThat(enrol(claims("1", "ada", "statistics staff", "admin"))).isInstanceOf(Enrolled.As.class);
        again();
        assertThat(register.find(ADA).orElseThrow().groups()).containsExactly("stats");
    }

    @Test
    void a_password_does_not_sign_in_the_user_of_a_provider_that_is_missing_from_the_settings() throws Exception {
        enrol(claims("1", "ada"));
        assertThat(desk().mustSignInAtProvider(ADA)).isTrue();
    }

    @Test
    void a_new_name_at_the_provider_makes_no_new_user() throws Exception {
        enrol(claims("1", "ada"));
        assertThat(enrol(claims("1", "ada.married@lab.example")))
                .isEqualTo(new Enrolled.As(register.find(ADA).orElseThrow()));
        assertThat(register.list()).hasSize(1);
    }

    @Test
    void a_name_that_is_somebody_else_s_is_refused() throws Exception {
        enrol(claims("1", "ada"));
        assertThat(enrol(claims("2", "Ada"))).isInstanceOf(Enrolled.Refused.class);
        assertThat(enrol(claims("3", "admin"))).as("the users file's").isInstanceOf(Enrolled.Refused.class);
        assertThat(enrol(claims("4", "root"))).as("the system's").isInstanceOf(Enrolled.Refused.class);
        assertThat(register.list()).hasSize(1);
    }

    @Test
    void somebody_new_gets_no_name_that_stands_in_the_users_file_of_another_machine() throws Exception {
        enrol(claims("1", "ada"));
        elsewhere = new Standing.Taken(new NodeName("n2"));
        assertThat(enrol(claims("2", "ben"))).isInstanceOf(Enrolled.Refused.class);
        assertThat(desk().add(new UserId("ben"), Optional.empty(), Set.of()))
                .isInstanceOfSatisfying(
                        Outcome.Refused.class,
                        refused -> assertThat(refused.why()).contains("users file on n2"));
        elsewhere = new Standing.Untold(new NodeName("n3"));
        assertThat(enrol(claims("2", "ben"))).isInstanceOf(Enrolled.Refused.class);
        assertThat(enrol(claims("1", "ada"))).as("who is here already").isInstanceOf(Enrolled.As.class);
        assertThat(register.list()).hasSize(1);
    }

    /// It can't ask them who they are before they make tokens.
    @Test
    void who_comes_by_a_proxy_may_have_a_password_here_beside_it() throws Exception {
        enrol(new Claims(new Subject(PROXY, "ada"), "ada", Optional.of(Set.of())));
        Account before = register.find(ADA).orElseThrow();
        assertThat(desk().password(ADA, PasswordHash.of("a desk by the window")))
                .isInstanceOf(Outcome.Done.class);
        assertThat(register.byPassword(ADA)).isPresent();
        assertThat(register.find(ADA)).as("still signed in").contains(before);
        enrol(claims("2", "ben"));
        assertThat(desk().password(new UserId("ben"), PasswordHash.of("a desk by the window")))
                .as("whose provider is asked")
                .isInstanceOf(Outcome.Refused.class);
    }

    @Test
    void a_provider_that_does_not_say_the_groups_changes_none_and_administrators_hear_of_it() throws Exception {
        ProviderEnrolments enrolments = enrolments();
        enrolments.enrol(claims("1", "ada", "statistics staff"));
        enrolments.enrol(new Claims(new Subject(UNI, "1"), "ada", Optional.empty()));
        assertThat(register.groupsOf(ADA)).containsExactly("stats");
        assertThat(enrolments.present())
                .singleElement()
                .satisfies(trouble -> assertThat(trouble.what()).contains("uni", "ada"));
        enrolments.enrol(claims("1", "ada"));
        assertThat(register.groupsOf(ADA)).isEmpty();
        assertThat(enrolments.present()).isEmpty();
    }

    @Test
    void who_is_disabled_is_out_and_keeps_the_groups_by_which_sessions_run_on() throws Exception {
        enrol(claims("1", "ada", "statistics staff"));
        long before = register.version();
        assertThat(desk().disable(ADA)).isInstanceOf(Outcome.Done.class);
        assertThat(register.version()).isGreaterThan(before);
        assertThat(register.find(ADA)).isEmpty();
        assertThat(register.groupsOf(ADA)).containsExactly("stats");
        assertThat(enrol(claims("1", "ada"))).isInstanceOf(Enrolled.Refused.class);
        desk().enable(ADA);
        assertThat(enrol(claims("1", "ada"))).isInstanceOf(Enrolled.As.class);
    }

    @Test
    void a_removed_name_can_be_had_by_somebody_else_whom_old_proofs_do_not_fit() throws Exception {
        enrol(claims("1", "ada"));
        String stamp = register.find(ADA).orElseThrow().stamp();
        desk().remove(ADA);
        assertThat(register.find(ADA)).isEmpty();
        assertThat(register.list()).isEmpty();
        enrol(claims("1", "ada"));
        assertThat(register.find(ADA).orElseThrow().stamp()).isNotEqualTo(stamp);
    }

    @Test
    void who_was_added_here_signs_in_by_a_password_until_it_is_another() throws Exception {
        PasswordHash hash = PasswordHash.of("secret");
        desk().add(ADA, Optional.of(hash), Set.of("stats"));
        assertThat(register.byPassword(ADA).orElseThrow().hash()).isEqualTo(hash);
        String stamp = register.find(ADA).orElseThrow().stamp();
        desk().password(ADA, PasswordHash.of("other"));
        assertThat(register.find(ADA).orElseThrow().stamp()).isNotEqualTo(stamp);
        assertThat(desk().add(ADA, Optional.empty(), Set.of())).isInstanceOf(Outcome.Refused.class);
        assertThat(enrol(claims("1", "ada"))).isInstanceOf(Enrolled.Refused.class);
    }

    @Test
    void what_one_node_knows_another_learns_and_hears_later_what_is_new() throws Exception {
        enrol(claims("1", "ada", "statistics staff"));
        ReplicatedStore elsewhere = Stores.inMemory(clock);
        UserRegister other = new UserRegister(elsewhere, clock);
        Stores.exchange(store, elsewhere);
        assertThat(other.find(ADA)).isEqualTo(register.find(ADA)).isPresent();

        desk().disable(ADA);
        Stores.exchange(store, elsewhere);
        assertThat(other.find(ADA)).isEmpty();
    }

    @Test
    void a_damaged_line_is_named_and_a_torn_last_one_swallows_nothing() throws Exception {
        enrol(claims("1", "ada"));
        enrol(claims("2", "ben"));
        store.close();
        Path file = directory.resolve("users.jsonl");
        Files.writeString(
                file,
                "{\"user\":\n" + Files.readString(file) + "{\"user\":\"cle",
                StandardOpenOption.TRUNCATE_EXISTING);
        open();
        assertThat(register.list()).hasSize(2);
        assertThat(store.present())
                .singleElement()
                .satisfies(it -> assertThat(it.what()).contains(":1 "));
        enrol(claims("3", "cleo"));
        again();
        assertThat(register.list()).hasSize(3);
    }

    @Test
    void the_file_stays_small_however_often_people_sign_in() throws Exception {
        for (int i = 0; i < 2_100; i++) {
            clock.advance(Duration.ofHours(1));
            enrol(claims("1", "ada"));
        }
        assertThat(Files.readAllLines(directory.resolve("users.jsonl"))).hasSizeLessThan(1_100);
        again();
        assertThat(register.list())
                .singleElement()
                .satisfies(it -> assertThat(it.seen()).isAfter(clock.instant().minus(Duration.ofHours(1))));
    }
}
