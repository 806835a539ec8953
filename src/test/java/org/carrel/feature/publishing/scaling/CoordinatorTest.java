package org.carrel.feature.publishing.scaling;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.carrel.base.http.Feed;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.Launching;
import org.carrel.domain.app.Published;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.machine.Capacity;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.node.Metadata;
import org.carrel.domain.node.NodeLoad;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.ServiceKeys;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.session.Workload;
import org.carrel.domain.text.Message;
import org.carrel.feature.publishing.content.ApiLoads;
import org.carrel.session.StartResult;
import org.carrel.support.TestClock;
import org.carrel.support.TestMembers;
import org.junit.jupiter.api.Test;

/// Tests the coordinator together with two gateways. The processes are simulated, and are named A, B, C… as they start.
class CoordinatorTest implements ApiProcessControl, Views {
    private static final String GUID = "guid";
    private static final SessionId A = ScalingPlanTest.id('a');
    private static final SessionId B = ScalingPlanTest.id('b');
    private static final NodeName NODE = new NodeName("n2");
    private static final NodeName SECOND_NODE = new NodeName("n3");
    private static final Duration IDLE = Duration.ofMinutes(1);
    private static final App APP = app(1);
    private static final SessionState READY = new SessionState.Ready(
            new Workload(new Handle("fake", 1, Map.of()), new Endpoint.Unix("/s"), OptionalLong.empty()));

    private final TestClock clock = new TestClock();
    private final Map<SessionId, Session> sessions = new TreeMap<>();
    private final Set<SessionId> usedByPredecessor = new HashSet<>();
    private final List<ApiLoads> loads = List.of(new ApiLoads(), new ApiLoads());
    private final List<GatewayScaling> gateways = loads.stream()
            .map(it -> new GatewayScaling(it, usedByPredecessor::contains, clock))
            .toList();
    private final Coordinator coordinator = new Coordinator(this, this);
    private List<LiveApi> apis = api("one", 1);
    private Map<NodeName, OtherNode> others = Map.of();
    private SessionState stateAfterStart = READY;
    private Map<NodeName, Integer> nodeMebibytes = Map.of(NODE, 1, SECOND_NODE, 10);
    private int respondingGateways = 2;

    @Test
    void the_calls_of_all_gateways_count_until_the_api_is_quiet() {
        apis = api("one", 0);
        assertThat(runningAfter(3)).isEmpty();
        for (ApiLoads gateway : loads)
            for (int i = 0; i < 2; i++) gateway.of(GUID).startWaiting();
        assertThat(runningAfter(1)).containsExactly(A);
        assertThat(runningAfter(10)).containsExactly(A, B);

        for (ApiLoads gateway : loads)
            for (int i = 0; i < 2; i++) gateway.of(GUID).stopWaiting();
        assertThat(runningAfter(IDLE.toSeconds() - 1)).containsExactly(A, B);
        assertThat(runningAfter(6)).isEmpty();
        assertThat(coordinator.hasWork()).isFalse();
    }

    @Test
    void an_old_process_stops_only_after_its_last_call_even_with_a_new_coordinator() {
        deployDuringCall();
        assertThat(gateways).noneMatch(it -> it.takesCalls(session(A))).allMatch(it -> it.takesCalls(session(B)));
        coordinator.reset();
        assertThat(runningAfter(10)).contains(A);
        loads.getLast().of(GUID).release(A);
        assertThat(runningAfter(1)).containsExactly(B);
    }

    @Test
    void an_endless_call_does_not_keep_a_process_forever() {
        deployDuringCall();
        clock.advance(Coordinator.MAX_DRAIN);
        assertThat(runningAfter(1)).containsExactly(B);
    }

    @Test
    void a_gateway_that_does_not_report_delays_the_stop_for_a_limited_time() {
        deployDuringCall();
        respondingGateways = 1;
        assertThat(runningAfter(10)).containsExactly(A, B);
        clock.advance(Coordinator.MAX_DRAIN);
        assertThat(runningAfter(1)).containsExactly(B);
    }

