package org.carrel.feature.files.api;

import java.time.Instant;
import org.carrel.domain.Require;
import org.carrel.domain.machine.NodeName;

/// The copy of a home directory from which files are read.
public sealed interface FileSource {
    FileSource HOME = new Current(false);

    /// The home, or its newest replica if the home's node is unreachable.
    FileSource HOME_OR_REPLICA = new Current(true);

    /// The newest replica, for a home whose node responds but cannot read it.
    FileSource REPLICA = new Replica();

    record Replica() implements FileSource {}

    record Current(boolean allowsReplica) implements FileSource {}

    /// The snapshot that a node took at a certain time.
    record Snapshot(NodeName node, Instant at) implements FileSource {
        /// Returns the form that is used in URLs.
        public String id() {
            return at.toEpochMilli() + "-" + node.value();
        }

        /// @throws IllegalArgumentException if the text is not an `id`
        public static Snapshot parse(String id) {
            String[] parts = id.split("-", 2);
            Require.require(parts.length == 2 && parts[0].matches("[0-9]{1,14}"), "invalid version of a file");
            return new Snapshot(new NodeName(parts[1]), Instant.ofEpochMilli(Long.parseLong(parts[0])));
        }
    }
}
