package org.carrel.feature.fronts.service;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.function.Supplier;
import org.carrel.feature.fronts.service.FrontConnectionList.AtReplica;
import org.carrel.launch.ForkingServers.Child;
import org.carrel.session.access.FrontClient;
import org.carrel.session.agent.Agent;
import org.carrel.session.agent.ForkingSession;
import org.jspecify.annotations.Nullable;

/// Measures, on demand, the resource usage of the child processes that apps such as Rserve fork for each connection.
public final class ChildProcessGauge {
    /// The minimum time between the two CPU measurements from which a rate is calculated.
    private static final Duration MIN_SAMPLE_INTERVAL = Duration.ofMillis(300);

    private static final Duration MAX_SAMPLE_INTERVAL = Duration.ofSeconds(30);

    private record CpuSample(Map<Long, Long> cpuNanos, long at) {}

    private final Agent agent;
    private final ChildProcessSupervisor supervisor;
    private final Supplier<Map<Long, FrontClient>> clients;
    private CpuSample lastSample = new CpuSample(Map.of(), System.nanoTime() - 2 * MAX_SAMPLE_INTERVAL.toNanos());

    ChildProcessGauge(Agent agent, ChildProcessSupervisor supervisor, Supplier<Map<Long, FrontClient>> clients) {
        this.agent = agent;
        this.supervisor = supervisor;
        this.clients = clients;
    }

    /// Returns the usage of at most `FrontConnectionList.MAX_LISTED` child processes. Blocks briefly if CPU time
    /// has not been measured recently.
    public synchronized List<AtReplica> sample() throws IOException, InterruptedException {
        List<ForkingSession> replicas = agent.forkingSessions();
        if (replicas.isEmpty()) return List.of();
        long age = System.nanoTime() - lastSample.at();
        if (age > MAX_SAMPLE_INTERVAL.toNanos()) {
            lastSample = measure(children(replicas));
            Thread.sleep(MIN_SAMPLE_INTERVAL);
        } else if (age < MIN_SAMPLE_INTERVAL.toNanos()) Thread.sleep(MIN_SAMPLE_INTERVAL.minusNanos(age));
        Map<ForkingSession, List<Child>> now = children(replicas);
        CpuSample before = lastSample;
        lastSample = measure(now);
        Map<Long, FrontClient> known = clients.get();
        List<AtReplica> result = new ArrayList<>();
        now.forEach((replica, children) -> {
            for (Child child : children)
                if (result.size() < FrontConnectionList.MAX_LISTED)
                    result.add(usageOf(replica, child, before, lastSample.at(), known));
        });
        return result;
    }

    private static Map<ForkingSession, List<Child>> children(List<ForkingSession> replicas) throws IOException {
        Map<ForkingSession, List<Child>> children = new HashMap<>();
        for (ForkingSession replica : replicas) children.put(replica, replica.children());
        return children;
    }

    private static CpuSample measure(Map<ForkingSession, List<Child>> children) {
        Map<Long, Long> cpu = new HashMap<>();
        children.values()
                .forEach(each -> each.forEach(
                        child -> cpu.put(child.connection(), child.usage().cpuNanos())));
        return new CpuSample(cpu, System.nanoTime());
    }

    private AtReplica usageOf(
            ForkingSession replica, Child child, CpuSample before, long now, Map<Long, FrontClient> known) {
        @Nullable Long spent = before.cpuNanos().get(child.connection());
        OptionalDouble percent = spent == null
                ? OptionalDouble.empty()
                : OptionalDouble.of(
                        Math.max(0, 100.0 * (child.usage().cpuNanos() - spent) / Math.max(1, now - before.at())));
        Optional<FrontClient> client =
                Optional.ofNullable(known.get(child.peerInode())).or(() -> supervisor.client(child.connection()));
        return new AtReplica(
                replica.session().id(),
                replica.session().app(),
                child.pid(),
                child.age(),
                percent,
                child.usage().pssBytes(),
                child.usage().processes(),
                client,
                child.peerInode() == 0);
    }
}
