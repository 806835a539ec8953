package org.carrel.domain.user;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.carrel.domain.user.RegisteredUser.Administered;
import org.carrel.support.MergeLaws;
import org.junit.jupiter.api.Test;

/// Tests merging a user record that two nodes changed during a partition.
class RegisteredUserTest {
    private static final Instant FIRST = Instant.parse("2026-12-01T08:00:00Z");
    private static final UserId NAME = new UserId("ada");
    private static final RegisteredUser ADA = inGroups(account(0, FIRST, "1"), "first", "stats");

    private static RegisteredUser account(int generation, Instant since, String subject) {
        return RegisteredUser.of(
                AccountId.derived(NAME, generation),
                generation,
                since,
                Optional.of(new Subject(new ProviderId("uni"), subject)));
    }

    private static RegisteredUser inGroups(RegisteredUser user, String writer, String... groups) {
        return user.with(user.provided().confirmed(Set.of(groups), Optional.of("token of " + writer), writer));
    }

    private static RegisteredUser merged(RegisteredUser one, RegisteredUser other) {
        assertThat(one.merged(other)).as("the same on both nodes").isEqualTo(other.merged(one));
        return one.merged(other);
    }

    @Test
    void a_new_group_from_the_directory_does_not_undo_a_disabling() {
        RegisteredUser merged =
                merged(ADA.with(ADA.administered().disable("a")), inGroups(ADA, "b", "stats", "physics"));
        assertThat(merged.isActive()).isFalse();
        assertThat(merged.groups()).containsExactlyInAnyOrder("stats", "physics");
    }

    @Test
    void a_new_refresh_token_undoes_neither_a_suspension_nor_a_lost_group() {
        RegisteredUser refreshed = inGroups(ADA, "z", "stats");
        assertThat(merged(inGroups(ADA, "a"), refreshed).groups()).isEmpty();
        assertThat(merged(ADA.with(ADA.provided().suspended("locked", "a")), refreshed)
                        .provided()
                        .suspensionReason())
                .contains("locked");
    }

    @Test
    void a_change_replaces_the_one_that_it_has_seen() {
        RegisteredUser earlier = inGroups(ADA, "z", "one");
        assertThat(merged(earlier, inGroups(earlier, "a", "two")).groups()).containsExactly("two");
    }

    @Test
    void a_name_that_earlier_versions_gave_to_two_people_stays_with_the_first() {
        assertThat(merged(ADA, account(0, FIRST.plusSeconds(1), "2"))).isEqualTo(ADA);
    }

    @Test
    void a_reused_name_belongs_to_the_new_user_even_if_the_removal_was_missed() {
        RegisteredUser newcomer = account(1, FIRST.plusSeconds(9), "2");
        assertThat(NameHistory.unused(NAME).with(newcomer).with(ADA).holder()).contains(newcomer);
    }

    @Test
    void a_record_without_secrets_does_not_erase_them() {
        RegisteredUser whole = ADA.with(Administered.NEW.withPassword("$hash", Instant.EPOCH, "a"));
        assertThat(whole.withoutSecrets().toString()).doesNotContain("$hash", "token of");
        assertThat(merged(whole, whole.withoutSecrets())).isEqualTo(whole);
    }

    @Test
    void a_removed_user_keeps_no_secret() {
        RegisteredUser whole = ADA.with(Administered.NEW.withPassword("$hash", Instant.EPOCH, "a"));
        assertThat(merged(whole, ADA.with(ADA.administered().remove())).toString())
                .doesNotContain("$hash", "token of");
    }

    @Test
    void a_user_with_too_many_groups_keeps_those_given_in_carrel() {
        String[] many = IntStream.range(0, 64).mapToObj(i -> "group" + i).toArray(String[]::new);
        RegisteredUser ada = inGroups(ADA, "a", many).with(Administered.NEW.withGroups(Set.of("zoology"), "a"));
        assertThat(ada.groups()).hasSize(64).contains("zoology");
    }

    @Test
    void changes_converge_in_any_order() {
        MergeLaws.check(ADA, RegisteredUser::merged, (user, by, random) -> switch (random.nextInt(6)) {
            case 0 -> user.with(user.administered().withGroups(someGroups(random), by));
            case 1 -> user.with(user.administered().withPassword("hash" + random.nextInt(3), Instant.EPOCH, by));
            case 2 ->
                user.with(
                        random.nextBoolean()
                                ? user.administered().enable(by)
                                : user.administered().disable(by));
            case 3 ->
                user.with(user.provided().confirmed(someGroups(random), Optional.of("t" + random.nextInt(3)), by));
            case 4 -> user.with(user.provided().suspended("reason " + random.nextInt(3), by));
            default -> random.nextInt(10) == 0 ? user.with(user.administered().remove()) : user;
        });
    }

    private static Set<String> someGroups(Random random) {
        return Stream.of("admin", "stats").filter(_ -> random.nextBoolean()).collect(Collectors.toSet());
    }
}
