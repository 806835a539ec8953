package org.carrel.feature.homes.web;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.cluster.Node;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.feature.homes.service.HomeService;
import org.carrel.feature.homes.service.HomeService.Move;
import org.carrel.feature.homes.service.MoveHistory.Completed;
import org.carrel.feature.homes.web.HomeMoveList.HomeMoveInfo;
import org.carrel.feature.homes.web.HomeMoveList.NodeHomeCount;
import org.carrel.support.FakeAgent;
import org.carrel.support.FakeNode;
import org.junit.jupiter.api.Test;

/// Tests the data about homes and moves that the Cluster page shows.
class HomeMoveReportTest {
    private static final NodeName OTHER = new NodeName("n7");
    private static final Instant NOW = FakeAgent.NOW;

    private final Map<Owner, HomeLocations.Entry> homes = new HashMap<>();
    private final Map<String, Completed> history = new HashMap<>();
    private final List<Move> unfinished = new ArrayList<>();
    private boolean responds = true;

    private HomeMoveReport report() {
        return new HomeMoveReport(
                () -> new HomeLocations(homes),
                () -> history,
                () -> Optional.of(Message.plain("the setting is off")),
                FakeAgent.withApps(),
                _ -> node());
    }

    private Node node() throws IOException {
        if (!responds) throw new IOException("no such call");
        HomeService service = (HomeService) Proxy.newProxyInstance(
                HomeService.class.getClassLoader(),
                new Class<?>[] {HomeService.class},
                (_, _, _) -> new HomeService.Overview(unfinished, Optional.of(3)));
        return new FakeNode() {
            @Override
            public HomeService homes() {
                return service;
            }
        };
    }

    @Test
    void a_user_does_not_see_the_move_of_a_former_user_with_the_same_name() {
        complete("ada", NOW);
        homes.put(new UserId("ada"), new HomeLocations.Entry(OTHER, 3));
        assertThat(report().forUser(new UserId("ada")).moves()).isEmpty();
    }

    private void complete(String user, Instant at) {
        homes.put(new UserId(user), new HomeLocations.Entry(OTHER, 2));
        history.put(user, new Completed("n1", "n7", "full", 2, 17, at, null));
    }

    private void start(String user, Move.State state, Instant since) {
        unfinished.add(new Move(new UserId(user), Optional.of(OTHER), FakeAgent.NODE, state, 5, 40, "", since));
    }

    @Test
    void many_homes_are_counted_and_only_the_running_and_the_latest_moves_are_listed() throws Exception {
        for (int i = 0; i < 2000; i++) complete("user" + i, NOW.plusSeconds(i));
        start("ada", Move.State.COPYING, NOW);
        HomeMoveList list = report().forAdministrators();
        assertThat(list.nodes()).containsExactly(new NodeHomeCount("n1", 0, 3), new NodeHomeCount("n7", 2000, null));
        assertThat(list.moves())
                .extracting(HomeMoveInfo::user)
                .hasSize(HomeMoveReport.MAX_MOVES)
                .startsWith("ada", "user1999");
        assertThat(list.automaticMovesOff()).isEqualTo("the setting is off");
    }

    @Test
    void a_failure_is_listed_until_the_home_has_moved() throws Exception {
        start("ada", Move.State.FAILED, NOW);
        assertThat(report().forAdministrators().moves())
                .extracting(HomeMoveInfo::state)
                .containsExactly("failed");
        complete("ada", NOW.plusSeconds(1));
        assertThat(report().forAdministrators().moves())
                .extracting(HomeMoveInfo::state)
                .containsExactly("done");
    }

    @Test
    void a_node_that_does_not_respond_leaves_the_recorded_moves() throws Exception {
        complete("ada", NOW);
        responds = false;
        assertThat(report().forAdministrators().moves()).hasSize(1);
    }

    @Test
    void users_see_only_their_own_move() {
        complete("ada", NOW);
        complete("ben", NOW);
        start("cy", Move.State.COPYING, NOW);
        assertThat(report().forUser(new UserId("ada")).moves())
                .extracting(HomeMoveInfo::user)
                .containsExactly("ada");
    }
}
