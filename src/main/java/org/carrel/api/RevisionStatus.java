package org.carrel.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.carrel.base.json.RequiredFields;
import org.jspecify.annotations.Nullable;

/// Reports whether a node uses the cluster's current revision of settings and apps.
///
/// @param state `none` if the cluster has no revision, `pending` while the node fetches or checks the current revision,
///     `active`, `refused`, `unreachable`, or `unsupported` if the node's version has no revisions
/// @param revision the revision that the node uses; absent if the node uses its own files
/// @param problem why the node does not use the current revision
/// @param restart the settings that take effect only when the node restarts
@JsonInclude(JsonInclude.Include.NON_NULL)
@RequiredFields
public record RevisionStatus(
        String node,
        String state,
        @Nullable Integer revision,
        @Nullable String problem,
        List<String> restart) {
    /// The path of the status of the node that handles the request.
    public static final String PATH = ApiProtocol.ROOT + "/revisions/status";

    public static final String NONE = "none";
    public static final String PENDING = "pending";
    public static final String ACTIVE = "active";
    public static final String REFUSED = "refused";
    public static final String UNREACHABLE = "unreachable";
    public static final String UNSUPPORTED = "unsupported";
}
