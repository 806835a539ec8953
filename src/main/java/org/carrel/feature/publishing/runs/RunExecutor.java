package org.carrel.feature.publishing.runs;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.base.json.RequiredFields;
import org.carrel.domain.Require;
import org.carrel.feature.publishing.model.PublishedApp;
import org.jspecify.annotations.Nullable;

/// Executes runs on one node, called locally or over a peer connection. A run and its result survive a restart of
/// Carrel on that node.
public interface RunExecutor {
    /// Starts the execution in the background. Does nothing if the node already knows the execution's ID, even if that
    /// execution has ended.
    /// @return empty if the node has the execution. Otherwise, the reason why the node cannot run it
    Optional<String> start(Execution execution) throws IOException, InterruptedException;

    /// @return empty if the node does not know the execution
    Optional<Status> status(String executionId) throws IOException, InterruptedException;

    /// Stops the execution, which then ends as a failure. Does nothing if the execution is unknown or has ended.
    void cancel(String executionId) throws IOException, InterruptedException;

    /// @param version the ID of one of the app's built versions
    /// @param environment the variables with the run's parameters and links. COMPAT(0.10.0): Version 0.10.0 ignores
    ///     them
    @RequiredFields
    record Execution(
            String id,
            PublishedApp app,
            int version,
            long timeoutSeconds,
            @Nullable Map<String, String> environment) {
        public Execution {
            requireValidId(id);
        }

        public boolean hasParameters() {
            return environment != null && environment.containsKey(RunParameters.VARIABLE);
        }

        /// Ensures that the ID is safe as a file name.
        public static void requireValidId(String id) {
            Require.require(id.matches("[a-z0-9-]{1,80}"), "the ID of the run is invalid");
        }

        public static String idOf(String guid, Run run) {
            return guid + "-" + run.id();
        }
    }

    /// How far an execution has progressed.
    enum Phase {
        QUEUED,
        RUNNING,
        /// The execution has succeeded, and the node is copying its output to the other nodes, which has its own time
        /// limit.
        COPYING,
        ENDED
    }

    /// @param lines the log of an execution that is still running
    /// @param result empty until the execution has ended
    record Status(Phase phase, List<String> lines, Optional<RunResult> result) {
        public Status {
            lines = List.copyOf(lines);
        }
    }
}
