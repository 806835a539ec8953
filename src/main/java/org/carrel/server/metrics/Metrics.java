package org.carrel.server.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.DoubleSupplier;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.carrel.cluster.view.NodeFacts;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.carrel.domain.app.AppId;
import org.carrel.domain.session.End;
import org.carrel.domain.session.EndParts;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.Sleep;
import org.carrel.session.StartResult;

/// The Prometheus metrics. Labels contain only app IDs, states and fixed values, never user names or messages, so the
/// app catalog bounds their cardinality. This class is thread-safe.
///
/// | Name | Labels | Meaning |
/// |---|---|---|
/// | `carrel_sessions` | state, app | Current sessions |
/// | `carrel_sessions_asleep`, `carrel_sessions_swap_bytes` | | Sleeping sessions, and their memory in swap |
/// | `carrel_session_start_seconds` | app | Time from the request until the session is ready |
/// | `carrel_session_start_failures_total` | app, cause | Sessions that ended before they were ready |
/// | `carrel_session_ends_total` | app, reason | Sessions that ended after they were ready |
/// | `carrel_begin_total` | answer | Start requests by result, such as granted, existing or full |
/// | `carrel_node_…` | | The node's capacity and load |
///
/// The causes and reasons are stopped, idle, exited, failed and lost. The JVM's memory, threads, garbage collection,
/// file descriptors, CPU usage and start time are also reported.
public final class Metrics implements AutoCloseable {
    private static final Duration[] START_BUCKETS = {
        Duration.ofMillis(250),
        Duration.ofMillis(500),
        Duration.ofSeconds(1),
        Duration.ofSeconds(2),
        Duration.ofSeconds(5),
        Duration.ofSeconds(10),
        Duration.ofSeconds(30),
        Duration.ofSeconds(60)
    };

    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final List<Object> strongReferences = new CopyOnWriteArrayList<>();
    private final JvmGcMetrics gcMetrics = new JvmGcMetrics();
    private final List<Runnable> beforeScrape = new CopyOnWriteArrayList<>();
    private final MultiGauge sessions;
    private final Views views;

    public Metrics(Views views) {
        this.views = views;
        sessions = MultiGauge.builder("carrel.sessions")
                .description("Current number of sessions")
                .register(registry);
        new JvmMemoryMetrics().bindTo(registry);
        new JvmThreadMetrics().bindTo(registry);
        new FileDescriptorMetrics().bindTo(registry);
        new ProcessorMetrics().bindTo(registry);
        new UptimeMetrics().bindTo(registry);
        gcMetrics.bindTo(registry);
        bindNode(
                "carrel.node.committed.memory.bytes",
                "Amount of memory reserved for sessions",
                node -> node.committed().memoryBytes());
        bindNode(
                "carrel.node.capacity.memory.bytes",
                "Total memory available for sessions",
                node -> node.capacity().total().memoryBytes());
        bindNode(
                "carrel.node.capacity.sessions",
                "Maximum number of concurrent sessions",
                node -> node.capacity().sessions());
        bindNode(
                "carrel.node.sleeping",
                "Number of sessions that are asleep",
                node -> node.sessions().asleep());
        bindNode(
                "carrel.node.queued",
                "Number of sessions waiting in the queue",
                node -> node.sessions().queued());
        bindNode(
                "carrel.node.starting",
                "Number of sessions that are starting",
                node -> node.sessions().starting());
        bindNode(
                "carrel.node.draining",
                "1 if this node is draining and accepts no new sessions, otherwise 0",
                node -> node.draining() ? 1 : 0);
        gauge("carrel.sessions.asleep", "Number of ready sessions that are asleep", Map.of(), () ->
                (double) sleeps().count());
        gauge(
                "carrel.sessions.swap.bytes",
                "Amount of memory that sleeping sessions have in swap",
                Map.of(),
                () -> sleeps().mapToDouble(Sleep::swapBytes).sum());
    }

    /// Registers a gauge.
    /// @param name a dot-separated name, such as `carrel.gateway.connections`
    public void gauge(String name, String help, Map<String, String> labels, DoubleSupplier value) {
        Gauge.builder(name, value::getAsDouble)
                .description(help)
                .tags(tags(labels))
                .strongReference(true)
                .register(registry);
    }

