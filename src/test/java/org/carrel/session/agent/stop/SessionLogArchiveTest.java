package org.carrel.session.agent.stop;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.ViewPublisher;
import org.carrel.domain.app.AppId;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.user.UserId;
import org.carrel.support.Await;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SessionLogArchiveTest {
    private static final Instant ENDED = Instant.parse("2026-12-23T02:00:00Z");
    private static final SessionId ID = new SessionId("aaaaaaaaaaaaaaaa");

    @TempDir
    Path directory;

    private final ViewPublisher views = new ViewPublisher();
    private Instant now = ENDED;

    private SessionLogArchive logs(String... ship) throws IOException {
        return new SessionLogArchive(
                views,
                (session, maxLines) -> List.of("one", "two"),
                _ -> {},
                new SessionLogArchive.Options(directory.resolve("logs"), Duration.ofDays(7), List.of(ship)),
                () -> now);
    }

    private void end() {
        Session session = new Session(
                ID,
                new SessionKey(new UserId("ada"), new AppId("desk"), "one"),
                new KindId("web"),
                new Resources(100, 1L << 20),
                new NodeName("n1"),
                ENDED,
                new SessionState.Ended(new End.Stopped("ada"), ENDED));
        views.publish(new View(1, Map.of(ID, session), Map.of(), List.of()));
    }

    private List<String> names() throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve("logs"))) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(".log"))
                    .toList();
        }
    }

    @Test
    void session_output_is_stored_and_shipped_once() throws Exception {
        Path shipped = directory.resolve("shipped");
        for (int starts = 0; starts < 2; starts++)
            try (SessionLogArchive logs = logs("sh", "-c", "cat >> " + shipped)) {
                end();
                Await.until(
                        "it is shipped",
                        () -> Files.exists(shipped)
                                && Files.readAllLines(shipped).size() == 2);
                assertThat(logs.lastLines(ID, 1)).containsExactly("two");
                logs.sweep();
            }
        assertThat(names()).containsExactly("20261223T020000Z-desk-ada-aaaaaaaaaaaaaaaa.log");
        assertThat(directory.resolve("logs").resolve(names().getFirst())).hasContent("one\ntwo\n");
        assertThat(shipped).hasContent("""
                session=aaaaaaaaaaaaaaaa app=desk owner=ada one
                session=aaaaaaaaaaaaaaaa app=desk owner=ada two
                """);
    }

    @Test
    void deletes_logs_after_the_retention_period() throws Exception {
        try (SessionLogArchive logs = logs()) {
            end();
            Await.until("it is kept", () -> names().size() == 1);
            now = ENDED.plus(Duration.ofDays(7));
            logs.sweep();
            assertThat(names()).hasSize(1);
            now = now.plusSeconds(1);
            logs.sweep();
            assertThat(names()).isEmpty();
        }
    }
}
