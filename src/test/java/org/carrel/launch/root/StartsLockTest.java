package org.carrel.launch.root;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import org.carrel.support.Await;
import org.carrel.support.ChildJvm;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the lock between two processes, which represent two privileged starters.
class StartsLockTest {
    @TempDir
    Path directory;

    private final AtomicReference<Boolean> found = new AtomicReference<>();

    @Test
    void a_scan_waits_for_a_start_in_another_process() throws Exception {
        Process other = starting();
        Thread look = startScan();
        try (OutputStream input = other.getOutputStream()) {
            input.write('\n');
        }
        look.join();
        assertThat(found).hasValue(true);
        assertThat(other.waitFor()).isZero();
    }

    @Test
    void a_process_that_dies_during_a_start_releases_the_lock() throws Exception {
        Process other = starting();
        Thread look = startScan();
        other.destroyForcibly();
        look.join();
        assertThat(found).hasValue(false);
    }

    @Test
    void starts_do_not_wait_for_each_other() throws Exception {
        Process other = starting();
        try (StartsLock lock = StartsLock.open(file())) {
            assertThat(lock.<String, IOException>runStart(() -> "done")).isEqualTo("done");
        } finally {
            other.destroyForcibly();
        }
    }

    /// This happens when Carrel is killed during a start, which makes its starter exit.
    @Test
    void closing_waits_for_a_start_that_is_under_way() throws Exception {
        StartsLock lock = StartsLock.open(file());
        CountDownLatch started = new CountDownLatch(1);
        CountDownLatch finish = new CountDownLatch(1);
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            Future<Path> start = threads.submit(() -> lock.<Path, IOException>runStart(() -> {
                started.countDown();
                finish.await();
                return Files.createFile(directory.resolve("finished"));
            }));
            started.await();
            Thread closing = Thread.ofPlatform().start(() -> {
                try {
                    lock.close();
                } catch (IOException failed) {
                    throw new UncheckedIOException(failed);
                }
            });
            Await.until(
                    "the end waits",
                    () -> closing.getState() == Thread.State.TIMED_WAITING
                            || closing.getState() == Thread.State.TERMINATED);
            boolean waits = closing.isAlive();
            finish.countDown();
            closing.join();
            assertThat(waits).isTrue();
            assertThat(start.get()).exists();
        }
    }

    /// Starts a thread that checks under the lock whether the other process has finished. Returns once that thread
    /// is blocked or done.
    private Thread startScan() throws Exception {
        Thread look = Thread.ofPlatform().start(() -> {
            try (StartsLock lock = StartsLock.open(file())) {
                found.set(lock.<Boolean, IOException>runScan(() -> Files.exists(directory.resolve("finished"))));
            } catch (IOException | InterruptedException failed) {
                throw new IllegalStateException(failed);
            }
        });
        Await.until(
                "the look waits",
                () -> look.getState() == Thread.State.TIMED_WAITING || look.getState() == Thread.State.TERMINATED);
        return look;
    }

    private Path file() {
        return directory.resolve("starts.lock");
    }

    private Process starting() throws Exception {
        Process other = ChildJvm.start(Other.class, Map.of(), directory.toString());
        assertThat(other.inputReader().readLine()).isEqualTo("starting");
        return other;
    }

    /// A process that holds the lock for a start until it receives input.
    static final class Other {
        private Other() {}

        public static void main(String[] arguments) throws Exception {
            Path directory = Path.of(arguments[0]);
            try (StartsLock lock = StartsLock.open(directory.resolve("starts.lock"))) {
                lock.<Path, IOException>runStart(() -> {
                    System.out.println("starting");
                    System.in.read();
                    return Files.createFile(directory.resolve("finished"));
                });
            }
        }
    }
}
