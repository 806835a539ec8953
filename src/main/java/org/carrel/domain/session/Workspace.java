package org.carrel.domain.session;

import static org.carrel.domain.Require.require;

/// What became of the objects in a session's memory when the session was suspended.
/// @param saved whether the next session can restore the objects
/// @param bytes the size on disk, or 0 if the workspace was not saved
public record Workspace(boolean saved, long bytes) {
    public static final Workspace LOST = new Workspace(false, 0);

    public Workspace {
        require(bytes >= 0, "the size of a workspace cannot be negative");
    }
}
