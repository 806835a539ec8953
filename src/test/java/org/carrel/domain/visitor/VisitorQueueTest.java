package org.carrel.domain.visitor;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.app.AppId;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Visitor;
import org.carrel.domain.visitor.VisitorQueue.Answer;
import org.junit.jupiter.api.Test;

class VisitorQueueTest {
    private static final AppId SHOW = new AppId("show");
    private static final AppId OTHER = new AppId("other");
    private static final int MAX_VISITORS = 2;

    private final VisitorQueue visitorQueue = new VisitorQueue(new VisitorLimits(4, 3));
    private final List<Session> sessions = new ArrayList<>();
    private Instant now = Instant.parse("2026-01-01T12:00:00Z");
    private int idCounter;

    @Test
    void admits_visitors_up_to_the_limit_and_queues_the_rest_in_order() {
        admit(visitor("a"), SHOW);
        admit(visitor("b"), SHOW);
        Visitor third = visitor("c");
        Visitor fourth = visitor("d");
        assertThat(position(third, SHOW)).isEqualTo(1);
        assertThat(position(fourth, SHOW)).isEqualTo(2);
        end(0, Duration.ofMinutes(4));
        assertThat(position(fourth, SHOW)).as("who came later doesn't slip in").isEqualTo(2);
        admit(third, SHOW);
        assertThat(position(fourth, SHOW)).isEqualTo(1);
    }

    @Test
    void an_admitted_visitor_counts_before_their_session_appears() {
        assertThat(ask(visitor("a"), SHOW)).isEqualTo(new Answer.Enter());
        assertThat(ask(visitor("b"), SHOW)).isEqualTo(new Answer.Enter());
        assertThat(position(visitor("c"), SHOW)).isEqualTo(1);
        now = now.plus(VisitorQueue.ADMISSION_TIMEOUT).plusSeconds(1);
        assertThat(ask(visitor("d"), SHOW)).as("nothing came of them").isEqualTo(new Answer.Enter());
    }

    @Test
    void the_per_address_limit_spans_all_apps_and_does_not_block_other_addresses() {
        admit(visitor("a"), SHOW);
        admit(visitor("a"), OTHER);
        admit(visitor("a"), OTHER);
        assertThat(ask(visitor("a"), SHOW)).isEqualTo(new Answer.Wait(1, empty(), true));
        admit(visitor("b"), SHOW);
    }

    @Test
    void visitors_from_one_address_are_admitted_in_order() {
        admit(visitor("a"), SHOW);
        admit(visitor("a"), OTHER);
        admit(visitor("a"), OTHER);
        Visitor fourth = visitor("a");
        Visitor fifth = visitor("a");
        assertThat(position(fourth, SHOW)).isEqualTo(1);
        assertThat(position(fifth, SHOW)).isEqualTo(2);
        end(0, Duration.ofMinutes(4));
        assertThat(ask(fifth, SHOW)).as("who came later doesn't slip in").isInstanceOf(Answer.Wait.class);
        // Only one of the two queued visitors can take a slot, so a visitor from another address is admitted.
        admit(visitor("b"), SHOW);
        admit(fourth, SHOW);
    }

    @Test
    void waiting_for_a_full_app_does_not_block_the_same_address_from_other_apps() {
        admit(visitor("b"), SHOW);
        admit(visitor("b"), SHOW);
        admit(visitor("a"), OTHER);
        for (int i = 0; i < 3; i++) position(visitor("a"), SHOW);
        admit(visitor("a"), OTHER);
    }

    @Test
    void an_admitted_visitor_keeps_the_slot_while_no_node_has_capacity() {
        Visitor early = visitor("a");
        assertThat(ask(early, SHOW)).isEqualTo(new Answer.Enter());
        admit(visitor("b"), SHOW);
        assertThat(position(visitor("c"), SHOW)).isEqualTo(1);
        assertThat(ask(early, SHOW)).isEqualTo(new Answer.Enter());
    }

    @Test
    void one_address_cannot_fill_the_queue() {
        admit(visitor("a"), SHOW);
        admit(visitor("b"), SHOW);
        for (int i = 0; i < 100; i++) ask(visitor("c"), SHOW);
        assertThat(position(visitor("d"), SHOW)).isEqualTo(VisitorQueue.PER_ADDRESS_QUEUE_FACTOR * 3 + 1);
    }

    @Test
    void the_total_limit_spans_all_apps() {
        admit(visitor("a"), SHOW);
        admit(visitor("b"), SHOW);
        admit(visitor("c"), OTHER);
        admit(visitor("d"), OTHER);
        assertThat(position(visitor("e"), new AppId("empty"))).isEqualTo(1);
    }

    @Test
    void a_visitor_who_stops_polling_leaves_the_queue() {
        admit(visitor("a"), SHOW);
        admit(visitor("b"), SHOW);
        assertThat(position(visitor("c"), SHOW)).isEqualTo(1);
        now = now.plus(VisitorQueue.POLL_TIMEOUT).plusSeconds(1);
        assertThat(position(visitor("d"), SHOW)).isEqualTo(1);
    }

    @Test
    void the_wait_is_estimated_from_earlier_session_lengths() {
        admit(visitor("a"), SHOW);
        admit(visitor("b"), SHOW);
        admit(visitor("c"), OTHER);
        end(2, Duration.ofMinutes(6));
        assertThat(ask(visitor("d"), SHOW)).isEqualTo(new Answer.Wait(1, Optional.of(Duration.ofMinutes(3)), false));
        assertThat(ask(visitor("e"), SHOW)).isEqualTo(new Answer.Wait(2, Optional.of(Duration.ofMinutes(6)), false));
    }

    private static Optional<Duration> empty() {
        return Optional.empty();
    }

    private Visitor visitor(String network) {
        return new Visitor(network.repeat(8) + "." + SessionId.of(nextIdBytes()).value());
    }

    private byte[] nextIdBytes() {
        byte[] bytes = new byte[10];
        bytes[9] = (byte) ++idCounter;
        return bytes;
    }

    private Answer ask(Visitor visitor, AppId app) {
        return visitorQueue.requestAdmission(visitor, app, MAX_VISITORS, sessions, now);
    }

    private int position(Visitor visitor, AppId app) {
        return ((Answer.Wait) ask(visitor, app)).place();
    }

    private void admit(Visitor visitor, AppId app) {
        assertThat(ask(visitor, app)).isEqualTo(new Answer.Enter());
        sessions.add(new Session(
                SessionId.of(nextIdBytes()),
                new SessionKey(visitor, app, "default"),
                new KindId("web"),
                new Resources(50, 1 << 20),
                new NodeName("n1"),
                now,
                new SessionState.Reserved(now.plusSeconds(60), 0)));
    }

    private void end(int which, Duration stay) {
        now = now.plus(VisitorQueue.ADMISSION_TIMEOUT).plusSeconds(1);
        Session session = sessions.get(which);
        sessions.set(
                which,
                session.withState(new SessionState.Ended(
                        End.Idle.because(Message.plain("its visitor has left")),
                        session.since().plus(stay))));
    }
}