    /// Registers a gauge whose labels change over time.
    /// @param values supplies the value for each set of labels, once for each scrape
    public void gauges(String name, String help, Supplier<Map<Map<String, String>, Long>> values) {
        MultiGauge gauge = MultiGauge.builder(name).description(help).register(registry);
        beforeScrape.add(() -> {
            List<MultiGauge.Row<?>> rows = new ArrayList<>();
            values.get().forEach((labels, value) -> rows.add(MultiGauge.Row.of(Tags.of(tags(labels)), value)));
            synchronized (this) {
                gauge.register(rows, true);
            }
        });
    }

    /// Registers a counter whose value is maintained by the caller. `_total` is appended to its name.
    public void counter(String name, String help, Map<String, String> labels, DoubleSupplier value) {
        strongReferences.add(value); // The registry holds only a weak reference.
        FunctionCounter.builder(name, value, DoubleSupplier::getAsDouble)
                .description(help)
                .tags(tags(labels))
                .register(registry);
    }

    /// Registers a histogram of durations, which is reported in seconds.
    /// @return a thread-safe consumer of durations in nanoseconds
    public LongConsumer histogram(String name, String help, Map<String, String> labels, Duration... buckets) {
        Timer timer = Timer.builder(name)
                .description(help)
                .tags(tags(labels))
                .serviceLevelObjectives(buckets)
                .register(registry);
        return nanos -> timer.record(nanos, TimeUnit.NANOSECONDS);
    }

    public void started(AppId app, Duration took) {
        Timer.builder("carrel.session.start")
                .description("Time from the request for a session until the session is ready")
                .tag("app", app.value())
                .serviceLevelObjectives(START_BUCKETS)
                .register(registry)
                .record(took);
    }

    public void startFailed(AppId app, End end) {
        Counter.builder("carrel.session.start.failures")
                .description("Number of sessions that ended before they became ready")
                .tag("app", app.value())
                .tag("cause", EndParts.of(end).kind())
                .register(registry)
                .increment();
    }

    public void ended(AppId app, End end) {
        Counter.builder("carrel.session.ends")
                .description("Number of sessions that started successfully and later ended")
                .tag("app", app.value())
                .tag("reason", EndParts.of(end).kind())
                .register(registry)
                .increment();
    }

    public void countStartResult(StartResult answer) {
        String label = switch (answer) {
            case StartResult.Granted granted -> "granted";
            case StartResult.Existing existing -> "existing";
            case StartResult.Full full -> "full";
            case StartResult.Waiting waiting -> "waiting";
            case StartResult.Limited limited -> "limited";
            case StartResult.Draining draining -> "draining";
            case StartResult.Impossible impossible -> "impossible";
        };
        Counter.builder("carrel.begin")
                .description("Number of requests to start a session, by outcome")
                .tag("answer", label)
                .register(registry)
                .increment();
    }

    /// Returns all metrics in the Prometheus text format, version 0.0.4.
    public String scrape() {
        beforeScrape.forEach(Runnable::run);
        // Another scrape must not replace the rows of a gauge while this one reads them.
        synchronized (this) {
            countSessions(views.current());
            return registry.scrape();
        }
    }

    @Override
    public void close() {
        gcMetrics.close();
        registry.close();
    }

    private synchronized void countSessions(View view) {
        Map<String, Map<String, Integer>> counts = new TreeMap<>();
        for (Session session : view.sessions().values())
            counts.computeIfAbsent(session.app().value(), app -> new TreeMap<>())
                    .merge(session.state().word(), 1, Integer::sum);
        List<MultiGauge.Row<?>> rows = counts.entrySet().stream()
                .<MultiGauge.Row<?>>flatMap(app -> app.getValue().entrySet().stream()
                        .map(state -> MultiGauge.Row.of(
                                Tags.of("app", app.getKey(), "state", state.getKey()), state.getValue())))
                .toList();
        sessions.register(rows, true);
    }

    private Stream<Sleep> sleeps() {
        return views.current().sessions().values().stream()
                .filter(Session::isAsleep)
                .flatMap(it -> it.sleep().stream());
    }

    private void bindNode(String name, String help, ToDoubleFunction<NodeFacts> value) {
        DoubleSupplier sum =
                () -> views.current().nodes().stream().mapToDouble(value).sum();
        gauge(name, help, Map.of(), sum);
    }

    private static List<Tag> tags(Map<String, String> labels) {
        return labels.entrySet().stream()
                .map(label -> Tag.of(label.getKey(), label.getValue()))
                .toList();
    }
}
