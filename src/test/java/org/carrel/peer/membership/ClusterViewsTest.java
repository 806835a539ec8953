package org.carrel.peer.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.carrel.base.http.Feed;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.OtherNode.State;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.ViewPublisher;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.machine.NodeName;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ClusterViewsTest {
    private static final NodeName N2 = new NodeName("n2");

    private final ViewPublisher agent = new ViewPublisher();
    private final ClusterViews views = new ClusterViews(agent);

    @AfterEach
    void close() {
        views.close();
        agent.close();
    }

    @Test
    void combines_the_agents_view_with_the_other_nodes() throws Exception {
        views.updateOthers(Map.of(N2, node(State.UP, 0.1)));
        agent.publish(view(7));
        assertThat(await(7 + 1).others()).containsKey(N2);
    }

    @Test
    void shows_a_change_of_the_agent_before_the_following_thread_has_run() {
        // The following thread needs this lock.
        synchronized (views) {
            agent.publish(view(7));
            assertThat(views.current().version()).isEqualTo(7);
        }
    }

    @Test
    void a_member_without_a_report_is_new_only_when_it_is_first_listed() {
        long beforeListing = System.nanoTime();
        views.updateOthers(Map.of(N2, node(State.UP, 0.1)));
        assertThat(views.sinceNewMember()).isLessThanOrEqualTo(Duration.ofNanos(System.nanoTime() - beforeListing));
        long afterListing = System.nanoTime();
        views.updateOthers(Map.of(N2, node(State.UP, 0.2)));
        assertThat(Duration.ofNanos(System.nanoTime() - afterListing)).isLessThanOrEqualTo(views.sinceNewMember());
    }

    @Test
    void keeps_the_last_known_nodes_when_membership_updates_stop() throws Exception {
        views.updateOthers(Map.of(N2, node(State.UP, 0.1)));
        agent.publish(view(1));
        agent.publish(view(2));
        assertThat(await(2 + 1).others().get(N2)).isEqualTo(node(State.UP, 0.1));
    }

    @Test
    void a_state_change_increments_the_version_but_a_phi_change_does_not() {
        views.updateOthers(Map.of(N2, node(State.UP, 0.1)));
        long version = views.current().version();
        views.updateOthers(Map.of(N2, node(State.UP, 0.2)));
        assertThat(views.current().version()).isEqualTo(version);
        assertThat(views.current().others().get(N2).phi().orElseThrow().value()).isEqualTo(0.2);
        views.updateOthers(Map.of(N2, node(State.SUSPECT, 0.2)));
        assertThat(views.current().version()).isGreaterThan(version);
    }

    private View await(long version) throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        try (Feed<View> feed = views.follow()) {
            View view = views.current();
            while (view.version() < version && System.nanoTime() < deadline)
                view = feed.next(Duration.ofSeconds(1)).orElse(view);
            return view;
        }
    }

    private static View view(long version) {
        return new View(version, Map.of(), Map.of(), List.of());
    }

    private static OtherNode node(State state, double phi) {
        return new OtherNode(
                new NodeId("0000000000000002"),
                N2,
                "10.0.0.2:7444",
                state,
                Optional.of(new OtherNode.Phi(phi, 8, Duration.ZERO)),
                Optional.empty());
    }
}
