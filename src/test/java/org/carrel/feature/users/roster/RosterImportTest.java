package org.carrel.feature.users.roster;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.carrel.auth.registry.UserService;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.UserId;
import org.carrel.domain.user.UserProfile;
import org.carrel.feature.users.roster.RosterImport.Action;
import org.carrel.feature.users.roster.RosterImport.Step;
import org.carrel.support.RegisteredUsers;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RosterImportTest {
    private static final UserId JO = new UserId("j.ito");
    private static final String FIRST = "name,email,group\nJo Ito,j.ito@uni.example,stats\n";

    private final RegisteredUsers registered = new RegisteredUsers(List::of, InstantSource.system());
    private final UserService users = registered.users.service();

    private Step importOne(String list) throws Exception {
        return new RosterImport(users, _ -> Optional.empty(), Set.of("all"), Set.of("Tutors"))
                .apply(Roster.read(list.getBytes(StandardCharsets.UTF_8))
                        .people()
                        .getFirst());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"name,email,group\nJo Ito,j.ito@clinic.example,ward", "user,name,group\nj.ito,Jun Ito,ward"})
    void a_later_list_does_not_give_a_newcomers_groups_to_somebody_else(String later) throws Exception {
        importOne(FIRST);
        Step step = importOne(later);
        assertThat(step.what()).isEqualTo(Action.SKIPPED);
        assertThat(step.notes().getFirst()).contains("different person (Jo Ito, j.ito@uni.example)");
        assertThat(users.user(JO).orElseThrow().groups()).containsExactlyInAnyOrder("all", "stats");
    }

    @Test
    void a_namesakes_address_is_not_stored_for_an_invited_user_with_other_groups() throws Exception {
        users.add(JO, Optional.empty(), Set.of("teachers"));
        for (int attempt = 0; attempt < 2; attempt++) {
            Step step = importOne(FIRST);
            assertThat(step.profile().email()).isEmpty();
            assertThat(step.notes().getFirst()).contains("the email address is not used");
        }
    }

    @Test
    void a_known_address_finds_its_user_instead_of_creating_a_second_one() throws Exception {
        importOne("user,email\nji7,J.Ito@uni.example");
        assertThat(importOne(FIRST).user()).isEqualTo(new UserId("ji7"));
        assertThat(users.user(JO)).isEmpty();
    }

    @Test
    void a_match_that_cannot_be_verified_and_a_changed_address_are_noted() throws Exception {
        registered.with("j.ito");
        assertThat(importOne(FIRST).notes().getFirst()).contains("by name only");
        assertThat(importOne(FIRST).notes()).isEmpty();
        Step moved = importOne("user,name,email\nj.ito,Jo Ito,jo@new.example");
        assertThat(moved.what()).isEqualTo(Action.CHANGED);
        assertThat(moved.notes().getFirst()).contains("replaces", "j.ito@uni.example");
    }

    @Test
    void groups_are_lower_case_unless_they_exist_in_another_spelling() throws Exception {
        assertThat(importOne("user;group\njo;A,a,TUTORS").groups()).containsExactlyInAnyOrder("a", "Tutors", "all");
    }

    @Test
    void a_new_user_with_too_many_groups_is_skipped() throws Exception {
        String groups = IntStream.range(0, 64).mapToObj(i -> "g" + i).collect(Collectors.joining(","));
        assertThat(importOne("user;group\njo;" + groups).what()).isEqualTo(Action.SKIPPED);
    }

    @Test
    void a_real_name_is_kept_until_the_user_is_removed() throws Exception {
        importOne(FIRST);
        AccountId account = registered.registry.idOf(JO);
        assertThat(registered.registry.realNameOf(account)).contains("Jo Ito");
        users.remove(JO);
        assertThat(users.profiles().of(account)).isEqualTo(UserProfile.NONE);
    }
}
