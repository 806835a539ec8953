package org.carrel.tools.demo;

import java.util.List;
import org.carrel.api.NodeInfo;
import org.carrel.domain.machine.Resources;

/// Computes how many students fit into the demo. Every node keeps room for one more editor, because ada may have to
/// continue on any of them.
final class ClassSize {
    private ClassSize() {}

    /// The free capacity of a node.
    /// @param admitsByUse whether the node charges a session what it uses, which is less than an editor's demand
    record Room(Resources free, int sessions, boolean admitsByUse) {
        static Room of(NodeInfo node) {
            return new Room(
                    new Resources(node.capacityCpuMillis(), node.capacityMemoryBytes())
                            .minus(new Resources(node.committedCpuMillis(), node.committedMemoryBytes())),
                    node.maxSessions() - node.sessions(),
                    node.reclaimableMemoryBytes() != null);
        }

        private long seats(Resources student, Resources editor) {
            Resources left = free.minus(admitsByUse ? editor.scaleToPercent(50) : editor);
            long byMemory = left.memoryBytes() / Math.max(1, student.memoryBytes());
            long byCpu = left.cpuMillis() / Math.max(1, student.cpuMillis());
            return Math.max(0, Math.min(Math.min(byMemory, byCpu), sessions - 1));
        }
    }

    /// @param availableBytes the machine's free memory. The nodes' capacity ignores other programs, so the class takes
    ///     at most half of this amount
    /// @param student the demand of one student's session
    /// @param editor the demand of ada's editor
    static int of(List<Room> nodes, long availableBytes, Resources student, Resources editor) {
        long onNodes =
                nodes.stream().mapToLong(room -> room.seats(student, editor)).sum();
        return Math.clamp(
                Math.min(onNodes, availableBytes / 2 / Math.max(1, student.memoryBytes())), 0, Integer.MAX_VALUE);
    }
}
