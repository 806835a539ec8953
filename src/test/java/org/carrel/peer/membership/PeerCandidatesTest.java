package org.carrel.peer.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.membership.Candidate;
import org.carrel.domain.membership.MembershipClaim;
import org.junit.jupiter.api.Test;

class PeerCandidatesTest {
    private static final Candidate CONFIGURED = new Candidate("named", 7443);
    private static final Candidate KNOWN = new Candidate("known", 7443);
    private static final Candidate VERIFIED = new Candidate("proved", 7443);

    private final PeerCandidates candidates = new PeerCandidates();

    @Test
    void unverified_candidates_evict_only_each_other() {
        candidates.setConfigured(List.of(CONFIGURED));
        candidates.addSaved(List.of(KNOWN));
        candidates.addDiscovered(VERIFIED);
        candidates.onProbeStarted(VERIFIED);
        candidates.onProbeFinished(VERIFIED, Optional.of(claim(VERIFIED)));
        for (int i = 0; i < 10_000; i++) candidates.addDiscovered(new Candidate("fake" + i, 7443));
        assertThat(candidates.candidates(Set.of()))
                .hasSize(PeerCandidates.MAX_UNVERIFIED + 3)
                .containsKeys(CONFIGURED, KNOWN, VERIFIED, new Candidate("fake9999", 7443));
        assertThat(candidates.evictedCount()).isEqualTo(10_000 - PeerCandidates.MAX_UNVERIFIED);
    }

    @Test
    void records_responses_and_counts_failed_probes() {
        candidates.setConfigured(List.of(CONFIGURED, KNOWN));
        candidates.onProbeStarted(CONFIGURED);
        assertThat(candidates.candidates(Set.of()).get(CONFIGURED).pending()).isTrue();
        candidates.onProbeFinished(CONFIGURED, Optional.empty());
        candidates.onProbeStarted(CONFIGURED);
        candidates.onProbeFinished(CONFIGURED, Optional.empty());
        assertThat(candidates.candidates(Set.of()).get(CONFIGURED).failures()).isEqualTo(2);
        candidates.onProbeStarted(CONFIGURED);
        candidates.onProbeFinished(CONFIGURED, Optional.of(claim(CONFIGURED)));
        assertThat(candidates.candidates(Set.of()).get(CONFIGURED).failures()).isZero();
        assertThat(candidates.receivedClaims()).containsOnlyKeys("named:7444");
    }

    @Test
    void a_node_that_sends_a_probe_becomes_a_candidate() {
        candidates.onProbeReceived(claim(VERIFIED));
        assertThat(candidates.candidates(Set.of())).containsOnlyKeys(VERIFIED);
        assertThat(candidates.receivedClaims()).containsOnlyKeys("proved:7444");
    }

    @Test
    void current_members_are_not_candidates() {
        candidates.setConfigured(List.of(CONFIGURED, KNOWN));
        assertThat(candidates.candidates(Set.of(CONFIGURED))).containsOnlyKeys(KNOWN);
    }

    private static MembershipClaim claim(Candidate peer) {
        return new MembershipClaim(
                new NodeId("%016x".formatted(peer.host().hashCode() & 0xffff)),
                new NodeName(peer.host()),
                "test",
                peer.host() + ":7444",
                "1",
                peer,
                Optional.empty());
    }
}