    @Test
    void calls_from_before_a_hot_restart_keep_their_process() {
        deployDuringCall();
        usedByPredecessor.add(A);
        loads.getLast().of(GUID).release(A);
        assertThat(runningAfter(10)).containsExactly(A, B);
    }

    @Test
    void a_new_coordinator_keeps_the_running_processes() {
        runningAfter(2);
        apis = api("one", 0);
        coordinator.reset();
        assertThat(runningAfter(10)).containsExactly(A);
    }

    @Test
    void failed_starts_are_repeated_ever_more_slowly_until_the_next_deployment() {
        stateAfterStart = crash();
        runningAfter(3);
        assertThat(gateways.getLast().isFailing(GUID)).isFalse();
        runningAfter(60);
        assertThat(sessions).hasSize(6);
        assertThat(gateways.getLast().isFailing(GUID)).isTrue();

        stateAfterStart = READY;
        apis = api("two", 1);
        assertThat(runningAfter(2)).hasSize(1);
        assertThat(gateways.getLast().startProblem(GUID)).isEmpty();
    }

    @Test
    void the_old_process_serves_while_its_replacement_fails() {
        runningAfter(2);
        stateAfterStart = crash();
        apis = api("two", 1);
        assertThat(runningAfter(60)).containsExactly(A);
        assertThat(gateways.getLast().startProblem(GUID))
                .contains(new ScalingPeer.StartProblem("the process exited with status 1", false, End.Exited.how(1)));
    }

    @Test
    void a_full_cluster_still_gets_the_new_version() {
        nodeMebibytes = Map.of(NODE, 1);
        runningAfter(2);
        apis = api("two", 1);
        assertThat(runningAfter(7)).containsExactly(B);
    }

    @Test
    void a_larger_process_replaces_an_old_one_on_a_full_node() {
        nodeMebibytes = Map.of(NODE, 2);
        runningAfter(2);
        apis = apiWithMemory(2, 1);
        assertThat(runningAfter(7)).containsExactly(B);
    }

    @Test
    void several_old_processes_make_room_on_one_node_while_the_others_serve() {
        nodeMebibytes = Map.of(NODE, 2, SECOND_NODE, 1);
        apis = api("one", 3);
        SessionId onSmallNode = runningAfter(5).getLast();
        stateAfterStart = new SessionState.Reserved(Instant.MAX, 0);
        apis = apiWithMemory(2, 3);
        assertThat(runningAfter(30)).containsExactly(onSmallNode, ScalingPlanTest.id('d'));
    }

    @Test
    void room_is_made_on_the_node_where_the_fewest_processes_must_stop() {
        nodeMebibytes = Map.of(NODE, 2, SECOND_NODE, 2);
        apis = api("one", 3);
        runningAfter(5);
        stateAfterStart = new SessionState.Reserved(Instant.MAX, 0);
        apis = apiWithMemory(2, 3);
        assertThat(runningAfter(30)).containsExactly(A, B, ScalingPlanTest.id('d'));
    }

    @Test
    void the_old_process_keeps_serving_if_stopping_it_would_not_make_room() {
        nodeMebibytes = Map.of(NODE, 2);
        runningAfter(2);
        apis = apiWithMemory(3, 1);
        assertThat(runningAfter(30)).containsExactly(A);
        assertThat(gateways.getLast().startProblem(GUID))
                .contains(new ScalingPeer.StartProblem("no memory", false, null));
    }

    @Test
    void a_process_on_an_unreachable_node_is_replaced_until_the_node_returns() {
        runningAfter(2);
        others = Map.of(NODE, TestMembers.unreachable(2, clock.instant()));
        assertThat(runningAfter(5)).containsExactly(A, B);
        others = Map.of();
        assertThat(runningAfter(5)).containsExactly(A);
    }

    @Test
    void a_process_leaves_a_drained_node() {
        runningAfter(2);
        others = Map.of(NODE, TestMembers.node(2, OtherNode.State.DRAINING, 1, Metadata.NONE));
        assertThat(runningAfter(5)).containsExactly(B);
    }

