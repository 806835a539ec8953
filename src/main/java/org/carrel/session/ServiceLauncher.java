package org.carrel.session;

import java.util.Locale;
import java.util.Optional;
import org.carrel.base.http.Feed;
import org.carrel.domain.app.AppId;
import org.carrel.domain.machine.NodeName;

/// Sets the number of replicas of a service across the cluster.
public interface ServiceLauncher {
    /// Starts or stops replicas until the requested number is running. New replicas start on the least busy nodes
    /// that have the app. Surplus replicas stop on the busiest nodes. The launch continues even if nobody reads the
    /// returned feed.
    /// @param replicas the number of replicas, from 0 to 1000
    /// @return the launch's progress, or empty if this node is already launching the app
    Optional<Feed<Step>> launch(AppId app, int replicas);

    /// One progress report of a launch.
    /// @param text a sentence that describes the step without naming the node. For `OUTPUT`, the text is instead
    ///     one output line of at most 2,000 characters
    record Step(StepType what, Optional<NodeName> node, String text) {}

    enum StepType {
        /// A node was selected to run a replica.
        CHOSEN,
        /// The service's installation printed a line.
        OUTPUT,
        READY,
        FAILED,
        STOPPED,
        /// A node is not responding, and may be running a replica.
        SILENT,
        /// The launch has ended with the requested number of replicas.
        DONE,
        /// The launch has ended without reaching the requested number of replicas.
        SHORT;

        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }

        public boolean isLast() {
            return this == DONE || this == SHORT;
        }
    }
}
