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
import org.carrel.domain.app.AppId;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.session.End;
import org.carrel.domain.session.PreloadedSessionKeys;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionState.Draining;
import org.carrel.domain.session.SessionState.Ready;
import org.carrel.domain.session.SessionState.Reserved;
import org.carrel.domain.session.SessionState.Starting;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Owner.Role;
import org.junit.jupiter.api.Test;

/// Applies random events to a node whose warm sessions are started, claimed, retired and evicted. After each step, no
/// used session may have changed its owner, and the running sessions must fit the capacity.
class WarmWalkTest {
    private static final int WALKS = 400;
    private static final int STEPS = 250;

    @Test
    void used_sessions_are_never_reassigned_and_capacity_is_never_exceeded() {
        int claimed = 0;
        int evicted = 0;
        for (int seed = 0; seed < WALKS; seed++) {
            Walk walk = new Walk(seed);
            walk.run();
            claimed += walk.claimed;
            evicted += walk.evicted.size();
        }
        assertThat(claimed).as("else nothing was shown").isGreaterThan(WALKS);
        assertThat(evicted).isGreaterThan(WALKS);
    }

    private static final class Walk {
        private final SplittableRandom random;
        private final NodeStateFixture node = new NodeStateFixture(6, 5, 2);
        private final Map<SessionId, SessionKey> entered = new HashMap<>();
        private final List<SessionId> known = new ArrayList<>();
        private final Set<SessionId> evicted = new HashSet<>();
        private int claimed;
        private int ids;

        Walk(long seed) {
            random = new SplittableRandom(seed);
        }

        void run() {
            for (int i = 0; i < STEPS; i++) {
                node.now = node.now.plusMillis(random.nextInt(3_000));
                node.on(event());
                for (NodeEffect effect : node.takeEffects()) {
                    if (effect instanceof NodeEffect.Launch(var session, var app)) known.add(session.id());
                    if (effect instanceof NodeEffect.Claim) claimed++;
                }
                check();
            }
            // Once the stopping sessions have released their capacity, no session may remain queued.
            for (int i = 0; i < 20; i++) {
                for (Session session : node.state.sessions())
                    if (session.state() instanceof Draining)
                        node.on(new NodeEvent.Gone(session.id(), End.Lost.because(Message.plain("at last"))));
                node.advance(Duration.ofSeconds(10));
                check();
            }
            assertThat(node.state.queued()).isZero();
        }

        private NodeEvent event() {
            SessionId id = known.isEmpty()
                    ? NodeStateFixture.id(1_000_000)
                    : known.get(Math.max(0, known.size() - 1 - random.nextInt(8)));
            return switch (random.nextInt(12)) {
                case 0, 1 ->
                    startEvent(
                            PreloadedSessionKeys.of(Role.WARM, new AppId("a0"), "ab", random.nextInt(4)),
                            "a0",
                            Optional.empty());
                case 2, 3 -> {
                    String app = "a" + random.nextInt(2);
                    yield startEvent(NodeStateFixture.key("u" + random.nextInt(6), app), app, Optional.of("ab"));
                }
                case 4, 5, 6, 7, 8 -> progressEvent(id);
                case 9 -> new NodeEvent.Gone(id, End.Lost.because(Message.plain("walk")));
                case 10 -> new NodeEvent.Retire(id, new End.Stopped("its time"));
                default -> new NodeEvent.Tick();
            };
        }

        /// Returns the event that a starting session is waiting for, or else an unsolicited report.
        private NodeEvent progressEvent(SessionId otherwise) {
            for (Session session : node.state.sessions())
                if (session.state() instanceof Starting starting && random.nextInt(4) > 0)
                    return starting.workload().isPresent()
                            ? new NodeEvent.ProbeSucceeded(session.id())
                            : new NodeEvent.Launched(session.id(), NodeStateFixture.workload(session.id()));
            return new NodeEvent.ProbeSucceeded(otherwise);
        }

        private NodeEvent startEvent(SessionKey key, String app, Optional<String> loaded) {
            Resources demand = new Resources(500, NodeStateFixture.GIB * (app.equals("a0") ? 1 : 2));
            return new NodeEvent.Start(
                    key, NodeStateFixture.app(app, demand), NodeStateFixture.id(ids++), "r" + ids, loaded);
        }

        private void check() {
            Resources running = Resources.NONE;
            Resources promised = Resources.NONE;
            Set<SessionKey> keys = new HashSet<>();
            for (Session session : node.state.sessions()) {
                boolean warm = session.owner().is(Role.WARM);
                if (session.state() instanceof Ready && !warm)
                    assertThat(entered.computeIfAbsent(session.id(), _ -> session.key()))
                            .as("whose it is")
                            .isEqualTo(session.key());
                if (entered.containsKey(session.id())) assertThat(warm).isFalse();
                if (!session.state().isLive()) continue;
                assertThat(keys.add(session.key())).as("one live of a key").isTrue();
                if (!(session.state() instanceof Reserved)) running = running.plus(session.demand());
                if (NodeState.stays(node.state.entries.get(session.id()))) promised = promised.plus(session.demand());
                else evicted.add(session.id());
            }
            Resources all = new Resources(8000, 6 * NodeStateFixture.GIB);
            assertThat(running.fitsIn(all)).as("what runs: " + running).isTrue();
            assertThat(promised.fitsIn(all))
                    .as("what was promised: " + promised)
                    .isTrue();
        }
    }
}
