package org.carrel.session.placement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.carrel.session.placement.PlacementFixture.immediateRequest;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.carrel.auth.identity.Accounts;
import org.carrel.base.http.RequestId;
import org.carrel.cluster.view.OtherNode;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.AppReadiness;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.placement.PlacementStage;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.UserId;
import org.carrel.feature.homes.service.HomeRegistry;
import org.carrel.feature.homes.service.LocalHomes;
import org.carrel.session.Homes;
import org.carrel.session.SessionRequest;
import org.carrel.session.StartResult;
import org.carrel.support.Await;
import org.carrel.support.Stores;
import org.junit.jupiter.api.Test;

/// Tests placement in a cluster in which each node stores its own home directories.
class PlacementsHomesTest {
    private static final UserId ADA = new UserId("ada");

    private Homes homes(NodeName name) {
        try {
            return new LocalHomes(
                    new HomeRegistry(name, Stores.inMemory(InstantSource.system()), Accounts.BY_NAME),
                    key -> Optional.of(key.owner()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Session session(StartResult answer) {
        return switch (answer) {
            case StartResult.Granted(var session) -> session;
            case StartResult.Existing(var session) -> session;
            default -> throw new AssertionError(answer);
        };
    }

    private static SessionKey key(String name) {
        return new SessionKey(ADA, PlacementFixture.APP_ID, name);
    }

    private static void setHomeLocation(PlacementFixture.Node node, NodeName home, long version) {
        ((LocalHomes) node.homes)
                .registry()
                .merge(HomeLocations.EMPTY.with(ADA, new HomeLocations.Entry(home, version)));
    }

    @Test
    void a_session_that_needs_a_home_starts_on_the_home_node_or_waits_for_it() throws Exception {
        try (PlacementFixture lab = new PlacementFixture(this::homes, 4, 4, 4)) {
            NodeName home = session(lab.node(1).placements.start(immediateRequest("ada", "t1")))
                    .node();
            PlacementFixture.Node there = lab.nodes.stream()
                    .filter(node -> node.name.equals(home))
                    .findFirst()
                    .orElseThrow();
            PlacementFixture.Node other =
                    lab.nodes.stream().filter(node -> node != there).findFirst().orElseThrow();
            for (PlacementFixture.Node node : lab.nodes) setHomeLocation(node, home, 1);
            lab.gossip();
            for (int i = 0; i < 3; i++)
                assertThat(session(lab.nodes
                                        .get(i)
                                        .placements
                                        .start(SessionRequest.now(key("k" + i), new RequestId("t2" + i))))
                                .node())
                        .isEqualTo(home);

            there.drain();
            lab.gossip();
            SessionRequest waits = new SessionRequest(key("later"), new RequestId("t3"), Optional.empty(), false, true);
            assertThat(other.placements.start(waits))
                    .isInstanceOfSatisfying(
                            StartResult.Waiting.class,
                            waiting -> assertThat(waiting.reason())
                                    .isEqualTo(new PlacementStage.HomeUnavailable(
                                            home, Message.plain("is being drained"))));
            // Other users are not affected.
            assertThat(session(other.placements.start(immediateRequest("ben", "t4")))
                            .node())
                    .isNotEqualTo(home);
        }
    }

    @Test
    void a_start_that_waits_for_a_dead_node_continues_when_the_home_moves() throws Exception {
        try (PlacementFixture lab = new PlacementFixture(this::homes, 4, 4, 4)) {
            for (PlacementFixture.Node node : lab.nodes) setHomeLocation(node, lab.node(3).name, 1);
            lab.node(3).unresponsive = true;
            lab.node(3).reportedState = OtherNode.State.UNREACHABLE;
            lab.gossip();
            SessionRequest waits = new SessionRequest(key("anew"), new RequestId("t1"), Optional.empty(), true, true);
            assertThat(lab.node(1).placements.start(waits)).isInstanceOf(StartResult.Waiting.class);

            for (PlacementFixture.Node node : lab.nodes) setHomeLocation(node, lab.node(2).name, 2);
            Await.until(
                    "it begins where the files are", () -> lab.node(2).live().size() == 1);
        }
    }

    @Test
    void after_a_switch_to_the_replica_a_request_opens_the_current_home_and_the_old_session_lives() throws Exception {
        try (PlacementFixture lab = new PlacementFixture(this::homes, 4, 4)) {
            for (PlacementFixture.Node node : lab.nodes) {
                ((LocalHomes) node.homes).followSessions(key -> Set.of(key.owner()));
                setHomeLocation(node, lab.node(2).name, 1);
            }
            Session old = session(lab.node(1).placements.start(immediateRequest("ada", "t1")));
            assertThat(lab.node(1).placements.isAwayFromHome(old)).isFalse();

            for (PlacementFixture.Node node : lab.nodes) setHomeLocation(node, lab.node(1).name, 2);
            lab.gossip();
            assertThat(lab.node(1).placements.isAwayFromHome(old)).isTrue();
            Session current = session(lab.node(1).placements.start(immediateRequest("ada", "t2")));
            assertThat(current.node()).isEqualTo(lab.node(1).name);
            assertThat(lab.node(2).live()).hasSize(1);
        }
    }

    @Test
    void a_start_waits_for_the_home_node_to_announce_an_app_that_it_already_has() throws Exception {
        try (PlacementFixture lab = new PlacementFixture(this::homes, 4, 4)) {
            PlacementFixture.Node home = lab.node(2);
            for (PlacementFixture.Node node : lab.nodes) setHomeLocation(node, home.name, 1);
            home.readiness = AppReadiness.CANNOT_START;
            lab.gossip();
            home.readiness = AppReadiness.READY;
            lab.joins.afterWait(lab::gossip);
            StartResult result = lab.node(1).placements.start(immediateRequest("ada", "t1"));
            assertThat(session(result).node()).isEqualTo(home.name);
        }
    }

    @Test
    void a_user_without_a_home_does_not_wait_for_a_full_node() throws Exception {
        try (PlacementFixture lab = new PlacementFixture(this::homes, 1, 1, 1)) {
            for (String user : new String[] {"ada", "ben", "cy"}) {
                session(lab.node(1).placements.start(immediateRequest(user, "t" + user)));
                lab.gossip();
            }
            for (PlacementFixture.Node node : lab.nodes) assertThat(node.live()).hasSize(1);
        }
    }

    @Test
    void a_node_refuses_a_session_whose_home_is_elsewhere_even_if_the_gateway_is_stale() throws Exception {
        try (PlacementFixture lab = new PlacementFixture(this::homes, 4, 4)) {
            setHomeLocation(lab.node(1), lab.node(2).name, 2);
            setHomeLocation(lab.node(2), lab.node(1).name, 1);
            assertThat(lab.node(2).placements.start(immediateRequest("ada", "t1")))
                    .isInstanceOfSatisfying(
                            StartResult.Impossible.class,
                            no -> assertThat(no.reason().text()).contains("the home directory of ada is on n2"));
            assertThat(lab.live()).isEmpty();
        }
    }

    @Test
    void no_session_starts_before_the_node_has_checked_its_homes() throws Exception {
        try (PlacementFixture lab = new PlacementFixture(this::homes, 4)) {
            LocalHomes homes = (LocalHomes) lab.node(1).homes;
            // The first start is slow for other reasons.
            session(lab.node(1).placements.start(immediateRequest("ben", "t0")));
            homes.setStarting(true);
            FutureTask<StartResult> start =
                    new FutureTask<>(() -> lab.node(1).placements.start(immediateRequest("ada", "t1")));
            Thread.ofVirtual().start(start);
            assertThatThrownBy(() -> start.get(1000, TimeUnit.MILLISECONDS)).isInstanceOf(TimeoutException.class);
            assertThat(lab.live()).hasSize(1);
            homes.setStarting(false);
            assertThat(session(start.get()).node()).isEqualTo(lab.node(1).name);
        }
    }

    @Test
    void a_queued_user_without_a_home_takes_whichever_node_gets_room() throws Exception {
        for (int number = 1; number <= 2; number++)
            try (PlacementFixture lab = new PlacementFixture(this::homes, 1, 1);
                    Placements placements = lab.node(1).placements) {
                for (String user : new String[] {"ben", "cy"}) {
                    session(placements.start(immediateRequest(user, "t" + user)));
                    lab.gossip();
                }
                assertThat(placements.start(PlacementFixture.waitingRequest("ada", "t1")))
                        .isInstanceOf(StartResult.Waiting.class);
                PlacementFixture.Node free = lab.node(number);
                free.end(free.live().getFirst().id());
                lab.gossip();
                Await.until(
                        "her session starts on the free node", () -> free.live().size() == 1);
            }
    }
}
