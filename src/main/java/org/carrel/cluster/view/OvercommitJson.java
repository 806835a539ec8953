package org.carrel.cluster.view;

import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.carrel.domain.app.AppId;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.node.Estimates;
import org.carrel.domain.node.Overcommit;
import org.jspecify.annotations.Nullable;

/// The form in which nodes exchange an [Overcommit].
public record OvercommitJson(
        Map<String, Long> estimates,
        int idleSessions,
        int reclaimableCpuMillis,
        long reclaimableMemoryBytes,
        int warmCpuMillis,
        long warmMemoryBytes,
        long leftoverBytes) {
    /// Only the largest estimates are sent, to keep the gossip small. Other nodes assume the default for the rest.
    private static final int MAX_ESTIMATES = 64;

    public static @Nullable OvercommitJson of(Optional<Overcommit> overcommit) {
        return overcommit
                .map(it -> new OvercommitJson(
                        largest(it.estimates()),
                        it.idleSessions(),
                        it.reclaimable().cpuMillis(),
                        it.reclaimable().memoryBytes(),
                        it.warm().cpuMillis(),
                        it.warm().memoryBytes(),
                        it.leftoverBytes()))
                .orElse(null);
    }

    public static Optional<Overcommit> read(@Nullable OvercommitJson json) {
        if (json == null) return Optional.empty();
        Map<AppId, Long> estimates = json.estimates.entrySet().stream()
                .collect(Collectors.toMap(it -> new AppId(it.getKey()), Map.Entry::getValue));
        return Optional.of(new Overcommit(
                new Estimates(estimates),
                json.idleSessions,
                new Resources(json.reclaimableCpuMillis, json.reclaimableMemoryBytes),
                new Resources(json.warmCpuMillis, json.warmMemoryBytes),
                json.leftoverBytes));
    }

    private static Map<String, Long> largest(Estimates estimates) {
        return estimates.memoryBytes().entrySet().stream()
                .sorted(Map.Entry.<AppId, Long>comparingByValue().reversed())
                .limit(MAX_ESTIMATES)
                .collect(Collectors.toMap(it -> it.getKey().value(), Map.Entry::getValue));
    }
}
