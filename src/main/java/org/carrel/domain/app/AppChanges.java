package org.carrel.domain.app;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.carrel.domain.machine.Guarantees;
import org.carrel.domain.machine.Resources;

/// The app settings that change when a user selects an option, such as `size=large`. An empty value keeps the app's own
/// setting.
/// @param memoryLimit the memory use in bytes at which a session is stopped, or 0 for no limit
/// @param cpuLimit the CPU limit in thousandths of a core, or 0 for no limit
/// @param image the image, for a container app
/// @param needs additional labels that the node must have
/// @param environment additional environment variables
/// @param engine the values that replace those in the app's [EngineOptions]
public record AppChanges(
        Optional<Integer> cpuMillis,
        Optional<Long> memoryBytes,
        Optional<Integer> gpus,
        Optional<Integer> cpuLimit,
        Optional<Long> memoryLimit,
        Optional<String> image,
        Map<String, String> needs,
        Map<String, String> environment,
        Map<String, String> engine) {
    public static final AppChanges NONE = new AppChanges(
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Map.of(),
            Map.of(),
            Map.of());

    public AppChanges {
        needs = Map.copyOf(needs);
        environment = Map.copyOf(environment);
        engine = Map.copyOf(engine);
    }

    /// Returns a copy that reserves only the given percentage of the CPU and memory. `App.reserving` does the same
    /// for the app.
    AppChanges reserving(int percent, App app) {
        App whole = applyTo(app);
        Resources part = whole.demand().scaleToPercent(percent);
        return new AppChanges(
                cpuMillis.map(_ -> part.cpuMillis()),
                memoryBytes.map(_ -> part.memoryBytes()),
                gpus,
                cpuLimit,
                memoryBytes.or(() -> memoryLimit).map(_ -> whole.limits().memoryBytes()),
                image,
                needs,
                environment,
                engine);
    }

    /// Returns whether these changes can affect an engine's decision to accept a session.
    public boolean concernsEngine() {
        return !engine.isEmpty()
                || Stream.of(cpuMillis, memoryBytes, gpus, cpuLimit, memoryLimit, image)
                        .anyMatch(Optional::isPresent);
    }

    App applyTo(App app) {
        Resources before = app.demand();
        Launching launching = app.launching()
                .with(app.guarantees().plus(new Guarantees(cpuMillis.isPresent(), memoryBytes.isPresent())));
        if (cpuLimit.isPresent()) launching = launching.withCpuLimit(cpuLimit.get());
        if (memoryLimit.isPresent()) launching = launching.withMemoryLimit(memoryLimit.get());
        if (image.isPresent() && launching.container().isPresent())
            launching = launching.withContainer(launching.container().get().of(image.get()));
        if (launching.engine().isPresent())
            launching = launching.with(launching.engine().get().with(engine));
        Map<String, String> labels = new HashMap<>(app.needs());
        labels.putAll(needs);
        return app.withDemand(new Resources(
                        cpuMillis.orElse(before.cpuMillis()),
                        memoryBytes.orElse(before.memoryBytes()),
                        gpus.orElse(before.gpus())))
                .withLaunching(launching)
                .withNeeds(labels)
                .with(environment);
    }
}
