package org.carrel.feature.users;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.auth.registry.UserService;
import org.carrel.domain.user.RegisteredUser;
import org.carrel.domain.user.UserId;
import org.carrel.feature.users.UserInvitations.Outcome;
import org.carrel.feature.users.UserInvitations.Status;
import org.carrel.support.RegisteredUsers;
import org.carrel.support.TestClock;
import org.junit.jupiter.api.Test;

class UserInvitationsTest {
    private static final UserId ADA = new UserId("ada");
    private static final Duration WEEK = Duration.ofDays(7);
    private static final String STRONG_PASSWORD = "a desk by the window";

    private final TestClock clock = new TestClock();
    private final RegisteredUsers registered = new RegisteredUsers(List::of, clock).with("ada");
    private final UserService userService = registered.users.service();
    private final UserInvitations invitations = registered.users.invitations();

    private RegisteredUser ada() {
        return userService.user(ADA).orElseThrow();
    }

    @Test
    void an_invited_user_can_set_a_password_once() throws Exception {
        String code = invitations.createForUser(ada(), WEEK).code();
        assertThat(invitations.find(code)).isEqualTo(new Status.Valid(Optional.of(ADA)));
        assertThat(invitations.accept(code, "ben", STRONG_PASSWORD))
                .as("the name is that of the link, whatever is typed")
                .isInstanceOfSatisfying(
                        Outcome.Accepted.class,
                        in -> assertThat(in.account().user()).isEqualTo(ADA));
        assertThat(registered.registry.passwordEntry(ADA).orElseThrow().hash().matches(STRONG_PASSWORD))
                .isTrue();
        assertThat(invitations.find(code)).isEqualTo(new Status.Invalid());
        assertThat(invitations.accept(code, "", STRONG_PASSWORD)).isInstanceOf(Outcome.Refused.class);
    }

    @Test
    void a_link_is_invalid_if_it_is_expired_or_altered_or_its_user_is_disabled() throws Exception {
        String code = invitations.createForUser(ada(), WEEK).code();
        assertThat(invitations.find(code + "x")).isEqualTo(new Status.Invalid());
        assertThat(invitations.find("")).isEqualTo(new Status.Invalid());
        userService.disable(ADA);
        assertThat(invitations.find(code)).isEqualTo(new Status.Invalid());
        userService.enable(ADA);
        assertThat(invitations.find(code)).isInstanceOf(Status.Valid.class);
        clock.advance(WEEK);
        assertThat(invitations.find(code)).isEqualTo(new Status.Invalid());
    }

    /// Otherwise, an old link would give access to another person's account.
    @Test
    void an_old_link_is_invalid_for_a_new_user_with_the_same_name() throws Exception {
        String code = invitations.createForUser(ada(), WEEK).code();
        userService.remove(ADA);
        assertThat(invitations.find(code)).isEqualTo(new Status.Invalid());
        userService.add(ADA, Optional.empty(), Set.of());
        assertThat(invitations.find(code)).isEqualTo(new Status.Invalid());
    }

    @Test
    void a_group_link_admits_users_until_the_group_is_full() throws Exception {
        String code = invitations.createForGroup("stats", 2, WEEK).code();
        assertThat(invitations.accept(code, "Jörg", STRONG_PASSWORD))
                .isInstanceOfSatisfying(Outcome.Accepted.class, in -> {
                    assertThat(in.account().user()).isEqualTo(new UserId("joerg"));
                    assertThat(in.account().groups()).containsExactly("stats");
                });
        assertThat(invitations.accept(code, "ada", STRONG_PASSWORD))
                .as("nobody takes somebody else's name by it")
                .isInstanceOf(Outcome.Refused.class);
        assertThat(invitations.accept(code, "ben", STRONG_PASSWORD)).isInstanceOf(Outcome.Accepted.class);
        assertThat(invitations.find(code)).isEqualTo(new Status.Full(2));
        assertThat(invitations.accept(code, "cyd", STRONG_PASSWORD)).isInstanceOf(Outcome.Refused.class);
    }

    @Test
    void revoking_the_links_of_a_group_does_not_affect_other_links() throws Exception {
        String early = invitations.createForGroup("stats", 2, WEEK).code();
        String other = invitations.createForGroup("lab", 2, WEEK).code();
        invitations.revokeGroupLinks("stats");
        assertThat(invitations.find(early)).isEqualTo(new Status.Invalid());
        assertThat(invitations.accept(early, "ben", STRONG_PASSWORD)).isInstanceOf(Outcome.Refused.class);
        assertThat(invitations.find(other)).isInstanceOf(Status.Valid.class);
        clock.advance(Duration.ofMillis(1));
        String late =
                invitations.createForGroup("stats", 2, Duration.ofDays(60)).code();
        assertThat(invitations.find(late)).as("one that was made afterwards").isInstanceOf(Status.Valid.class);
    }

    @Test
    void a_weak_password_is_rejected_and_the_link_stays_valid() throws Exception {
        String code = invitations.createForUser(ada(), WEEK).code();
        for (String easy : List.of("", "short", "aaaaaaaaaaaa", "ada-ada-ada-1", "x".repeat(1025)))
            assertThat(invitations.accept(code, "", easy)).as(easy).isInstanceOf(Outcome.Refused.class);
        assertThat(invitations.find(code)).isInstanceOf(Status.Valid.class);
    }

    @Test
    void rejects_admin_group_links_and_invalid_sizes_or_lifetimes() {
        assertThatThrownBy(() -> invitations.createForGroup("admin", 5, WEEK)).hasMessageContaining("administrator");
        assertThatThrownBy(() -> invitations.createForGroup("stats", 0, WEEK)).hasMessageContaining("1 to 1000");
        assertThatThrownBy(() -> invitations.createForUser(ada(), Duration.ofDays(61)))
                .hasMessageContaining("60 days");
    }
}
