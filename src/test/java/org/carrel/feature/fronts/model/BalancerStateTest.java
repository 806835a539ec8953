package org.carrel.feature.fronts.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.app.FrontRules;
import org.carrel.domain.session.SessionId;
import org.carrel.feature.fronts.model.BalancerEffect.Connect;
import org.carrel.feature.fronts.model.BalancerEffect.Reject;
import org.carrel.feature.fronts.model.BalancerEffect.Subscribe;
import org.carrel.feature.fronts.model.BalancerEffect.Unsubscribe;
import org.carrel.feature.fronts.model.BalancerEvent.CapacityAvailable;
import org.carrel.feature.fronts.model.BalancerEvent.ClientArrived;
import org.carrel.feature.fronts.model.BalancerEvent.ClientDisconnected;
import org.carrel.feature.fronts.model.BalancerEvent.Connected;
import org.carrel.feature.fronts.model.BalancerEvent.ConnectionClosed;
import org.carrel.feature.fronts.model.BalancerEvent.Refused;
import org.carrel.feature.fronts.model.BalancerEvent.ReplicasChanged;
import org.carrel.feature.fronts.model.BalancerEvent.Tick;
import org.junit.jupiter.api.Test;

/// Tests the balancer with two connections per replica, a queue of three clients and a queue timeout of ten seconds.
class BalancerStateTest {
    private static final SessionId A = new SessionId("a".repeat(16));
    private static final SessionId B = new SessionId("b".repeat(16));
    private static final SessionId C = new SessionId("c".repeat(16));
    private static final SessionId D = new SessionId("d".repeat(16));

    private final BalancerState balancer = newBalancer(1);
    private Instant now = Instant.EPOCH;

    private static BalancerState newBalancer(long seed) {
        return new BalancerState(
                new FrontRules(6311, List.of(), 2, 3, Duration.ofSeconds(10), Optional.empty(), Optional.empty()),
                seed);
    }

    private List<BalancerEffect> on(BalancerEvent event) {
        return balancer.on(event, now);
    }

    /// Simulates a new client and returns the replica that the balancer selects.
    private SessionId arrive(long client) {
        List<BalancerEffect> effects = on(new ClientArrived(client));
        assertThat(effects).hasSize(1).first().isInstanceOf(Connect.class);
        Connect ask = (Connect) effects.getFirst();
        assertThat(ask.client()).isEqualTo(client);
        return ask.replica();
    }

    private void connect(long... clients) {
        for (long client : clients) {
            arrive(client);
            assertThat(on(new Connected(client))).isEmpty();
        }
    }

    @Test
    void clients_are_distributed_evenly_in_rotation() {
        on(new ReplicasChanged(Set.of(A, B, C)));
        List<SessionId> first = new ArrayList<>();
        for (long client = 0; client < 3; client++) first.add(arrive(client));
        assertThat(first).containsExactlyInAnyOrder(A, B, C);
        on(new ConnectionClosed(first.get(1)));
        assertThat(arrive(3)).isEqualTo(first.get(1));
        // Consecutive clients get different replicas.
        for (SessionId replica : first) on(new ConnectionClosed(replica));
        assertThat(List.of(arrive(4), arrive(5), arrive(6))).containsExactlyInAnyOrder(A, B, C);
    }

    @Test
    void fronts_do_not_all_start_with_the_same_replica() {
        Set<SessionId> firstReplicas = new HashSet<>();
        for (long seed = 0; seed < 20; seed++) {
            BalancerState one = newBalancer(seed * 0x9e3779b97f4a7c15L);
            one.on(new ReplicasChanged(Set.of(A, B, C)), now);
            firstReplicas.add(((Connect) one.on(new ClientArrived(0), now).getFirst()).replica());
        }
        assertThat(firstReplicas).containsExactlyInAnyOrder(A, B, C);
    }

    @Test
    void a_refused_client_tries_three_replicas_and_is_then_queued() {
        on(new ReplicasChanged(Set.of(A, B, C, D)));
        Set<SessionId> tried = new HashSet<>();
        SessionId at = arrive(1);
        for (int i = 1; i < BalancerState.MAX_ATTEMPTS; i++) {
            tried.add(at);
            at = ((Connect) on(new Refused(1, at, true)).getFirst()).replica();
            assertThat(tried).doesNotContain(at);
        }
        assertThat(on(new Refused(1, at, true)))
                .containsExactlyInAnyOrder(
                        new Subscribe(A, Duration.ZERO),
                        new Subscribe(B, Duration.ZERO),
                        new Subscribe(C, Duration.ZERO),
                        new Subscribe(D, Duration.ZERO));
        assertThat(balancer.waiting()).isEqualTo(1);
        assertThat(on(new CapacityAvailable(C)))
                .contains(new Connect(1, C), new Unsubscribe(A), new Unsubscribe(B), new Unsubscribe(D))
                .hasSize(4);
    }

