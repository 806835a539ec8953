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
    void a_link_grants_access_until_it_expires() {
        apply(ADA, offer(1));
        apply(BEN, new SharingChange.Join(CODE));
        assertThat(sharing.participant(BEN))
                .contains(new Participant(
                        BEN,
                        ShareRole.WORK,
                        NOW.plus(Duration.ofHours(1)),
                        false,
                        Optional.of(CODE.substring(0, 12)),
                        Optional.empty()));
        assertThat(sharing.participant(ADA)).isEmpty();
        assertThat(sharing.withoutExpired(NOW.plus(Duration.ofMinutes(59)))).isSameAs(sharing);
        assertThat(sharing.withoutExpired(NOW.plus(Duration.ofHours(1)))).isEqualTo(Sharing.NONE);
    }

    @Test
    void a_link_has_a_participant_limit_and_each_user_counts_once() {
        apply(ADA, offer(1));
        apply(BEN, new SharingChange.Join(CODE));
        apply(BEN, new SharingChange.Join(CODE));
        assertThat(sharing.participants()).hasSize(1);
        assertThat(rejectionReason(CAROL, new SharingChange.Join(CODE)))
                .contains("limit of participants; ask for a new link");
        assertThat(rejectionReason(CAROL, new SharingChange.Join("b".repeat(64))))
                .contains("has expired or was revoked");
    }

    @Test
    void a_removed_participant_cannot_rejoin_but_one_who_left_can() {
        apply(ADA, offer(2));
        apply(BEN, new SharingChange.Join(CODE));
        apply(CAROL, new SharingChange.Join(CODE));
        apply(CAROL, new SharingChange.Dismiss(CAROL));
        apply(ADA, new SharingChange.Dismiss(BEN));
        assertThat(sharing.participants()).isEmpty();
        apply(BEN, new SharingChange.Dismiss(BEN));
        assertThat(rejectionReason(BEN, new SharingChange.Join(CODE)))
                .contains("your access to this session has ended");
        apply(CAROL, new SharingChange.Join(CODE));
        assertThat(sharing.participant(CAROL)).isPresent();
    }

    @Test
    void a_removed_guest_does_not_get_the_old_link_back_by_leaving_after_a_new_invitation() {
        String viewLink = "b".repeat(64);
        apply(ADA, offer(1));
        apply(BEN, new SharingChange.Join(CODE));
        apply(ADA, new SharingChange.Dismiss(BEN));
        apply(ADA, new SharingChange.Offer(viewLink, ShareRole.VIEW, Duration.ofHours(1), 1));
        apply(BEN, new SharingChange.Join(viewLink));
        apply(BEN, new SharingChange.Dismiss(BEN));
        assertThat(rejectionReason(BEN, new SharingChange.Join(CODE)))
                .contains("your access to this session has ended");
        apply(BEN, new SharingChange.Join(viewLink));
        assertThat(sharing.participant(BEN)).map(Participant::role).contains(ShareRole.VIEW);
    }

    @Test
    void a_removed_administrator_cannot_regain_the_old_link_by_requesting_and_leaving() {
        apply(ADA, offer(1));
        apply(BEN, new SharingChange.Join(CODE));
        apply(ADA, new SharingChange.Dismiss(BEN));
        apply(BEN, new SharingChange.Ask(ShareRole.VIEW, true));
        apply(BEN, new SharingChange.Dismiss(BEN));
        assertThat(rejectionReason(BEN, new SharingChange.Join(CODE)))
                .contains("your access to this session has ended");
    }

    @Test
    void only_the_owner_can_invite_approve_or_remove_participants() {
        apply(ADA, offer(3));
        apply(BEN, new SharingChange.Join(CODE));
        for (SharingChange change : Set.of(
                offer(1),
                new SharingChange.Dismiss(CAROL),
                new SharingChange.Answer(CAROL, true),
                new SharingChange.Withdraw(CODE.substring(0, 12)),
                new SharingChange.EndAll()))
            assertThat(rejectionReason(BEN, change)).contains("only ada");
    }

    @Test
    void an_administrator_joins_when_the_owner_approves() {
        apply(CAROL, new SharingChange.Ask(ShareRole.VIEW, false));
        assertThat(sharing.participant(CAROL)).isEmpty();
        apply(ADA, new SharingChange.Answer(CAROL, false));
        assertThat(sharing).isEqualTo(Sharing.NONE);
        apply(CAROL, new SharingChange.Ask(ShareRole.VIEW, false));
        apply(ADA, new SharingChange.Answer(CAROL, true));
        assertThat(sharing.participant(CAROL)).map(Participant::role).contains(ShareRole.VIEW);
        assertThat(sharing.requests()).isEmpty();
    }

    @Test
    void an_unanswered_request_expires() {
        apply(CAROL, new SharingChange.Ask(ShareRole.WORK, false));
        now = NOW.plus(JoinRequest.TTL);
        sharing = sharing.withoutExpired(now);
        assertThat(rejectionReason(ADA, new SharingChange.Answer(CAROL, true)))
                .contains("no longer has a pending request");
    }

    @Test
    void an_administrator_joins_immediately_if_the_app_allows_it() {
        apply(CAROL, new SharingChange.Ask(ShareRole.WORK, true));
        assertThat(sharing.participant(CAROL)).map(Participant::role).contains(ShareRole.WORK);
    }

    @Test
    void the_owner_can_revoke_one_link_or_end_all_sharing() {
        apply(ADA, offer(2));
        apply(BEN, new SharingChange.Join(CODE));
        apply(ADA, new SharingChange.Withdraw(CODE.substring(0, 12)));
        assertThat(sharing.links()).isEmpty();
        assertThat(sharing.participants()).hasSize(1);
        apply(ADA, new SharingChange.EndAll());
        assertThat(sharing).isEqualTo(Sharing.NONE);
    }

    @Test
    void limits_the_lifetime_and_number_of_links() {
        assertThat(rejectionReason(ADA, new SharingChange.Offer(CODE, ShareRole.WORK, Duration.ofHours(25), 1)))
                .contains("at most one day");
        for (int i = 0; i < Sharing.MAX_LINKS; i++) apply(ADA, offer(1));
        assertThat(rejectionReason(ADA, offer(1))).contains("revoke a link first");
    }

    private static SharingChange offer(int places) {
        return new SharingChange.Offer(CODE, ShareRole.WORK, Duration.ofHours(1), places);
    }

    private void apply(UserId by, SharingChange change) {
        Outcome outcome = sharing.on(change, by, ADA, now);
        assertThat(outcome).isInstanceOf(Outcome.Changed.class);
        if (outcome instanceof Outcome.Changed(var next)) sharing = next;
    }

    private String rejectionReason(UserId by, SharingChange change) {
        return sharing.on(change, by, ADA, now) instanceof Outcome.Refused(var why) ? why.text() : "";
    }
}
