package org.carrel.peer.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.support.ManySessions.ended;
import static org.carrel.support.ManySessions.live;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.auth.identity.UserStatuses;
import org.carrel.cluster.view.Sample;
import org.carrel.cluster.view.View;
import org.carrel.domain.idle.IdleVerdict;
import org.carrel.domain.session.Session;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.AccountId;
import org.carrel.support.FakeUsers;
import org.junit.jupiter.api.Test;

class MergedSessionsTest {
    private static final SocketAddress N2 = InetSocketAddress.createUnresolved("n2", 1);
    private static final SocketAddress N3 = InetSocketAddress.createUnresolved("n3", 1);

    private final MergedSessions merged = new MergedSessions(UserStatuses.NONE);
    private final Session adas = live(1, "ada", "n2").boundTo(Optional.of(new AccountId("ada~0")));

    @Test
    void prefers_the_live_session_if_two_nodes_report_the_same_id() {
        merged.updatePeer(N2, Map.of(adas.id(), adas), Map.of());
        merged.updatePeer(N3, Map.of(adas.id(), ended(adas)), Map.of());
        assertThat(merged.sessions().values()).containsExactly(adas);
        merged.updatePeer(N2, Map.of(), Map.of());
        assertThat(merged.sessions().values()).containsExactly(ended(adas));
    }

    @Test
    void prefers_the_latest_report_if_one_node_has_two_peer_addresses() {
        Session moved = live(1, "ada", "n3").boundTo(adas.account());
        merged.updatePeer(N2, Map.of(adas.id(), adas), Map.of());
        merged.updatePeer(N3, Map.of(adas.id(), adas), Map.of());
        merged.updatePeer(N3, Map.of(adas.id(), moved), Map.of());
        assertThat(merged.sessions().values()).containsExactly(moved);
    }

    @Test
    void the_local_state_of_a_session_takes_precedence_while_it_exists() {
        merged.updateLocal(new View(1, Map.of(adas.id(), ended(adas)), Map.of(), List.of()));
        merged.updatePeer(N2, Map.of(adas.id(), adas), Map.of());
        assertThat(merged.sessions().values()).containsExactly(ended(adas));
        merged.updateLocal(View.EMPTY);
        assertThat(merged.sessions().values()).containsExactly(adas);
    }

    @Test
    void a_session_of_an_older_node_stays_bound_to_the_account_it_was_first_seen_with() {
        FakeUsers users = new FakeUsers();
        MergedSessions binding = new MergedSessions(users.statuses);
        Session unbound =
                new Session(adas.id(), adas.key(), adas.kind(), adas.demand(), adas.node(), adas.since(), adas.state());
        binding.updatePeer(N2, Map.of(adas.id(), unbound), Map.of());
        users.replace("ada");
        binding.updatePeer(N2, Map.of(adas.id(), ended(unbound)), Map.of());
        assertThat(binding.sessions().get(adas.id()).account()).contains(new AccountId("ada~0"));
    }

    @Test
    void a_sample_does_not_count_as_a_change_and_is_removed_with_its_session() {
        Sample sample = new Sample(
                1,
                1,
                List.of(),
                List.of(),
                0,
                Instant.EPOCH,
                new IdleVerdict.Stop(Message.plain("unused")),
                Optional.empty());
        assertThat(merged.updatePeer(N2, Map.of(adas.id(), adas), Map.of())).isTrue();
        assertThat(merged.updatePeer(N2, Map.of(adas.id(), adas), Map.of(adas.id(), sample)))
                .isFalse();
        assertThat(merged.samples().values()).containsExactly(sample);
        assertThat(merged.updatePeer(N2, Map.of(), Map.of(adas.id(), sample))).isTrue();
        assertThat(merged.samples()).isEmpty();
    }
}
