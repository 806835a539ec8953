package org.carrel.session.agent;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.function.Supplier;
import org.carrel.launch.Forks.Child;
import org.carrel.session.agent.Connections.AtCopy;
import org.carrel.session.access.FrontClient;
import org.carrel.cluster.view.Views;
import org.jspecify.annotations.Nullable;

/// What the processes use that serve single connections. Looks only when it is asked.
public final class ChildGauge {
    /// between two looks at CPU time that make a rate
    private static final Duration LEAST_SPAN = Duration.ofMillis(300);

    private static final Duration MOST_SPAN = Duration.ofSeconds(30);

    private record Measured(Map<Long, Long> cpuNanos, long at) {}

    private final AgentParts agentParts;
    private final Views views;
    private final ChildKeeper keeper;
    private final Supplier<Map<Long, FrontClient>> clients;
    private Measured measured = new Measured(Map.of(), System.nanoTime() - 2 * MOST_SPAN.toNanos());

    ChildGauge(AgentParts agentParts, Views views, ChildKeeper keeper, Supplier<Map<Long, FrontClient>> clients) {
        this.agentParts = agentParts;
        this.views = views;
        this.keeper = keeper;
        this.clients = clients;
    }

    /// Takes a moment where CPU wasn't looked at lately. At most `Connections.MOST`.
    public synchronized List<AtCopy> present() throws IOException, InterruptedException {
        List<Forking> copies = Forking.all(agentParts, views);
        if (copies.isEmpty()) return List.of();
        long age = System.nanoTime() - measured.at();
        if (age > MOST_SPAN.toNanos()) {
            measured = measure(children(copies));
            Thread.sleep(LEAST_SPAN);
        } else if (age < LEAST_SPAN.toNanos()) Thread.sleep(LEAST_SPAN.minusNanos(age));
        Map<Forking, List<Child>> now = children(copies);
        Measured before = measured;
        measured = measure(now);
        Map<Long, FrontClient> known = clients.get();
        List<AtCopy> present = new ArrayList<>();
        now.forEach((copy, children) -> {
            for (Child child : children)
                if (present.size() < Connections.MOST) present.add(seen(copy, child, before, measured.at(), known));
        });
        return present;
    }

    private static Map<Forking, List<Child>> children(List<Forking> copies) throws IOException {
        Map<Forking, List<Child>> children = new HashMap<>();
        for (Forking copy : copies) children.put(copy, copy.children());
        return children;
    }

    private static Measured measure(Map<Forking, List<Child>> children) {
        Map<Long, Long> cpu = new HashMap<>();
        children.values()
                .forEach(each -> each.forEach(
                        child -> cpu.put(child.connection(), child.usage().cpuNanos())));
        return new Measured(cpu, System.nanoTime());
    }

    private AtCopy seen(Forking copy, Child child, Measured before, long now, Map<Long, FrontClient> known) {
        @Nullable Long spent = before.cpuNanos().get(child.connection());
        OptionalDouble percent = spent == null
                ? OptionalDouble.empty()
                : OptionalDouble.of(
                        Math.max(0, 100.0 * (child.usage().cpuNanos() - spent) / Math.max(1, now - before.at())));
        Optional<FrontClient> client =
                Optional.ofNullable(known.get(child.other())).or(() -> keeper.client(child.connection()));
        return new AtCopy(
                copy.session().id(),
                copy.session().app(),
                child.pid(),
                child.age(),
                percent,
                child.usage().pssBytes(),
                child.usage().processes(),
                client,
                child.other() == 0);
    }
}
