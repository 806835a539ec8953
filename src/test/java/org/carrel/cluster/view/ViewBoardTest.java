package org.carrel.cluster.view;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.support.ManySessions.ended;
import static org.carrel.support.ManySessions.live;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.carrel.domain.session.Session;
import org.carrel.base.http.Feed;
import org.carrel.support.Await;
import org.carrel.support.FakeAgent;
import org.carrel.support.Members;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Whom a view wakes, of those who follow one owner's sessions.
class ViewBoardTest {
    private final Session adas = live(1, "ada", "n2");
    private final Session bens = live(2, "ben", "n2");
    private final ViewBoard board = new ViewBoard();
    private Feed<View> adasPage;

    @BeforeEach
    void open() throws InterruptedException {
        show(adas);
        show(bens);
        adasPage = board.follow(adas.owner());
        assertThat(adasPage.next(Duration.ZERO)).contains(board.current());
    }

    @AfterEach
    void close() {
        board.close();
    }

    @Test
    void a_page_sleeps_through_the_sessions_of_others_and_is_woken_by_its_own() throws Exception {
        show(ended(bens));
        FutureTask<Optional<View>> next = waiting();
        show(ended(adas));
        assertThat(next.get(20, TimeUnit.SECONDS)).contains(board.current());
    }

    @Test
    void a_machine_that_falls_silent_wakes_it() throws Exception {
        FutureTask<Optional<View>> next = waiting();
        OtherNode silent = Members.silent(2, FakeAgent.NOW);
        board.publish(new View(9, board.current().sessions(), Map.of(), List.of(), Map.of(silent.name(), silent)));
        assertThat(next.get(20, TimeUnit.SECONDS)).contains(board.current());
    }

    @Test
    void it_gets_what_did_not_wake_it_when_its_patience_is_over_and_only_once() throws Exception {
        show(ended(bens));
        assertThat(adasPage.next(Duration.ZERO)).contains(board.current());
        assertThat(adasPage.next(Duration.ZERO)).isEmpty();
    }

    @Test
    void pages_count_among_the_readers_until_they_are_closed() {
        for (int i = 1; i < ViewBoard.FOLLOWERS_MOST; i++) board.follow();
        assertThat(board.follow(bens.owner()).ended()).isTrue();
        adasPage.close();
        adasPage.close(); // counts once
        assertThat(board.follow(bens.owner()).ended()).isFalse();
        assertThat(board.follow().ended()).isTrue();
    }

    private FutureTask<Optional<View>> waiting() throws Exception {
        FutureTask<Optional<View>> next = new FutureTask<>(() -> adasPage.next(Duration.ofHours(1)));
        Thread reader = Thread.ofVirtual().start(next);
        Await.until("it waits or was woken", () -> reader.getState() == Thread.State.TIMED_WAITING || next.isDone());
        return next;
    }

    private void show(Session session) {
        View before = board.current();
        board.publish(new View(before.version() + 1, before.table().with(session), Map.of(), List.of()));
    }
}