    @Test
    void the_processes_stop_when_the_app_is_no_longer_an_api() {
        runningAfter(2);
        apis = List.of();
        assertThat(runningAfter(3)).isEmpty();
    }

    private void deployDuringCall() {
        runningAfter(2);
        loads.getLast().of(GUID).acquire(List.of(session(A)), false, 0);
        apis = api("two", 1);
        assertThat(runningAfter(10)).containsExactly(A, B);
    }

    private static List<LiveApi> api(String fingerprint, int min) {
        return List.of(new LiveApi(GUID, APP, fingerprint, new Demand.Rules(new ProcessRange(min, 3), 2, IDLE)));
    }

    private static List<LiveApi> apiWithMemory(long mebibytes, int min) {
        return List.of(
                new LiveApi(GUID, app(mebibytes), "larger", new Demand.Rules(new ProcessRange(min, 3), 2, IDLE)));
    }

    private static App app(long mebibytes) {
        return new App(
                        new AppId("tides"),
                        new KindId("command"),
                        "Tides",
                        "",
                        Optional.empty(),
                        List.of(),
                        Map.of(),
                        new Resources(50, mebibytes << 20),
                        Audience.EVERYBODY,
                        IdlePolicy.DEFAULT,
                        App.DEFAULT_START_TIMEOUT)
                .withLaunching(Launching.ORDINARY.withPublished(new Published(GUID, "release", Map.of())));
    }

    private SessionState crash() {
        return new SessionState.Ended(new End.Exited(1, List.of()), clock.instant());
    }

    private List<SessionId> runningAfter(long seconds) {
        for (long i = 0; i < seconds; i++) {
            clock.advance(Duration.ofSeconds(1));
            var reports = gateways.stream()
                    .limit(respondingGateways)
                    .map(it -> it.exchange(coordinator.instructions(), current()))
                    .toList();
            coordinator.round(apis, reports, reports.size() == gateways.size(), clock.instant());
        }
        return running();
    }

    private List<SessionId> running() {
        return sessions.values().stream()
                .filter(it -> it.state().isLive())
                .map(Session::id)
                .toList();
    }

    private Session session(SessionId id) {
        return Objects.requireNonNull(sessions.get(id));
    }

    @Override
    public Future<StartResult> start(LiveApi api, List<Session> existing) {
        Optional<NodeName> node = eligibleNodes(api).entrySet().stream()
                .filter(it -> it.getValue().fits(api.app().demand()))
                .map(Map.Entry::getKey)
                .min(Comparator.comparing(NodeName::value));
        if (node.isEmpty())
            return CompletableFuture.completedFuture(new StartResult.Full(Message.plain("no memory"), Duration.ZERO));
        Session session = new Session(
                        ScalingPlanTest.id('a' + sessions.size()),
                        ServiceKeys.ofApiProcess(APP.id(), api.fingerprint(), sessions.size()),
                        APP.kind(),
                        api.app().demand(),
                        node.get(),
                        clock.instant(),
                        stateAfterStart)
                .withPublishedApp(APP);
        sessions.put(session.id(), session);
        return CompletableFuture.completedFuture(new StartResult.Granted(session));
    }

    @Override
    public void stop(SessionId process) {
        sessions.put(
                process, session(process).withState(new SessionState.Ended(new End.Stopped("test"), clock.instant())));
    }

    @Override
    public Map<NodeName, NodeLoad> eligibleNodes(LiveApi api) {
        Map<NodeName, NodeLoad> nodes = new HashMap<>();
        nodeMebibytes.forEach((node, size) -> nodes.put(
                node,
                new NodeLoad(new Capacity(new Resources(1000, (long) size << 20), 10, 1), Resources.NONE, 0, 0, 0)));
        for (SessionId id : running())
            nodes.computeIfPresent(
                    session(id).node(), (_, load) -> load.plus(session(id).demand()));
        return nodes;
    }

    @Override
    public View current() {
        return new View(0, sessions, Map.of(), List.of(), others);
    }

    @Override
    public Feed<View> follow() {
        throw new UnsupportedOperationException();
    }
}
