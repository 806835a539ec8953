package org.carrel.server;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/// Holds the implementations that features provide, keyed by interface.
///
/// The code that needs an interface declares it. That code is either the core (as for `Homes`) or a feature. A feature
/// declares such interfaces in its `api` package, because other features may import only that package.
public final class Extensions {
    private final Map<Class<?>, List<Object>> byType = new ConcurrentHashMap<>();

    public <T> void provide(Class<T> type, T implementation) {
        byType.computeIfAbsent(type, _ -> new CopyOnWriteArrayList<>()).add(implementation);
    }

    /// Returns all implementations, in the order in which they were provided.
    public <T> List<T> all(Class<T> type) {
        return byType.getOrDefault(type, List.of()).stream().map(type::cast).toList();
    }

    /// Returns the implementation of an interface that at most one feature may provide.
    public <T> Optional<T> find(Class<T> type) {
        List<T> all = all(type);
        if (all.size() > 1) throw new IllegalStateException("several features provide " + type.getName());
        return all.stream().findFirst();
    }

    public <T> T require(Class<T> type) {
        return find(type)
                .orElseThrow(() -> new IllegalStateException(
                        "no feature has provided " + type.getName() + "; check the order in main.Features"));
    }
}
