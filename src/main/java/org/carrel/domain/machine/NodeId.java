package org.carrel.domain.machine;

import java.util.HexFormat;
import java.util.regex.Pattern;
import org.carrel.domain.Require;

/// The identity of a node. The ID is generated randomly once and is bound to the machine. It stays the same when the
/// node's name or address changes.
/// @param value 64 random bits as 16 hex digits
public record NodeId(String value) implements Comparable<NodeId> {
    private static final Pattern PATTERN = Pattern.compile("[0-9a-f]{16}");

    public NodeId {
        Require.matching(PATTERN, value, "a node ID");
    }

    /// @param random 8 random bytes
    public static NodeId of(byte[] random) {
        Require.require(random.length == 8, "a node ID requires 8 random bytes");
        return new NodeId(HexFormat.of().formatHex(random));
    }

    @Override
    public int compareTo(NodeId other) {
        return value.compareTo(other.value);
    }

    @Override
    public String toString() {
        return value;
    }
}
