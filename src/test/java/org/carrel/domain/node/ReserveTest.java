package org.carrel.domain.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.node.NodeAnswer.Report;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.text.Message;
import org.junit.jupiter.api.Test;

/// Tests how a node responds to the placement calls of other nodes.
class ReserveTest {
    private static final NodeName LOCK_SERVER = new NodeName("n9");
    private final NodeStateFixture node = new NodeStateFixture(4, 10, 2);
    private int ids = 1000;

    @Test
    void a_query_reports_the_load_and_any_session_with_the_key() {
        SessionId id = node.ready("ada", "desk");
        Report report = query("ada", 1);
        assertThat(report.existingSession()).contains(node.session(id));
        assertThat(report.load().live()).isEqualTo(1);
        assertThat(report.load().committed()).isEqualTo(new Resources(1000, NodeStateFixture.GIB));
        assertThat(report.epoch()).isEqualTo(NodeStateFixture.EPOCH);
        assertThat(query("ben", 1).existingSession()).isEmpty();
    }

    @Test
    void a_reservation_after_a_query_is_granted_and_is_idempotent() {
        query("ada", 1);
        Session first = granted(reserve("ada", "click", 1));
        assertThat(reserve("ada", "click", 1)).isEqualTo(new NodeAnswer.Granted(first));
        assertThat(node.state.live()).isEqualTo(1);
    }

    @Test
    void another_request_for_the_key_gets_the_existing_session_regardless_of_its_token() {
        query("ada", 5);
        Session first = granted(reserve("ada", "click", 5));
        assertThat(reserve("ada", "second", 1)).isEqualTo(new NodeAnswer.Existing(first));
    }

    @Test
    void rejects_a_reservation_with_an_outdated_fencing_token() {
        query("ada", 1);
        query("ada", 2);
        assertThat(reserve("ada", "click", 1)).isEqualTo(new NodeAnswer.Superseded(token(2)));
        assertThat(reserve("ada", "other", 2)).isInstanceOf(NodeAnswer.Granted.class);
    }

    @Test
    void a_key_is_contested_if_another_caller_used_a_different_lock_server() {
        assertThat(queryBy("a", new FencingToken(1, LOCK_SERVER, 1)).contested())
                .isFalse();
        // There is no contention between callers that share a lock server, or between requests of the same caller.
        assertThat(queryBy("b", new FencingToken(2, LOCK_SERVER, 1)).contested())
                .isFalse();
        assertThat(queryBy("b", new FencingToken(3, LOCK_SERVER, 2)).contested())
                .isTrue();
        assertThat(queryBy("b", new FencingToken(4, LOCK_SERVER, 2)).contested())
                .isTrue();
        node.now = node.now.plus(FencingTokens.RETENTION);
        assertThat(queryBy("b", new FencingToken(5, LOCK_SERVER, 3)).contested())
                .isFalse();
        assertThat(queryBy("b", new FencingToken(6, new NodeName("other"), 3)).contested())
                .isFalse();
        assertThat(queryBy("c", new FencingToken(7, LOCK_SERVER, 3)).contested())
                .isTrue();
    }

    @Test
    void limits_the_number_of_remembered_callers_per_key() {
        for (int i = 0; i < 3 * FencingTokens.MAX_REQUESTERS; i++)
            queryBy("a" + i, new FencingToken(1 + i, LOCK_SERVER, 1));
        assertThat(node.state.tokens.asked(key("ada"))).hasSize(FencingTokens.MAX_REQUESTERS);
    }

    @Test
    void a_query_with_an_old_token_reports_the_newer_token_and_does_not_replace_it() {
        query("ada", 2);
        assertThat(query("ada", 1).laterToken()).contains(token(2));
        assertThat(reserve("ada", "click", 1)).isInstanceOf(NodeAnswer.Superseded.class);
    }

    @Test
    void fencing_tokens_of_other_keys_are_irrelevant() {
        query("ben", 7);
        query("ada", 1);
        assertThat(reserve("ada", "click", 1)).isInstanceOf(NodeAnswer.Granted.class);
    }

    @Test
    void rejects_a_reservation_based_on_a_report_from_before_a_restart() {
        long before = query("ada", 1).epoch();
        node.state = NodeState.adopting(
                        NodeStateFixture.rules(4, 10, 2), NodeStateFixture.EPOCH + 1, List.of(), node.now)
                .next();
        NodeEvent.Reserve late = new NodeEvent.Reserve(startEvent("ada", "click"), token(1), before, Duration.ZERO);
        assertThat(node.on(late)).isEqualTo(new NodeAnswer.Restarted(NodeStateFixture.EPOCH + 1));
    }

    @Test
    void a_draining_node_says_so_and_reserves_nothing() {
        node.on(new NodeEvent.Drain(true));
        assertThat(query("ada", 1).draining()).isTrue();
        assertThat(reserve("ada", "click", 1)).isEqualTo(new NodeAnswer.Draining());
    }

