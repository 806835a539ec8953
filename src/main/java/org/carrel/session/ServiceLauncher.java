package org.carrel.session;

import java.util.Locale;
import java.util.Optional;
import org.carrel.base.http.Feed;
import org.carrel.domain.app.AppId;
import org.carrel.domain.machine.NodeName;

/// Sets the number of replicas of a service across the cluster.
public interface ServiceLauncher {
    /// Starts replicas on the least busy nodes that have the app, or stops replicas on the busiest nodes, until the
    /// requested number is running. The launch continues even if the feed is not read.
    /// @param replicas the number of replicas, from 0 to 1000
    /// @return the launch's progress, or empty if this node is already launching the app
    Optional<Feed<Step>> launch(AppId app, int replicas);

    /// @param text a sentence without the node's name, or for OUTPUT one line of at most 2,000 characters
    record Step(StepType what, Optional<NodeName> node, String text) {}

    enum StepType {
        /// A node was selected.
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
