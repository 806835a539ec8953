package org.carrel.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/// The objects in the memory of a session that can be suspended, such as RStudio's.
/// @param state `open` if a stop would save the workspace, `at-risk` if a running command may prevent that, and `saved`
///     or `lost` after a stop
/// @param bytes the size of a saved workspace
@JsonInclude(JsonInclude.Include.NON_NULL)
public record WorkspaceInfo(String state, @Nullable Long bytes) {
    public static final WorkspaceInfo OPEN = new WorkspaceInfo("open", null);
    public static final WorkspaceInfo AT_RISK = new WorkspaceInfo("at-risk", null);
    public static final WorkspaceInfo LOST = new WorkspaceInfo("lost", null);
}
