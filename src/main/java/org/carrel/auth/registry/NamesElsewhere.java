package org.carrel.auth.registry;

import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.UserId;

/// Names that stand in the users files of other machines. Somebody new by such a name would share sessions and files
/// with whoever it belongs to there. Blocks: virtual threads only.
@FunctionalInterface
public interface NamesElsewhere {
    /// Where there is no other machine.
    NamesElsewhere NONE = _ -> new Standing.Free();

    Standing of(UserId name) throws InterruptedException;

    sealed interface Standing {
        record Free() implements Standing {}

        record Taken(NodeName at) implements Standing {}

        /// @param by a machine at which people sign in, and that can't say whom its file names
        record Untold(NodeName by) implements Standing {}
    }
}
