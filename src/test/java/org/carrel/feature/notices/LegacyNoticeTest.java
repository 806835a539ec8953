package org.carrel.feature.notices;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.domain.machine.NodeId;
import org.carrel.peer.legacy.LegacyCall;
import org.carrel.support.Await;
import org.carrel.support.Stores;
import org.carrel.support.TestClock;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LegacyNoticeTest {
    private static final NodeId NODE = new NodeId("0000000000000001");
    private static final LegacyCall.Caller CALLER = new LegacyCall.Caller(NODE, true, NODE);

    private final TestClock clock = new TestClock();
    private NoticeBoard board;
    private LegacyNotice legacy;

    @TempDir
    Path state;

    @BeforeEach
    void open() throws IOException {
        ReplicatedStore store = Stores.inMemory(clock);
        board = new NoticeBoard(store.map(Announcement.TYPE), List::of, clock);
        legacy = new LegacyNotice(store, board.records());
    }

    private void importFile(String json) throws IOException {
        Files.writeString(Files.createDirectories(state.resolve("portal")).resolve("notice"), json);
        legacy.importFiles(state);
    }

    private static NoticeInfo info(String text) {
        return new NoticeInfo(text, null, "info", null, null);
    }

    @Test
    void a_stored_notice_is_shown_and_stays_withdrawn_when_it_is_imported_again() throws Exception {
        importFile("{\"at\":7,\"notice\":{\"text\":\"Closed\"}}");
        assertThat(board.shown()).extracting(Notice::text).containsExactly("Closed");
        board.announce(Optional.empty());
        legacy.importFiles(state);
        assertThat(board.shown()).isEmpty();
    }

    @Test
    void a_damaged_file_is_ignored() throws IOException {
        importFile("{\"at\":7,\"notice\":{\"text\":\"\"}}");
        importFile("{");
        assertThat(board.shown()).isEmpty();
    }

    @Test
    void a_polling_old_node_receives_a_new_notice_immediately() throws Exception {
        legacy.receive(7, Optional.of(info("old")));
        FutureTask<LegacyNotice.Response> waiting =
                new FutureTask<>(() -> legacy.handle(CALLER, new LegacyNotice.Request(7, 60_000)));
        Thread thread = Thread.ofPlatform().start(waiting);
        Await.until("it waits", () -> thread.getState() == Thread.State.TIMED_WAITING);
        board.announce(Optional.of(info("new").notice()));
        long stamp = Announcement.NONE.notice().rankAt(clock.instant()) + 1;
        assertThat(waiting.get(20, TimeUnit.SECONDS))
                .isEqualTo(new LegacyNotice.Response(NODE.value(), stamp, info("new")));
    }

    @Test
    void a_tie_is_resolved_and_an_echo_changes_nothing() throws Exception {
        legacy.receive(7, Optional.of(info("one")));
        legacy.receive(7, Optional.of(info("other")));
        legacy.receive(8, Optional.of(info("one")));
        assertThat(legacy.handle(CALLER, new LegacyNotice.Request(7, 0)))
                .isEqualTo(new LegacyNotice.Response(NODE.value(), 8, info("one")));
    }
}
