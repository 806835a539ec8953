package org.carrel.feature.users;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.feature.users.UserInvitations.Found;
import org.carrel.feature.users.UserInvitations.Outcome;
import org.carrel.auth.registry.UserDesk;
import org.carrel.domain.user.RegisteredUser;
import org.carrel.domain.user.UserId;
import org.carrel.support.RegisteredUsers;
import org.carrel.support.TestClock;
import org.junit.jupiter.api.Test;

class UserInvitationsTest {
    private static final UserId ADA = new UserId("ada");
    private static final Duration WEEK = Duration.ofDays(7);
    private static final String GOOD = "a desk by the window";

    private final TestClock clock = new TestClock();
    private final RegisteredUsers registered = new RegisteredUsers(List::of, clock).with("ada");
    private final UserDesk desk = registered.users.desk();
    private final UserInvitations invitations = registered.users.invitations();

    private RegisteredUser ada() {
        return desk.user(ADA).orElseThrow();
    }

    @Test
    void whoever_was_invited_chooses_a_password_once() throws Exception {
        String code = invitations.of(ada(), WEEK).code();
        assertThat(invitations.find(code)).isEqualTo(new Found.Open(Optional.of(ADA)));
        assertThat(invitations.accept(code, "ben", GOOD))
                .as("the name is that of the link, whatever is typed")
                .isInstanceOfSatisfying(
                        Outcome.Welcome.class,
                        in -> assertThat(in.account().user()).isEqualTo(ADA));
        assertThat(registered.register.byPassword(ADA).orElseThrow().hash().holds(GOOD))
                .isTrue();
        assertThat(invitations.find(code)).isEqualTo(new Found.Over());
        assertThat(invitations.accept(code, "", GOOD)).isInstanceOf(Outcome.Refused.class);
    }

    @Test
    void a_link_ends_with_its_time_its_user_and_any_change_of_its_letters() throws Exception {
        String code = invitations.of(ada(), WEEK).code();
        assertThat(invitations.find(code + "x")).isEqualTo(new Found.Over());
        assertThat(invitations.find("")).isEqualTo(new Found.Over());
        desk.disable(ADA);
        assertThat(invitations.find(code)).isEqualTo(new Found.Over());
        desk.enable(ADA);
        assertThat(invitations.find(code)).isInstanceOf(Found.Open.class);
        clock.advance(WEEK);
        assertThat(invitations.find(code)).isEqualTo(new Found.Over());
    }

    /// Else an old link would be the way into somebody else's account.
    @Test
    void who_gets_a_removed_users_name_is_not_reached_by_the_old_link() throws Exception {
        String code = invitations.of(ada(), WEEK).code();
        desk.remove(ADA);
        assertThat(invitations.find(code)).isEqualTo(new Found.Over());
        desk.add(ADA, Optional.empty(), Set.of());
        assertThat(invitations.find(code)).isEqualTo(new Found.Over());
    }

    @Test
    void a_class_comes_in_by_one_link_until_its_group_is_full() throws Exception {
        String code = invitations.into("stats", 2, WEEK).code();
        assertThat(invitations.accept(code, "Jörg", GOOD)).isInstanceOfSatisfying(Outcome.Welcome.class, in -> {
            assertThat(in.account().user()).isEqualTo(new UserId("joerg"));
            assertThat(in.account().groups()).containsExactly("stats");
        });
        assertThat(invitations.accept(code, "ada", GOOD))
                .as("nobody takes somebody else's name by it")
                .isInstanceOf(Outcome.Refused.class);
        assertThat(invitations.accept(code, "ben", GOOD)).isInstanceOf(Outcome.Welcome.class);
        assertThat(invitations.find(code)).isEqualTo(new Found.Full(2));
        assertThat(invitations.accept(code, "cyd", GOOD)).isInstanceOf(Outcome.Refused.class);
    }

    @Test
    void the_links_into_a_group_can_be_ended_and_others_go_on() throws Exception {
        String early = invitations.into("stats", 2, WEEK).code();
        String other = invitations.into("lab", 2, WEEK).code();
        invitations.end("stats");
        assertThat(invitations.find(early)).isEqualTo(new Found.Over());
        assertThat(invitations.accept(early, "ben", GOOD)).isInstanceOf(Outcome.Refused.class);
        assertThat(invitations.find(other)).isInstanceOf(Found.Open.class);
        clock.advance(Duration.ofMillis(1));
        String late = invitations.into("stats", 2, Duration.ofDays(60)).code();
        assertThat(invitations.find(late)).as("one that was made afterwards").isInstanceOf(Found.Open.class);
    }

    @Test
    void passwords_that_are_easily_guessed_are_refused_and_the_link_stays() throws Exception {
        String code = invitations.of(ada(), WEEK).code();
        for (String easy : List.of("", "short", "aaaaaaaaaaaa", "ada-ada-ada-1", "x".repeat(1025)))
            assertThat(invitations.accept(code, "", easy)).as(easy).isInstanceOf(Outcome.Refused.class);
        assertThat(invitations.find(code)).isInstanceOf(Found.Open.class);
    }

    @Test
    void nobody_becomes_an_administrator_by_a_link_for_many_and_none_is_for_ever() {
        assertThatThrownBy(() -> invitations.into("admin", 5, WEEK)).hasMessageContaining("administrator");
        assertThatThrownBy(() -> invitations.into("stats", 0, WEEK)).hasMessageContaining("1 to 1000");
        assertThatThrownBy(() -> invitations.of(ada(), Duration.ofDays(61))).hasMessageContaining("60 days");
    }
}
