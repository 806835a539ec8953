package org.carrel.domain.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Launching;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.node.NodeState.Adopted;
import org.carrel.domain.node.NodeState.Entry;
import org.carrel.domain.session.End;
import org.carrel.domain.session.PreloadedSessionKeys;
import org.carrel.domain.session.Seats;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionState.Draining;
import org.carrel.domain.session.SessionState.Ready;
import org.carrel.domain.session.SessionState.Reserved;
import org.carrel.domain.session.SessionState.Starting;
import org.carrel.domain.session.Workload;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Owner.Role;
import org.junit.jupiter.api.Test;

/// Applies random events to a node with shared sessions, including warm sessions, app changes, crashes and restarts.
/// After each step, every seat must belong to a live shared session, and every shared session without users must be
/// stopping.
class SeatWalkTest {
    private static final int WALKS = 150;
    private static final int STEPS = 250;
    private static final int SEATS = 3;

    @Test
    void every_seat_has_a_live_process_and_unused_processes_stop() {
        int readySeats = 0;
        int together = 0;
        int restarts = 0;
        for (int seed = 0; seed < WALKS; seed++) {
            Walk walk = new Walk(seed);
            walk.run();
            readySeats += walk.readySeats.size();
            together += walk.together;
            restarts += walk.restarts;
        }
        assertThat(readySeats).as("else nothing was shown").isGreaterThan(10 * WALKS);
        assertThat(together).isGreaterThan(WALKS);
        assertThat(restarts).isGreaterThan(WALKS);
    }

    private static final class Walk {
        private final SplittableRandom random;
        private final NodeStateFixture node = new NodeStateFixture(4, 4, 2);
        private final Set<SessionId> readySeats = new HashSet<>();
        private int together;
        private int restarts;
        private int ids;
        private String loaded = "ab";

        Walk(long seed) {
            random = new SplittableRandom(seed);
        }

        void run() {
            for (int i = 0; i < STEPS; i++) {
                node.now = node.now.plusMillis(random.nextInt(3_000));
                if (random.nextInt(60) == 0) restart();
                else if (random.nextInt(60) == 0) loaded = loaded.equals("ab") ? "cd" : "ab";
                else node.on(event());
                check();
            }
        }

        /// Simulates a restart. Only sessions whose workloads would have been recorded on disk are adopted.
        private void restart() {
            restarts++;
            List<Adopted> found = new ArrayList<>();
            for (Session session : node.state.sessions()) {
                boolean written = session.state() instanceof Ready
                        || session.state() instanceof Draining
                        || session.state() instanceof Starting starting
                                && starting.workload().isPresent()
                                && random.nextBoolean();
                boolean stillWarm = session.owner().is(Role.SHARED)
                        && session.state() instanceof Starting starting
                        && starting.workload().isPresent()
                        && random.nextBoolean();
                if (stillWarm) found.add(new Adopted(unclaimed(session), Duration.ofSeconds(60)));
                else if (written) found.add(new Adopted(session, Duration.ofSeconds(60)));
            }
            NodeState.Step step = NodeState.adopting(NodeStateFixture.rules(4, 4, 2), 2 + restarts, found, node.now);
            node.state = step.next();
            node.effects.addAll(step.effects());
        }

        private Session unclaimed(Session shared) {
            SessionKey key = PreloadedSessionKeys.of(Role.WARM, shared.app(), "ab", 10 + ids++ % 900);
            Workload workload = SessionTransitions.workload(shared).orElseThrow();
            return new Session(
                    shared.id(),
                    key,
                    shared.kind(),
                    shared.demand(),
                    shared.node(),
                    shared.since(),
                    new Ready(workload));
        }

