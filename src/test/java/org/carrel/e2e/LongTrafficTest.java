package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.junit.jupiter.api.Test;

/// Tests that long transfers survive `carrel upgrade` intact, and that transfers which exceed the drain period are
/// closed.
@Needs(Thing.PERL)
class LongTrafficTest {
    /// The lines add up to 64 MB, which is more than all buffers along the path can hold.
    private static final int LINES = 4_000_000;

    @Test
    void a_download_an_upload_and_a_raw_connection_survive_an_upgrade() throws Exception {
        try (RunningCarrel carrel = RunningCarrel.up("")) {
            Session session = Session.start(carrel);
            try (LineTraffic download = session.connect();
                    LineTraffic upload = session.connect();
                    LineTraffic raw = session.connect()) {
                download.sendRequest("GET", "/download/" + LINES, 0);
                assertThat(download.readHead()).startsWith("HTTP/1.1 200 ");
                download.readLines(0, LINES / 100);
                upload.sendRequest("POST", "/upload", 16L * LINES);
                upload.writeLines(0, LINES / 2);
                raw.sendRequest("GET", "/raw", 0, "Connection: Upgrade", "Upgrade: tcp");
                assertThat(raw.readHead()).startsWith("HTTP/1.1 101 ");
                AtomicBoolean over = new AtomicBoolean();
                AtomicReference<Object> echoed = new AtomicReference<>();
                Thread echo = Thread.ofPlatform().start(() -> echoed.set(raw.echo(over)));

                ProcessHandle before = ProcessHandle.of(carrel.pid()).orElseThrow();
                assertThat(carrel.upgrade()).contains(" is finishing ");
                assertThat(before.isAlive())
                        .as("it still has what is under way")
                        .isTrue();

                // Finish the upload first, because it may idle for only one minute, whereas the download may idle for
                // five.
                upload.writeLines(LINES / 2, LINES);
                download.readLines(LINES / 100, LINES);
                assertThat(upload.readResponse()).isEqualTo("lines " + LINES);
                over.set(true);
                echo.join();
                assertThat(echoed.get()).isInstanceOf(Long.class);
                raw.finishSending();
                assertThat(raw.readRemaining()).isEqualTo("bytes " + echoed.get());
                // The clients' connections stay open and now belong to the new process.
                before.onExit().get(60, TimeUnit.SECONDS);
                for (LineTraffic kept : new LineTraffic[] {download, upload}) {
                    kept.sendRequest("GET", "/", 0);
                    assertThat(kept.readResponse()).isEqualTo("ok");
                }
            } catch (AssertionError failure) {
                throw carrel.withLogs(failure);
            }
        }
    }

    @Test
    void a_transfer_that_exceeds_the_upgrade_drain_period_is_closed() throws Exception {
        try (RunningCarrel carrel = RunningCarrel.up("upgrade-drain: 1s\n")) {
            Session session = Session.start(carrel);
            try (LineTraffic download = session.connect();
                    LineTraffic next = session.connect()) {
                download.sendRequest("GET", "/download/" + LINES, 0);
                download.readHead();
                ProcessHandle before = ProcessHandle.of(carrel.pid()).orElseThrow();
                carrel.upgrade();
                // This timeout is shorter than the 30 seconds that a normal shutdown waits for requests in flight.
                before.onExit().get(20, TimeUnit.SECONDS);
                assertThat(16L * LINES - download.readRemaining().length())
                        .as("bytes that are missing")
                        .isPositive();
                assertThat(carrel.outputText()).contains("cut_off=1");
                next.sendRequest("GET", "/", 0);
                assertThat(next.readResponse()).isEqualTo("ok");
            } catch (AssertionError failure) {
                throw carrel.withLogs(failure);
            }
        }
    }

    private record Session(RunningCarrel carrel, String id) {
        static Session start(RunningCarrel carrel) throws Exception {
            TestApp.install(carrel, "apps/traffic");
            return new Session(
                    carrel, carrel.start("ada", "traffic", "default").get("id").asText());
        }

        LineTraffic connect() throws Exception {
            return new LineTraffic(carrel.port, id + ".localhost:" + carrel.port, carrel.token("ada"));
        }
    }
}
