package org.carrel.launch;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.carrel.domain.machine.MemoryUse;
import org.carrel.domain.machine.ResourceLimits;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.MemoryCounters;
import org.carrel.support.Await;
import org.carrel.support.TemporarySwap;

/// Checks a launcher's `MemoryControl` against this machine's kernel. `BootedMemoryTest` covers systemd.
public final class MemoryControlChecks {
    private static final long MIB = 1L << 20;
    private static final long CAP = 96 * MIB;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String TAKE = "dd if=/dev/zero of=/dev/null count=1 bs=";
    /// Holds 60 MiB of random data until the file `go` exists. Then runs that file, and checks the data.
    private static final String HOLD = """
            cd "$TMPDIR"; dd if=/dev/urandom of=data bs=1M count=60 conv=fsync
            dd if=data bs=60M count=1 | { until [ -s go ]; do sleep 0.5; done; . ./go; cmp - data && echo intact; }
            sleep 600""";

    private final LauncherContract<?> test;
    private final MemoryControl memory;
    private final MemoryAccounting accounting;

    private record Workload(LaunchSpec spec, Handle handle) {}

    public MemoryControlChecks(LauncherContract<?> test) {
        this.test = test;
        this.memory = test.launcher.capability(MemoryControl.class).orElseThrow();
        this.accounting = test.launcher.capability(MemoryAccounting.class).orElseThrow();
    }

    /// The guaranteed process is the largest, so the kernel would normally choose it.
    public void capSparesTheGuarantee() throws Exception {
        assertThat(memory.canCap()).isTrue();
        Workload guaranteed = hold(80 * MIB);
        assertThat(memory.cappedUse().residentBytes())
                .as("without cached files")
                .isBetween(55 * MIB, 70 * MIB);
        boolean hadSwap = memory.swap().exists();
        Workload greedy = launch(TAKE + "200M; echo survived; sleep 600", 0);
        test.awaitLog(greedy.spec(), "survived");
        String cause = awaitKill(greedy, MemoryCounters.NONE);
        // With swap, the process grows until it reaches its own limit.
        if (!hadSwap && !memory.swap().exists())
            assertThat(cause).isEqualTo("all sessions together reached their limit of 96 MiB");
        assertThat(use(guaranteed).swapBytes()).isZero();
        assertIntact(guaranteed);
    }

    /// Otherwise no kill would free such files, and the kernel would go on to a session with a guarantee.
    public void sharedMemoryEndsWithItsSession() throws Exception {
        Workload other = launch("sleep 600", 80 * MIB);
        Workload writer =
                launch("dd if=/dev/zero of=/dev/shm/$CARREL_SESSION bs=1M count=40 && echo written; sleep 600", 0);
        test.awaitLog(writer.spec(), "written");
        Await.until("the file is counted", () -> memory.cappedUse().residentBytes() > 30 * MIB);
        test.launcher.signal(writer.handle(), Signal.KILL);
        Await.until("the file is freed", () -> memory.cappedUse().residentBytes() < 20 * MIB);
        assertThat(accounting.memoryCounters(other.handle()).kills()).isZero();
    }

    public void sleepKeepsTheDataAndTheLimit() throws Exception {
        try (var _ = TemporarySwap.of(512 * MIB)) {
            assertThat(memory.swap().exists()).isTrue();
            Workload sleeper = hold(80 * MIB);
            memory.pageOut(sleeper.handle(), () -> false);
            assertThat(use(sleeper).swapBytes()).isZero();
            sleep(sleeper);
            assertThat(test.launcher.usage(sleeper.handle()).pssBytes()).isGreaterThan(55 * MIB);
            assertIntact(sleeper);

            Workload growing = hold(0);
            sleep(growing);
            MemoryCounters before = accounting.memoryCounters(growing.handle());
            resume(growing, "dd if=/dev/zero count=1 bs=50M | sleep 600");
            assertThat(awaitKill(growing, before)).isEqualTo("it reached its limit of 80 MiB");
        }
    }

    public void capSwapsBeforeItKills() throws Exception {
        try (var _ = TemporarySwap.of(512 * MIB)) {
            List<Workload> all = List.of(hold(80 * MIB), hold(0), hold(0));
            assertThat(memory.cappedUse().residentBytes()).isLessThanOrEqualTo(CAP);
            assertThat(use(all.getFirst()).swapBytes()).isZero();
            for (Workload each : all) assertIntact(each);
        }
    }

    private void sleep(Workload workload) throws Exception {
        memory.pageOut(workload.handle(), () -> true);
        Await.until(
                "the statistics show the sleep, instead of " + use(workload),
                () -> use(workload).residentBytes() < 10 * MIB);
    }

    private String awaitKill(Workload workload, MemoryCounters before) throws Exception {
        Await.until("a kill", TIMEOUT, () -> {
            accounting.enforceMemoryLimit(workload.handle());
            return accounting.memoryCounters(workload.handle()).kills() > 0;
        });
        return accounting
                .memoryCounters(workload.handle())
                .explainKill(List.of(before), Instant.EPOCH)
                .cause()
                .text();
    }

    private void assertIntact(Workload workload) throws Exception {
        assertThat(accounting.memoryCounters(workload.handle()).kills()).isZero();
        resume(workload, "true");
        test.awaitLog(workload.spec(), "intact");
    }

    private void resume(Workload workload, String command) throws Exception {
        Files.writeString(test.launcher.directory(workload.spec().id()).resolve("tmp/go"), command);
    }

    private Workload hold(long guaranteedBytes) throws Exception {
        Workload workload = launch(HOLD, guaranteedBytes);
        Await.until("the data is in memory", TIMEOUT, () -> use(workload).totalBytes() >= 59 * MIB);
        return workload;
    }

    private MemoryUse use(Workload workload) throws Exception {
        return memory.memoryUse(workload.handle()).orElseThrow();
    }

    private Workload launch(String script, long guaranteedBytes) throws Exception {
        LaunchSpec shell = test.shell(script);
        ResourceLimits limits = new ResourceLimits(0, 0, 80 * MIB).underCap(CAP, guaranteedBytes);
        LaunchSpec spec = test.completed(new LaunchSpec(
                shell.id(), shell.user(), shell.program().argv(), Map.of(), "", shell.endpoint(), Map.of(), limits));
        return new Workload(spec, test.launch(spec));
    }
}
