package org.carrel.session.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.ViewPublisher;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Selection;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.session.End;
import org.carrel.domain.session.HistoryQuery;
import org.carrel.domain.session.Purpose;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionSpec;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.sharing.Sharing;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.Owner.Role;
import org.carrel.domain.user.UserId;
import org.carrel.support.Await;
import org.carrel.support.FakeUsers;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SessionHistoryTest {
    private final FakeUsers users = new FakeUsers();
    private static final Instant STARTED = Instant.parse("2026-12-01T08:00:00Z");
    private static final HistoryQuery ALL = query(Optional.empty());

    @TempDir
    Path directory;

    private final ViewPublisher views = new ViewPublisher();
    private final Map<SessionId, Session> present = new HashMap<>();
    private Instant now = STARTED;
    private long version;

    private SessionHistory history() {
        return new SessionHistory(views, directory.resolve("history.jsonl"), users.statuses, () -> now);
    }

    private static HistoryQuery query(Optional<Owner> owner) {
        return new HistoryQuery(owner, Optional.empty(), Optional.empty(), Instant.EPOCH, HistoryQuery.LATEST, 10);
    }

    private SessionId end(String id, Owner owner, End how) {
        SessionId session = new SessionId(id.repeat(16));
        present.put(
                session,
                new Session(
                        session,
                        new SessionKey(owner, new AppId("faithful"), "default"),
                        new SessionSpec(
                                Purpose.of(new SessionKey(owner, new AppId("faithful"), "default")),
                                new KindId("shiny"),
                                new Resources(100, 1L << 20),
                                Selection.parse("size=large"),
                                List.of(),
                                Optional.of("guid"),
                                Optional.of("release-1")),
                        new NodeName("n1"),
                        STARTED,
                        new SessionState.Ended(how, now),
                        Sharing.NONE,
                        Optional.empty()));
        views.publish(new View(++version, Map.copyOf(present), Map.of(), List.of()));
        return session;
    }

    @Test
    void the_history_survives_a_restart_and_lists_the_newest_session_first() throws Exception {
        SessionId first;
        SessionId second;
        try (SessionHistory history = history()) {
            first = end("a", new UserId("ada"), End.Idle.because(Message.plain("nobody has used it for 2 h")));
            Await.until("it is noted", () -> history.find(ALL).size() == 1);
            now = now.plusSeconds(60);
            second = end("b", new UserId("ben"), new End.Exited(1, List.of("Error: boom")));
            Await.until("so is the other", () -> history.find(ALL).size() == 2);
        }
        present.clear();
        byte[] cutOff = {'{', '"', (byte) 0xc3}; // The line ends in the middle of a UTF-8 character.
        Files.write(directory.resolve("history.jsonl"), cutOff, StandardOpenOption.APPEND);
        try (SessionHistory history = history()) {
            assertThat(history.find(ALL)).extracting(Session::id).containsExactly(second, first);
            Session past = history.find(query(Optional.of(new UserId("ben")))).getFirst();
            assertThat(past.state()).isEqualTo(new SessionState.Ended(new End.Exited(1, List.of("Error: boom")), now));
            assertThat(past.spec().chosen()).hasToString("size=large");
            assertThat(((SessionState.Ended) history.find(ALL).getLast().state())
                            .end()
                            .message()
                            .key())
                    .isEqualTo("end.because");
        }
    }

    @Test
    void omits_warm_sessions_and_expires_old_entries() throws Exception {
        try (SessionHistory history = history()) {
            end("c", Role.WARM.of("faithful"), new End.Stopped("this node"));
            end("a", new UserId("ada"), new End.Stopped("ada"));
            Await.until("it is noted", () -> !history.find(ALL).isEmpty());
            assertThat(history.find(ALL)).hasSize(1);
            now = now.plus(SessionHistory.RETENTION).plusSeconds(1);
            assertThat(history.find(ALL)).isEmpty();
        }
    }

    @Test
    void an_entry_remembers_its_published_app() throws Exception {
        try (SessionHistory history = history()) {
            end("a", new UserId("ada"), new End.Stopped("ada"));
            Await.until("it is recorded", () -> !history.find(ALL).isEmpty());
        }
        present.clear();
        views.publish(new View(++version, Map.of(), Map.of(), List.of()));
        try (SessionHistory history = history()) {
            assertThat(history.find(ALL).getFirst().publishedApp()).contains("guid");
        }
    }

    @Test
    void an_entry_without_an_account_is_bound_once_and_keeps_that_account() throws Exception {
        try (SessionHistory history = history()) {
            end("a", new UserId("ada"), new End.Stopped("ada"));
            Await.until("it is recorded", () -> !history.find(ALL).isEmpty());
        }
        views.publish(new View(++version, Map.of(), Map.of(), List.of()));
        for (int start = 0; start < 2; start++) {
            try (SessionHistory history = history()) {
                assertThat(history.find(ALL).getFirst().account()).contains(new AccountId("ada~0"));
            }
            users.replace("ada");
        }
    }
}
