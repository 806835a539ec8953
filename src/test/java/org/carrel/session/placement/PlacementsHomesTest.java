package org.carrel.session.placement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.carrel.session.placement.PlaceLab.now;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.placement.PlacementStage;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.UserId;
import org.carrel.feature.homes.service.HomeRegistry;
import org.carrel.feature.homes.service.LocalHomes;
import org.carrel.base.http.RequestId;
import org.carrel.auth.identity.Accounts;
import org.carrel.session.Begun;
import org.carrel.session.Homes;
import org.carrel.cluster.view.OtherNode;
import org.carrel.session.SessionRequest;
import org.carrel.support.Await;
import org.carrel.support.Stores;
import org.junit.jupiter.api.Test;

/// Where every machine has its own homes.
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

    private static Session session(Begun answer) {
        return switch (answer) {
            case Begun.Granted(var session) -> session;
            case Begun.Existing(var session) -> session;
            default -> throw new AssertionError(answer);
        };
    }

    private static SessionKey key(String name) {
        return new SessionKey(ADA, PlaceLab.DESK, name);
    }

    private static void tell(PlaceLab.Node node, NodeName home, long version) {
        ((LocalHomes) node.homes)
                .registry()
                .learn(HomeLocations.EMPTY.with(ADA, new HomeLocations.Entry(home, version)));
    }

    @Test
    void sessions_with_files_go_where_the_files_are_or_wait_for_that_machine() throws Exception {
        try (PlaceLab lab = new PlaceLab(this::homes, 4, 4, 4)) {
            NodeName home =
                    session(lab.node(1).placements.start(now("ada", "t1"))).node();
            PlaceLab.Node there = lab.nodes.stream()
                    .filter(node -> node.name.equals(home))
                    .findFirst()
                    .orElseThrow();
            PlaceLab.Node other =
                    lab.nodes.stream().filter(node -> node != there).findFirst().orElseThrow();
            for (PlaceLab.Node node : lab.nodes) tell(node, home, 1);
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
                            Begun.Waiting.class,
                            waiting -> assertThat(waiting.why())
                                    .isEqualTo(new PlacementStage.HomeAway(home, "is being drained")));
            // nobody else has to do with it
            assertThat(session(other.placements.start(now("ben", "t4"))).node()).isNotEqualTo(home);
        }
    }

    @Test
    void who_waits_for_a_dead_machine_goes_on_when_their_files_are_on_another() throws Exception {
        try (PlaceLab lab = new PlaceLab(this::homes, 4, 4, 4)) {
            for (PlaceLab.Node node : lab.nodes) tell(node, lab.node(3).name, 1);
            lab.node(3).silent = true;
            lab.node(3).seen = OtherNode.State.UNREACHABLE;
            lab.gossip();
            SessionRequest waits = new SessionRequest(key("anew"), new RequestId("t1"), Optional.empty(), true, true);
            assertThat(lab.node(1).placements.start(waits)).isInstanceOf(Begun.Waiting.class);

            for (PlaceLab.Node node : lab.nodes) tell(node, lab.node(2).name, 2);
            Await.until(
                    "it begins where the files are", () -> lab.node(2).live().size() == 1);
        }
    }

    @Test
    void who_has_no_files_yet_does_not_wait_for_a_full_machine() throws Exception {
        try (PlaceLab lab = new PlaceLab(this::homes, 1, 1, 1)) {
            for (String user : new String[] {"ada", "ben", "cy"}) {
                session(lab.node(1).placements.start(now(user, "t" + user)));
                lab.gossip();
            }
            for (PlaceLab.Node node : lab.nodes) assertThat(node.live()).hasSize(1);
        }
    }

    @Test
    void a_node_refuses_what_belongs_to_files_elsewhere_though_the_asker_does_not_know() throws Exception {
        try (PlaceLab lab = new PlaceLab(this::homes, 4, 4)) {
            tell(lab.node(1), lab.node(2).name, 2);
            tell(lab.node(2), lab.node(1).name, 1);
            assertThat(lab.node(2).placements.start(now("ada", "t1")))
                    .isInstanceOfSatisfying(
                            Begun.Impossible.class,
                            no -> assertThat(no.why()).contains("the home directory of ada is on n2"));
            assertThat(lab.live()).isEmpty();
        }
    }

    @Test
    void no_session_starts_before_the_node_has_checked_its_homes() throws Exception {
        try (PlaceLab lab = new PlaceLab(this::homes, 4)) {
            LocalHomes homes = (LocalHomes) lab.node(1).homes;
            // The first start is slow for other reasons.
            session(lab.node(1).placements.start(now("ben", "t0")));
            homes.setStarting(true);
            FutureTask<Begun> start =
                    new FutureTask<>(() -> lab.node(1).placements.start(now("ada", "t1")));
            Thread.ofVirtual().start(start);
            assertThatThrownBy(() -> start.get(1000, TimeUnit.MILLISECONDS)).isInstanceOf(TimeoutException.class);
            assertThat(lab.live()).hasSize(1);
            homes.setStarting(false);
            assertThat(session(start.get()).node()).isEqualTo(lab.node(1).name);
        }
    }
}
