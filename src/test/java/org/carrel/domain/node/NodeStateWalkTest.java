package org.carrel.domain.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionState.Ended;
import org.carrel.domain.session.SessionState.Reserved;
import org.carrel.domain.session.SessionState.Starting;
import org.carrel.domain.text.Message;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Applies a seeded random sequence of events to a node and checks the invariants after each event. Users, launchers
/// and programs act at random. Reports may be late, duplicated or lost.
class NodeStateWalkTest {
    private static final int STEPS = 3_000;
    private static final NodeRules RULES = NodeStateFixture.rules(6, 5, 2);

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
    void random_events_preserve_the_invariants(long seed) {
        new Walk(seed, step -> step).run(STEPS);
    }

    /// Verifies that the invariant checks can fail, using a node that admits one session too many.
    @Test
    void a_node_that_over_commits_is_caught() {
        assertThatThrownBy(() -> new Walk(1, NodeStateWalkTest::withRoomForOneMore).run(STEPS))
                .isInstanceOf(AssertionError.class);
    }

    private static NodeState withRoomForOneMore(NodeState state) {
        return new NodeState(
                NodeStateFixture.rules(7, 6, 3),
                NodeStateFixture.EPOCH,
                state.entries,
                state.grantedRequests,
                state.withdrawn,
                state.tokens,
                state.queue,
                state.guests,
                state.overcommit,
                state.draining());
    }

    private static final class Walk {
        private final SplittableRandom random;
        private final UnaryOperator<NodeState> flaw;
        private final NodeStateFixture node = new NodeStateFixture(6, 5, 2);
        private final Map<SessionId, Ended> ends = new HashMap<>();
        private final Set<SessionId> granted = new HashSet<>();
        private final Set<SessionId> settled = new HashSet<>();
        private final Set<SessionId> everStarted = new LinkedHashSet<>();
        private final List<SessionId> line = new ArrayList<>();
        private final List<SessionId> known = new ArrayList<>();
        private int ids;

        Walk(long seed, UnaryOperator<NodeState> flaw) {
            this.random = new SplittableRandom(seed);
            this.flaw = flaw;
            node.state = flaw.apply(node.state);
        }

        void run(int steps) {
            for (int i = 0; i < steps; i++) {
                node.now = node.now.plusMillis(random.nextInt(4_000));
                NodeAnswer answer = node.on(event());
                node.state = flaw.apply(node.state);
                if (answer instanceof NodeAnswer.Granted(var session) && granted.add(session.id()))
                    known.add(session.id());
                check();
            }
            // Every granted session must eventually become ready or end, even without further launch reports.
            for (int i = 0; i < 200; i++) {
                for (Session session : node.state.sessions())
                    if (session.state().word().equals("draining"))
                        node.on(new NodeEvent.Gone(session.id(), End.Lost.because(Message.plain("at last"))));
                node.advance(Duration.ofSeconds(10));
                check();
            }
            assertThat(settled).containsAll(granted);
        }

        private NodeEvent event() {
            SessionId id = known.isEmpty() || random.nextInt(50) == 0
                    ? NodeStateFixture.id(1_000_000)
                    : known.get(Math.max(0, known.size() - 1 - random.nextInt(12)));
            End end = End.Lost.because(Message.plain("walk " + random.nextInt()));
            return switch (random.nextInt(14)) {
                case 0, 1, 2, 3 -> startEvent();
                case 4, 5, 6 -> new NodeEvent.Launched(id, NodeStateFixture.workload(id));
                case 7, 8 -> new NodeEvent.ProbeSucceeded(id);
                case 9 -> new NodeEvent.Gone(id, end);
                case 10 ->
                    random.nextBoolean() ? new NodeEvent.LaunchFailed(id, end) : new NodeEvent.ProbeFailed(id, end);
                case 11 -> new NodeEvent.Stop(id, end);
                case 12 -> new NodeEvent.Drain(random.nextInt(4) == 0);
                default -> new NodeEvent.Tick();
            };
        }

        private NodeEvent startEvent() {
            Resources demand = new Resources(500, NodeStateFixture.GIB * (1 + random.nextInt(3)));
            String app = "a" + random.nextInt(2);
            return new NodeEvent.Start(
                    NodeStateFixture.key("u" + random.nextInt(8), app),
                    NodeStateFixture.app(app, demand),
                    NodeStateFixture.id(ids++),
                    "r" + random.nextInt(400));
        }

        private void check() {
            NodeState state = node.state;
            assertThat(state.committed().fitsIn(RULES.capacity().total()))
                    .as("capacity")
                    .isTrue();
            assertThat(state.live())
                    .as("cap on sessions")
                    .isLessThanOrEqualTo(RULES.capacity().sessions());
            assertThat(state.starting())
                    .as("starts at once")
                    .isLessThanOrEqualTo(RULES.capacity().starts());
            assertThat(state.ended()).as("ended kept").isLessThanOrEqualTo(RULES.maxEndedSessions());
            assertThat(state.grantedRequests.size()).isLessThanOrEqualTo(NodeState.MAX_REQUEST_IDS);
            assertThat(state.load().committed()).as("running total of demands").isEqualTo(state.committed());
            assertThat(state.sessions())
                    .filteredOn(it -> it.state().isLive())
                    .hasSize(state.inUse())
                    .hasSize(state.live());
            Set<SessionKey> keys = new HashSet<>();
            int ahead = 0;
            for (Session session : state.sessions()) {
                if (session.state().isLive())
                    assertThat(keys.add(session.key())).as("one live of a key").isTrue();
                if (session.state() instanceof Reserved reserved) {
                    assertThat(reserved.ahead()).as("place in line").isEqualTo(ahead++);
                    assertThat(state.starting())
                            .as("nobody waits at an open gate")
                            .isEqualTo(RULES.capacity().starts());
                }
                checkOrder(session);
                checkEnd(session);
            }
        }

        /// Checks that no session starts while an earlier session is still queued.
        private void checkOrder(Session session) {
            if (session.state() instanceof Reserved && !line.contains(session.id())) line.add(session.id());
            if (session.state() instanceof Starting && everStarted.add(session.id()))
                for (SessionId earlier : line) {
                    if (earlier.equals(session.id())) break;
                    boolean waits = node.state
                            .session(earlier)
                            .filter(other -> other.state() instanceof Reserved)
                            .isPresent();
                    assertThat(waits).as("first come, first served").isFalse();
                }
        }

        private void checkEnd(Session session) {
            String word = session.state().word();
            if (word.equals("ready") || word.equals("ended")) settled.add(session.id());
            if (session.state() instanceof Ended ended) {
                Ended before = ends.putIfAbsent(session.id(), ended);
                if (before != null) assertThat(ended).as("an end is final").isEqualTo(before);
            } else assertThat(ends).as("an end is final").doesNotContainKey(session.id());
        }
    }
}
