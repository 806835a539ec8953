package org.carrel.domain.node;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Chooses the GPUs that a new session gets on its node.
final class GpuAssignment {
    private GpuAssignment() {}

    /// Returns GPUs that no live session uses. The caller has already checked that enough GPUs are free.
    /// @param gpus the names of all GPUs of the node
    static List<String> choose(int count, List<String> gpus, Collection<NodeState.Entry> sessions) {
        if (count == 0) return List.of();
        Set<String> taken = sessions.stream()
                .filter(entry -> entry.state().isLive())
                .flatMap(entry -> entry.session().spec().gpus().stream())
                .collect(Collectors.toSet());
        // COMPAT(cd1a2a9): A session that an earlier version started lists its GPUs by index instead of by name.
        return IntStream.range(0, gpus.size())
                .filter(index -> !taken.contains(Integer.toString(index)))
                .mapToObj(gpus::get)
                .filter(gpu -> !taken.contains(gpu))
                .limit(count)
                .toList();
    }
}
