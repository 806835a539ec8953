package org.carrel.peer.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.ViewPublisher;
import org.carrel.domain.app.AppId;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionState.Reserved;
import org.carrel.domain.user.UserId;
import org.junit.jupiter.api.Test;

class SessionUpdatesTest {
    private static final Duration NO_WAIT = Duration.ZERO;
    private static final Duration LONG = Duration.ofSeconds(30);

    private final ViewPublisher board = new ViewPublisher();
    private final SessionUpdates updates = new SessionUpdates(board);
    private final Map<SessionId, Session> sessions = new HashMap<>();
    private long version;

    private static SessionId id(int number) {
        String digits = String.format("%016d", number);
        return new SessionId(digits.chars()
                .mapToObj(digit -> String.valueOf((char) (digit - '0' + 'a')))
                .collect(Collectors.joining()));
    }

    private void put(int number, int ahead) {
        SessionKey key = new SessionKey(new UserId("ada"), new AppId("iris"), "n" + number);
        Instant then = Instant.ofEpochSecond(1_000_000);
        sessions.put(
                id(number),
                new Session(
                        id(number),
                        key,
                        new KindId("shiny"),
                        new Resources(1000, 1 << 20),
                        new NodeName("one"),
                        then,
                        new Reserved(then, ahead)));
    }

    private void publish() {
        board.publish(new View(++version, Map.copyOf(sessions), Map.of(), List.of()));
    }

    private static List<SessionId> changed(SessionUpdates.Update since) {
        return since.changed().stream()
                .map(Session::id)
                .sorted((a, b) -> a.value().compareTo(b.value()))
                .toList();
    }

    @Test
    void returns_all_sessions_first_and_then_only_changes() throws Exception {
        put(1, 1);
        put(2, 1);
        put(3, 1);
        publish();
        SessionUpdates.Update first = updates.awaitChanges(null, NO_WAIT);
        assertThat(first.isFullList()).isTrue();
        assertThat(changed(first)).containsExactly(id(1), id(2), id(3));
        put(2, 0);
        put(4, 0);
        sessions.remove(id(3));
        publish();
        SessionUpdates.Update second = updates.awaitChanges(first.cursor(), NO_WAIT);
        assertThat(second.isFullList()).isFalse();
        assertThat(changed(second)).containsExactly(id(2), id(4));
        assertThat(second.removed()).containsExactly(id(3));
        SessionUpdates.Update third = updates.awaitChanges(second.cursor(), NO_WAIT);
        assertThat(third.hasChanges()).isFalse();
        assertThat(third.cursor()).isEqualTo(second.cursor());
    }

    @Test
    void a_session_that_reappears_is_reported_as_removed_and_then_as_changed() throws Exception {
        put(1, 1);
        publish();
        String mark = updates.awaitChanges(null, NO_WAIT).cursor();
        Session one = sessions.remove(id(1));
        publish();
        updates.awaitChanges(mark, NO_WAIT);
        sessions.put(id(1), one);
        publish();
        SessionUpdates.Update since = updates.awaitChanges(mark, NO_WAIT);
        assertThat(since.removed()).containsExactly(id(1));
        // A reader that applies removals before changes keeps the session.
        assertThat(changed(since)).containsExactly(id(1));
    }

    @Test
    void a_foreign_future_or_malformed_cursor_returns_the_full_list() throws Exception {
        put(1, 1);
        publish();
        String mine = updates.awaitChanges(null, NO_WAIT).cursor();
        String other = new SessionUpdates(board).awaitChanges(null, NO_WAIT).cursor();
        for (String mark : List.of(other, mine + "0", mine + "x", mine.replaceAll("-.*", "-"), "", "-", "1", "-1-1"))
            assertThat(updates.awaitChanges(mark, NO_WAIT))
                    .as(mark)
                    .satisfies(since -> assertThat(since.isFullList()).isTrue())
                    .satisfies(since -> assertThat(changed(since)).containsExactly(id(1)));
    }

    @Test
    void a_cursor_older_than_the_retained_removals_returns_the_full_list() throws Exception {
        for (int number = 0; number <= SessionUpdates.MAX_REMOVED_SESSIONS; number++) put(number, 1);
        publish();
        String before = updates.awaitChanges(null, NO_WAIT).cursor();
        sessions.remove(id(0));
        publish();
        String between = updates.awaitChanges(before, NO_WAIT).cursor();
        for (int number = 1; number <= SessionUpdates.MAX_REMOVED_SESSIONS; number++) sessions.remove(id(number));
        publish();
        assertThat(updates.awaitChanges(before, NO_WAIT).isFullList()).isTrue();
        SessionUpdates.Update late = updates.awaitChanges(between, NO_WAIT);
        assertThat(late.isFullList()).isFalse();
        assertThat(late.removed()).hasSize(SessionUpdates.MAX_REMOVED_SESSIONS);
    }

    @Test
    void a_long_poll_returns_for_session_changes_but_not_for_other_changes() throws Exception {
        publish();
        String mark = updates.awaitChanges(null, NO_WAIT).cursor();
        FutureTask<SessionUpdates.Update> waiting = new FutureTask<>(() -> updates.awaitChanges(mark, LONG));
        Thread.ofVirtual().start(waiting);
        publish(); // This publishes a new version with the same sessions, as a drain would.
        put(1, 0);
        publish();
        assertThat(changed(waiting.get())).containsExactly(id(1));
        assertThat(updates.awaitChanges(updates.awaitChanges(null, NO_WAIT).cursor(), NO_WAIT)
                        .hasChanges())
                .isFalse();
    }
}