        private NodeEvent event() {
            return switch (random.nextInt(12)) {
                case 0, 1, 2, 3 -> startEvent(NodeStateFixture.key("u" + random.nextInt(9), "a0"), true);
                case 4 ->
                    startEvent(PreloadedSessionKeys.of(Role.WARM, new AppId("a0"), loaded, random.nextInt(4)), false);
                case 5 -> new NodeEvent.Stop(randomSessionId(), new End.Stopped("its user"));
                case 6 ->
                    random.nextInt(4) == 0
                            ? new NodeEvent.Gone(randomSessionId(), new End.Exited(139, List.of("ada was here")))
                            : new NodeEvent.Retire(randomSessionId(), new End.Stopped("its time"));
                case 7 -> new NodeEvent.Tick();
                default -> progressEvent();
            };
        }

        private SessionId randomSessionId() {
            List<Session> all = node.state.sessions();
            return all.isEmpty()
                    ? NodeStateFixture.id(1_000_000)
                    : all.get(random.nextInt(all.size())).id();
        }

        private NodeEvent progressEvent() {
            for (Session session : node.state.sessions()) {
                boolean seat = node.state.entries.get(session.id()).isSeat();
                if (random.nextInt(4) == 0) continue;
                if (session.state() instanceof Draining)
                    return new NodeEvent.Gone(session.id(), End.Lost.because(Message.plain("at last")));
                if (session.state() instanceof Starting starting) {
                    if (starting.workload().isPresent()) return new NodeEvent.ProbeSucceeded(session.id());
                    if (!seat) return new NodeEvent.Launched(session.id(), NodeStateFixture.workload(session.id()));
                }
            }
            return new NodeEvent.Tick();
        }

        private NodeEvent startEvent(SessionKey key, boolean user) {
            App app = NodeStateFixture.app("a0", new Resources(1000, NodeStateFixture.GIB))
                    .withLaunching(Launching.ORDINARY.withSeats(SEATS));
            SessionId id = NodeStateFixture.id(ids++);
            return new NodeEvent.Start(
                    key,
                    app,
                    id,
                    "r" + ids,
                    user ? Optional.of(loaded) : Optional.empty(),
                    user ? Optional.of(NodeStateFixture.id(ids++)) : Optional.empty());
        }

        private void check() {
            Map<SessionId, Integer> taken = new HashMap<>();
            Resources running = Resources.NONE;
            Set<SessionKey> keys = new HashSet<>();
            for (Entry entry : node.state.entries.values()) {
                Session session = entry.session();
                if (!session.state().isLive()) continue;
                assertThat(keys.add(session.key())).as("one live of a key").isTrue();
                if (!(session.state() instanceof Reserved)) running = running.plus(session.demand());
                if (entry.isSeat()) checkSeat(entry, taken);
            }
            assertThat(running.fitsIn(new Resources(8000, 4 * NodeStateFixture.GIB)))
                    .as("what runs: %s", running)
                    .isTrue();
            for (Entry entry : node.state.entries.values()) {
                if (!entry.session().owner().is(Role.SHARED) || !entry.state().isLive()) continue;
                int users = taken.getOrDefault(entry.session().id(), 0);
                assertThat(users).isLessThanOrEqualTo(SEATS);
                if (users > 1) together++;
                boolean goes =
                        entry.state() instanceof Draining || entry.pendingEnd().isPresent();
                assertThat(users == 0).as("users %s in %s", users, entry).isEqualTo(goes);
            }
            for (NodeEffect effect : node.takeEffects())
                if (effect instanceof NodeEffect.Stop(var session, var workload, var hard))
                    assertThat(Seats.sharedSessionOf(workload))
                            .as("nobody stops a process by a seat in it")
                            .isEmpty();
        }

        private void checkSeat(Entry seat, Map<SessionId, Integer> taken) {
            Entry shared = node.state.entries.get(seat.seat().orElseThrow().sharedSession());
            taken.merge(shared.session().id(), 1, Integer::sum);
            assertThat(shared.state().isLive()).isTrue();
            assertThat(shared.session().owner().is(Role.SHARED)).isTrue();
            if (!(seat.state() instanceof Ready(var workload))) return;
            readySeats.add(seat.session().id());
            Workload at = shared.state() instanceof Ready(var its)
                    ? its
                    : ((Starting) shared.state()).workload().orElseThrow();
            assertThat(workload.endpoint()).isEqualTo(at.endpoint());
        }
    }
}
