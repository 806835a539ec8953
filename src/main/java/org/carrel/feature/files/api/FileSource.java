package org.carrel.feature.files.api;

import java.time.Instant;
import org.carrel.domain.Require;
import org.carrel.domain.machine.NodeName;

/// The copy of a home directory from which files are read.
public sealed interface FileSource {
    FileSource HOME = new Current(Fallback.NEVER);

    /// The home, or its newest replica if the home's node is unreachable or cannot read the home.
    FileSource HOME_OR_REPLICA = new Current(Fallback.IF_UNAVAILABLE);

    /// When the newest replica takes the place of the home. Each value includes the ones before it.
    enum Fallback {
        NEVER,
        /// This is for a caller that tries again, because a home on a node that responds may only be moving.
        IF_UNREACHABLE,
        /// This includes a node that responds, but has not mounted its homes.
        IF_UNAVAILABLE,
        /// This also includes a node that has too many file operations. It is for a caller that cannot try again.
        IF_BUSY
    }

    default boolean usesReplica(Fallback when) {
        return this instanceof Current(var fallback) && fallback.compareTo(when) >= 0;
    }

    record Current(Fallback fallback) implements FileSource {}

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
