package org.carrel.launch;

import java.io.IOException;
import java.util.List;

/// The output of a workload, wherever its launcher stores it.
public interface WorkloadLog {
    /// The log of a session that has no output of its own.
    WorkloadLog EMPTY = new WorkloadLog() {
        @Override
        public long size() {
            return 0;
        }

        @Override
        public List<String> tail(int lines) {
            return List.of();
        }
    };

    /// Returns the size of the log in bytes, or 0 if there is no log.
    long size();

    /// Returns at most this many of the last lines, oldest first. Long lines are truncated.
    List<String> tail(int lines) throws IOException;
}