    @Test
    void a_refused_client_keeps_its_queue_position() {
        on(new ReplicasChanged(Set.of(A)));
        on(new Refused(1, arrive(1), true));
        on(new ClientArrived(2));
        on(new ClientArrived(3));
        assertThat(on(new CapacityAvailable(A))).contains(new Connect(1, A));
        assertThat(on(new CapacityAvailable(A))).contains(new Connect(2, A));
        on(new Refused(2, A, true));
        on(new Refused(1, A, true));
        assertThat(on(new CapacityAvailable(A))).contains(new Connect(1, A));
        assertThat(on(new CapacityAvailable(A))).contains(new Connect(2, A));
        assertThat(on(new ConnectionClosed(A))).contains(new Connect(3, A));
    }

    @Test
    void a_closed_connection_immediately_admits_the_first_queued_client() {
        on(new ReplicasChanged(Set.of(A)));
        connect(1, 2);
        assertThat(on(new ClientArrived(3))).as("others can't make room here").isEmpty();
        on(new ClientArrived(4));
        assertThat(on(new ConnectionClosed(A))).containsExactly(new Connect(3, A));
        assertThat(on(new ConnectionClosed(A))).containsExactly(new Connect(4, A));
        assertThat(balancer.waiting()).isZero();
    }

    @Test
    void a_replica_that_returns_gets_clients_again() {
        on(new ReplicasChanged(Set.of(A)));
        connect(1);
        on(new ReplicasChanged(Set.of()));
        assertThat(on(new ClientArrived(2))).as("it waits").isEmpty();
        assertThat(on(new ConnectionClosed(A))).as("nobody is led there").isEmpty();
        assertThat(on(new ReplicasChanged(Set.of(A)))).containsExactly(new Subscribe(A, Duration.ZERO));
        assertThat(on(new CapacityAvailable(A))).containsExactly(new Connect(2, A));
    }

    @Test
    void an_unreachable_replica_is_skipped_for_a_second() {
        on(new ReplicasChanged(Set.of(A, B)));
        SessionId broken = arrive(1);
        SessionId other = ((Connect) on(new Refused(1, broken, false)).getFirst()).replica();
        assertThat(other).isNotEqualTo(broken);
        assertThat(arrive(2)).isEqualTo(other);
        assertThat(on(new ClientArrived(3))).as("no word where it rests").isEmpty();
        now = now.plus(BalancerState.UNREACHABLE_BACKOFF);
        assertThat(on(new Tick())).containsExactly(new Subscribe(broken, BalancerState.UNREACHABLE_BACKOFF));
    }

    @Test
    void the_queue_length_and_the_wait_are_bounded() {
        on(new ReplicasChanged(Set.of(A)));
        connect(0, 1);
        for (long client = 2; client < 5; client++)
            assertThat(on(new ClientArrived(client))).isEmpty();
        assertThat(on(new ClientArrived(5))).containsExactly(new Reject(5));
        on(new ClientDisconnected(3));
        now = now.plus(Duration.ofSeconds(4));
        assertThat(on(new ClientArrived(6)))
                .as("there is a place in line again")
                .isEmpty();
        now = now.plus(Duration.ofSeconds(7));
        assertThat(on(new Tick())).containsExactly(new Reject(2), new Reject(4));
        assertThat(balancer.waiting()).isEqualTo(1);
    }

    @Test
    void a_client_that_disconnects_during_a_connection_attempt_leaks_nothing() {
        on(new ReplicasChanged(Set.of(A)));
        on(new Refused(1, arrive(1), true));
        on(new CapacityAvailable(A));
        on(new ClientDisconnected(1));
        assertThat(on(new Refused(1, A, true))).isEmpty();
        assertThat(balancer.waiting()).isZero();
        // Both connection slots are free again.
        connect(2, 3);
        assertThat(on(new ClientArrived(4))).isEmpty();
    }
}
