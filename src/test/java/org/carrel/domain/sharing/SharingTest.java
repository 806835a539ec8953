package org.carrel.domain.sharing;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.sharing.Sharing.Outcome;
import org.carrel.domain.user.UserId;
import org.junit.jupiter.api.Test;

class SharingTest {
    private static final UserId ADA = new UserId("ada");
    private static final UserId BEN = new UserId("ben");
    private static final UserId CAROL = new UserId("carol");
    private static final Instant NOW = Instant.parse("2026-12-01T10:00:00Z");
    private static final String CODE = "a".repeat(64);

    private Sharing sharing = Sharing.NONE;
    private Instant now = NOW;

    @Test
    void who_has_the_link_comes_in_until_it_ends() {
        changed(ADA, offer(1));
        changed(BEN, new SharingChange.Join(CODE));
        assertThat(sharing.participant(BEN))
                .contains(new Participant(
                        BEN,
                        ShareRole.WORK,
                        NOW.plus(Duration.ofHours(1)),
                        false,
                        Optional.of(CODE.substring(0, 12)),
                        Optional.empty()));
        assertThat(sharing.participant(ADA)).isEmpty();
        assertThat(sharing.at(NOW.plus(Duration.ofMinutes(59)))).isSameAs(sharing);
        assertThat(sharing.at(NOW.plus(Duration.ofHours(1)))).isEqualTo(Sharing.NONE);
    }

    @Test
    void a_link_is_for_so_many_and_nobody_takes_two_places() {
        changed(ADA, offer(1));
        changed(BEN, new SharingChange.Join(CODE));
        changed(BEN, new SharingChange.Join(CODE));
        assertThat(sharing.participants()).hasSize(1);
        assertThat(refused(CAROL, new SharingChange.Join(CODE))).contains("limit of participants; ask for a new link");
        assertThat(refused(CAROL, new SharingChange.Join("b".repeat(64)))).contains("has expired or was revoked");
    }

    @Test
    void whom_the_owner_sends_away_doesnt_come_again_and_who_goes_may() {
        changed(ADA, offer(2));
        changed(BEN, new SharingChange.Join(CODE));
        changed(CAROL, new SharingChange.Join(CODE));
        changed(CAROL, new SharingChange.Dismiss(CAROL));
        changed(ADA, new SharingChange.Dismiss(BEN));
        assertThat(sharing.participants()).isEmpty();
        changed(BEN, new SharingChange.Dismiss(BEN));
        assertThat(refused(BEN, new SharingChange.Join(CODE))).contains("your access to this session has ended");
        changed(CAROL, new SharingChange.Join(CODE));
        assertThat(sharing.participant(CAROL)).isPresent();
    }

    @Test
    void a_removed_guest_does_not_get_the_old_link_back_by_leaving_after_a_new_invitation() {
        String viewLink = "b".repeat(64);
        changed(ADA, offer(1));
        changed(BEN, new SharingChange.Join(CODE));
        changed(ADA, new SharingChange.Dismiss(BEN));
        changed(ADA, new SharingChange.Offer(viewLink, ShareRole.VIEW, Duration.ofHours(1), 1));
        changed(BEN, new SharingChange.Join(viewLink));
        changed(BEN, new SharingChange.Dismiss(BEN));
        assertThat(refused(BEN, new SharingChange.Join(CODE))).contains("your access to this session has ended");
        changed(BEN, new SharingChange.Join(viewLink));
        assertThat(sharing.participant(BEN)).map(Participant::role).contains(ShareRole.VIEW);
    }

    @Test
    void a_removed_administrator_does_not_get_the_old_link_back_by_leaving_after_a_granted_request() {
        changed(ADA, offer(1));
        changed(BEN, new SharingChange.Join(CODE));
        changed(ADA, new SharingChange.Dismiss(BEN));
        changed(BEN, new SharingChange.Ask(ShareRole.VIEW, true));
        changed(BEN, new SharingChange.Dismiss(BEN));
        assertThat(refused(BEN, new SharingChange.Join(CODE))).contains("your access to this session has ended");
    }

    @Test
    void nobody_but_the_owner_invites_answers_or_sends_away() {
        changed(ADA, offer(3));
        changed(BEN, new SharingChange.Join(CODE));
        for (SharingChange change : Set.of(
                offer(1),
                new SharingChange.Dismiss(CAROL),
                new SharingChange.Answer(CAROL, true),
                new SharingChange.Withdraw(CODE.substring(0, 12)),
                new SharingChange.EndAll())) assertThat(refused(BEN, change)).contains("only ada");
    }

    @Test
    void an_administrator_comes_in_when_the_owner_says_yes() {
        changed(CAROL, new SharingChange.Ask(ShareRole.VIEW, false));
        assertThat(sharing.participant(CAROL)).isEmpty();
        changed(ADA, new SharingChange.Answer(CAROL, false));
        assertThat(sharing).isEqualTo(Sharing.NONE);
        changed(CAROL, new SharingChange.Ask(ShareRole.VIEW, false));
        changed(ADA, new SharingChange.Answer(CAROL, true));
        assertThat(sharing.participant(CAROL)).map(Participant::role).contains(ShareRole.VIEW);
        assertThat(sharing.requests()).isEmpty();
    }

    @Test
    void a_question_that_nobody_answers_counts_as_refused() {
        changed(CAROL, new SharingChange.Ask(ShareRole.WORK, false));
        now = NOW.plus(JoinRequest.LIFE);
        sharing = sharing.at(now);
        assertThat(refused(ADA, new SharingChange.Answer(CAROL, true))).contains("no longer has a pending request");
    }

    @Test
    void an_administrator_comes_in_at_once_where_the_app_says_so() {
        changed(CAROL, new SharingChange.Ask(ShareRole.WORK, true));
        assertThat(sharing.participant(CAROL)).map(Participant::role).contains(ShareRole.WORK);
    }

    @Test
    void the_owner_ends_a_link_and_everything_at_once() {
        changed(ADA, offer(2));
        changed(BEN, new SharingChange.Join(CODE));
        changed(ADA, new SharingChange.Withdraw(CODE.substring(0, 12)));
        assertThat(sharing.links()).isEmpty();
        assertThat(sharing.participants()).hasSize(1);
        changed(ADA, new SharingChange.EndAll());
        assertThat(sharing).isEqualTo(Sharing.NONE);
    }

    @Test
    void no_link_holds_longer_than_a_day_and_there_are_not_too_many() {
        assertThat(refused(ADA, new SharingChange.Offer(CODE, ShareRole.WORK, Duration.ofHours(25), 1)))
                .contains("at most one day");
        for (int i = 0; i < Sharing.LINKS_MOST; i++) changed(ADA, offer(1));
        assertThat(refused(ADA, offer(1))).contains("revoke a link first");
    }

    private static SharingChange offer(int places) {
        return new SharingChange.Offer(CODE, ShareRole.WORK, Duration.ofHours(1), places);
    }

    private void changed(UserId by, SharingChange change) {
        Outcome outcome = sharing.on(change, by, ADA, now);
        assertThat(outcome).isInstanceOf(Outcome.Changed.class);
        if (outcome instanceof Outcome.Changed(var next)) sharing = next;
    }

    private String refused(UserId by, SharingChange change) {
        return sharing.on(change, by, ADA, now) instanceof Outcome.Refused(var why) ? why : "";
    }
}