    @Test
    void a_withdrawn_request_cannot_start_a_session_and_its_session_is_stopped() {
        query("ada", 1);
        Session session = granted(reserve("ada", "click", 1));
        withdraw("ada", "click", NodeEvent.Extent.ALL);
        node.launched(session.id());
        assertThat(node.stateName(session.id())).isEqualTo("draining");
        withdraw("ben", "late", NodeEvent.Extent.UNREADY);
        assertThat(reserve("ben", "late", 1)).isEqualTo(new NodeAnswer.Withdrawn());
        Report report = (Report) node.on(ask("ben", "late", 1, Optional.empty()));
        assertThat(report.canceled()).isTrue();
    }

    @Test
    void a_ready_session_is_stopped_by_its_users_withdrawal_only() {
        query("ada", 1);
        SessionId id = granted(reserve("ada", "click", 1)).id();
        node.launched(id);
        node.on(new NodeEvent.ProbeSucceeded(id));
        withdraw("ada", "click", NodeEvent.Extent.UNREADY);
        assertThat(node.stateName(id)).isEqualTo("ready");
        withdraw("ada", "click", NodeEvent.Extent.ALL);
        assertThat(node.stateName(id)).isEqualTo("draining");
    }

    @Test
    void a_withdrawal_leaves_the_session_of_another_request_alone() {
        SessionId id = node.ready("ada", "desk");
        withdraw("ada", "second-click", NodeEvent.Extent.ALL);
        assertThat(node.stateName(id)).isEqualTo("ready");
    }

    @Test
    void free_capacity_goes_to_the_longest_waiting_user() {
        List<SessionId> full = fill();
        queryAsWaiter("ada", Duration.ofSeconds(9));
        queryAsWaiter("ben", Duration.ofSeconds(5));
        assertThat(queryAsWaiter("cy", Duration.ofSeconds(7)).waitersAhead()).isEqualTo(1);
        node.on(new NodeEvent.Gone(full.getFirst(), End.Lost.because(Message.plain("test"))));
        assertThat(query("dee", 1).hasRoom()).as("who just came").isFalse();
        assertThat(reserve("dee", "click", 1)).isInstanceOf(NodeAnswer.Full.class);
        assertThat(queryAsWaiter("cy", Duration.ofSeconds(7)).hasRoom()).isFalse();
        assertThat(queryAsWaiter("ada", Duration.ofSeconds(9)).hasRoom()).isTrue();
        assertThat(reserve("ada", "wait", 1, Duration.ofSeconds(9))).isInstanceOf(NodeAnswer.Granted.class);
    }

    @Test
    void several_waiters_can_take_free_capacity_in_any_order() {
        List<SessionId> full = fill();
        queryAsWaiter("ada", Duration.ofSeconds(9));
        queryAsWaiter("ben", Duration.ofSeconds(5));
        full.subList(0, 2).forEach(id -> node.on(new NodeEvent.Gone(id, End.Lost.because(Message.plain("test")))));
        assertThat(queryAsWaiter("ben", Duration.ofSeconds(5)).hasRoom()).isTrue();
        assertThat(reserve("ben", "wait", 1, Duration.ofSeconds(5))).isInstanceOf(NodeAnswer.Granted.class);
        assertThat(query("dee", 1).hasRoom()).as("the rest is ada's").isFalse();
    }

    @Test
    void a_waiter_that_stops_polling_blocks_no_one_but_keeps_its_position() {
        List<SessionId> full = fill();
        queryAsWaiter("ada", Duration.ofSeconds(9));
        node.on(new NodeEvent.Gone(full.getFirst(), End.Lost.because(Message.plain("test"))));
        node.now = node.now.plus(Duration.ofMillis(999));
        assertThat(query("dee", 1).hasRoom()).isFalse();
        node.now = node.now.plus(Duration.ofMillis(1));
        assertThat(query("dee", 1).hasRoom()).isTrue();
        // Ada returns through a gateway that does not know how long she has already waited.
        queryAsWaiter("ben", Duration.ofSeconds(5));
        queryAsWaiter("ada", Duration.ZERO);
        assertThat(queryAsWaiter("ben", Duration.ofSeconds(5)).waitersAhead()).isEqualTo(1);
    }

    @Test
    void later_requests_may_use_capacity_that_is_too_small_for_earlier_ones() {
        List<SessionId> full = fill();
        node.demand = new Resources(1000, 3 * NodeStateFixture.GIB);
        queryAsWaiter("ada", Duration.ofSeconds(9));
        node.demand = new Resources(1000, NodeStateFixture.GIB);
        node.on(new NodeEvent.Gone(full.getFirst(), End.Lost.because(Message.plain("test"))));
        assertThat(query("ben", 1).hasRoom()).isTrue();
    }

    @Test
    void granted_and_withdrawn_requests_leave_the_queue() {
        List<SessionId> full = fill();
        queryAsWaiter("ada", Duration.ofSeconds(9));
        queryAsWaiter("ben", Duration.ofSeconds(8));
        withdraw("ada", "wait", NodeEvent.Extent.LINE);
        assertThat(query("cy", 1).waitersAhead()).isEqualTo(1);
        node.on(new NodeEvent.Gone(full.getFirst(), End.Lost.because(Message.plain("test"))));
        reserve("ben", "wait", 1, Duration.ofSeconds(8));
        assertThat(query("cy", 1).waitersAhead()).isZero();
    }

