package org.carrel.feature.quotas.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.carrel.auth.identity.Accounts;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.domain.replication.Latest;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.UserId;
import org.carrel.feature.files.api.AccountFiles;
import org.carrel.support.MergeLaws;
import org.carrel.support.Stores;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests which growth of a home counts against a session. All sizes are in MiB, and the quota is 10.
@Timeout(60)
class DiskMonitorTest {
    private static final UserId ADA = new UserId("ada");
    private static final SessionId SESSION = new SessionId("a".repeat(16));

    private final AtomicLong seconds = new AtomicLong(Instant.now().getEpochSecond());
    /// Only the monitor's own thread advances this clock, so measurements take no time and are always due.
    private final InstantSource fastTime =
            () -> Instant.ofEpochSecond(seconds.addAndGet(Thread.currentThread().isVirtual() ? 0 : 60));
    private final SynchronousQueue<Long> sizes = new SynchronousQueue<>();
    private final Semaphore requests = new Semaphore(0);
    private volatile OptionalLong sizeAtLaunch = OptionalLong.empty();
    private volatile boolean isStopped;
    private DiskUseService use;
    private Baselines baselines;
    private DiskMonitor monitor;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        InstantSource time = InstantSource.system();
        DiskLimits limits = DiskUseTest.limits(directory, "homes: {disk: 10M}");
        ReplicatedStore store = Stores.inMemory(time);
        use = new DiskUseService(store, () -> limits, Accounts.BY_NAME, _ -> Optional.empty(), time);
        baselines = new Baselines(
                store, use, Accounts.BY_NAME, _ -> usage(sizeAtLaunch.orElseThrow(IOException::new)), time);
        HomeMeter meter = _ -> {
            requests.release();
            return usage(sizes.take());
        };
        monitor = new DiskMonitor(new DiskMonitor.Parts(
                use,
                meter,
                baselines,
                () -> Map.of(ADA, Set.of(SESSION)),
                _ -> false,
                (_, _) -> isStopped = true,
                () -> 0,
                fastTime));
    }

    @AfterEach
    void close() {
        monitor.close();
        sizes.offer(0L);
    }

    @Test
    void data_that_is_written_before_the_first_measurement_counts() throws Exception {
        launch(OptionalLong.of(0));
        assertThat(stopsAt(40)).isTrue();
    }

    @Test
    void data_that_was_there_before_the_launch_does_not_count() throws Exception {
        use.measured(Accounts.BY_NAME.idOf(ADA), 0);
        launch(OptionalLong.of(40));
        assertThat(stopsAt(40)).isFalse();
    }

    @Test
    void the_last_known_size_applies_if_the_home_cannot_be_measured_at_the_launch() throws Exception {
        use.measured(Accounts.BY_NAME.idOf(ADA), 0);
        launch(OptionalLong.empty());
        assertThat(stopsAt(40)).isTrue();
    }

    @Test
    void files_that_carrel_adds_stop_no_session_but_later_growth_does() throws Exception {
        launch(OptionalLong.of(0));
        baselines.add(ADA, () -> {
            assertThat(stopsAt(40)).as("during the addition").isFalse();
            return Optional.of("from n1");
        });
        assertThat(stopsAt(40)).as("measured across its end").isFalse();
        assertThat(stopsAt(40)).as("afterward").isFalse();
        assertThat(stopsAt(60)).isTrue();
    }

    @Test
    void a_failed_addition_raises_no_allowance() throws Exception {
        launch(OptionalLong.of(0));
        assertThatIOException()
                .isThrownBy(() -> baselines.add(ADA, () -> {
                    throw new IOException("the sender is gone");
                }));
        assertThat(stopsAt(40)).isTrue();
    }

    @Test
    void additions_from_several_nodes_converge() {
        MergeLaws.check(
                new AdditionRecord(Latest.initial(AdditionRecord.State.NONE)),
                AdditionRecord::merged,
                (record, writer, random) -> new AdditionRecord(record.state()
                        .set(
                                new AdditionRecord.State(Instant.ofEpochSecond(random.nextInt(9)), Instant.EPOCH),
                                writer)));
    }

    private void launch(OptionalLong size) throws InterruptedException {
        sizeAtLaunch = size;
        baselines.beforeLaunch(SESSION, ADA);
        monitor.start();
        requests.acquire();
    }

    /// Completes the running measurement. The monitor has acted on it when it asks for the next one.
    private boolean stopsAt(long size) throws InterruptedException {
        sizes.put(size);
        requests.acquire();
        return isStopped;
    }

    private static AccountFiles.Usage usage(long size) {
        return new AccountFiles.Usage(size << 20, true, List.of());
    }
}
