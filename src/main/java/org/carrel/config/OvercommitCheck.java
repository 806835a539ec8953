package org.carrel.config;

import org.carrel.domain.machine.Capacity;

/// Tells `carrel check` how this node admits sessions, and whether idle sessions can sleep.
final class OvercommitCheck {
    private OvercommitCheck() {}

    /// Returns the lines for the summary. They are not warnings, because each of these setups works.
    static String summary(Capacity capacity, boolean hasMemoryController, boolean hasSwap) {
        if (capacity.sessions() == 0) return "";
        if (capacity.engine().isPresent()) return "  idle sessions cannot sleep, because they run on an engine\n";
        if (!hasMemoryController)
            return "  sessions reserve their full memory and cannot sleep, because memory limits cannot be enforced\n";
        if (!capacity.overcommits())
            return "  sessions reserve their full memory and never sleep;"
                    + " to fit many more of them, set `node.overcommit: true`\n";
        return "  sessions reserve the memory that they use, unless their app sets `memory`\n"
                + (hasSwap ? "" : "  idle sessions cannot sleep, because there is no usable swap space\n");
    }
}