    @Test
    void two_requests_of_a_user_share_one_queue_position_until_the_session_exists() {
        List<SessionId> full = fill();
        queryAsWaiter("ada", Duration.ofSeconds(9));
        node.on(new NodeEvent.Query(
                key("ada"),
                node.demand,
                "again",
                "by again",
                token(1),
                Optional.of(Duration.ofSeconds(8)),
                Duration.ofMillis(400)));
        assertThat(queryAsWaiter("ben", Duration.ofSeconds(5)).waitersAhead()).isEqualTo(1);
        full.subList(0, 2).forEach(id -> node.on(new NodeEvent.Gone(id, End.Lost.because(Message.plain("test")))));
        assertThat(queryAsWaiter("ben", Duration.ofSeconds(5)).hasRoom()).isTrue();
        reserve("ada", "wait", 1, Duration.ofSeconds(9));
        assertThat(queryAsWaiter("ben", Duration.ofSeconds(5)).waitersAhead()).isZero();
    }

    @Test
    void a_user_served_elsewhere_leaves_the_queue_and_may_return() {
        List<SessionId> full = fill();
        queryAsWaiter("ada", Duration.ofSeconds(9));
        queryAsWaiter("ben", Duration.ofSeconds(8));
        withdraw("ada", "another-click", NodeEvent.Extent.SERVED);
        assertThat(query("cy", 1).waitersAhead()).isEqualTo(1);
        node.on(new NodeEvent.Gone(full.getFirst(), End.Lost.because(Message.plain("test"))));
        assertThat(reserve("ada", "another-click", 1, Duration.ofSeconds(9))).isInstanceOf(NodeAnswer.Granted.class);
    }

    @Test
    void a_request_that_only_leaves_the_queue_may_return() {
        SessionId id = granted(reserve("ada", "click", 1)).id();
        withdraw("ada", "click", NodeEvent.Extent.LINE);
        assertThat(node.stateName(id)).isEqualTo("starting");
        withdraw("ben", "click", NodeEvent.Extent.LINE);
        assertThat(reserve("ben", "click", 1)).isInstanceOf(NodeAnswer.Granted.class);
    }

    @Test
    void remembered_tokens_waiters_and_withdrawals_are_bounded() {
        for (int i = 0; i < FencingTokens.MAX_KEYS + 100; i++) {
            query("u" + i, 1);
            queryAsWaiter("u" + i, Duration.ofSeconds(1));
            withdraw("u" + i, "gone", NodeEvent.Extent.ALL);
        }
        assertThat(node.state.tokens.seen()).hasSize(FencingTokens.MAX_KEYS);
        assertThat(node.state.queue.waiters()).hasSize(node.state.queue.maxSize());
        assertThat(node.state.withdrawn).hasSize(NodeState.MAX_REQUEST_IDS);
    }

    private List<SessionId> fill() {
        return List.of("e1", "e2", "e3", "e4").stream()
                .map(user -> node.ready(user, "desk"))
                .toList();
    }

    private Report queryAsWaiter(String user, Duration waited) {
        return (Report) node.on(ask(user, "wait", 1, Optional.of(waited)));
    }

    private Report query(String user, long token) {
        return (Report) node.on(ask(user, "click", token, Optional.empty()));
    }

    private Report queryBy(String caller, FencingToken token) {
        return (Report) node.on(new NodeEvent.Query(
                key("ada"), node.demand, "click", caller, token, Optional.empty(), Duration.ofMillis(400)));
    }

    private NodeEvent.Query ask(String user, String requestId, long token, Optional<Duration> waited) {
        return new NodeEvent.Query(
                key(user), node.demand, requestId, "by " + requestId, token(token), waited, Duration.ofMillis(400));
    }

    private NodeAnswer reserve(String user, String requestId, long token) {
        return reserve(user, requestId, token, Duration.ZERO);
    }

    private NodeAnswer reserve(String user, String requestId, long token, Duration waited) {
        return node.on(
                new NodeEvent.Reserve(startEvent(user, requestId), token(token), NodeStateFixture.EPOCH, waited));
    }

    private NodeEvent.Start startEvent(String user, String requestId) {
        return new NodeEvent.Start(
                key(user), NodeStateFixture.app("desk", node.demand), NodeStateFixture.id(ids++), requestId);
    }

    private void withdraw(String user, String requestId, NodeEvent.Extent extent) {
        assertThat(node.on(new NodeEvent.Withdraw(key(user), requestId, extent, new End.Stopped(user))))
                .isEqualTo(new NodeAnswer.Withdrawn());
    }

    private static Session granted(NodeAnswer answer) {
        return ((NodeAnswer.Granted) answer).session();
    }

    private static SessionKey key(String user) {
        return NodeStateFixture.key(user, "desk");
    }

    private static FencingToken token(long number) {
        return new FencingToken(number, LOCK_SERVER, 1);
    }
}
