package org.carrel.feature.revisions;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.carrel.api.RevisionStatus;
import org.jspecify.annotations.Nullable;

/// The cluster's revisions, as one node knows them.
///
/// @param nodes the status of each node, starting with the node that responds
/// @param obstacle why this node cannot apply a revision; absent if it can
@JsonInclude(JsonInclude.Include.NON_NULL)
public record RevisionOverview(
        RevisionHistory history,
        List<RevisionStatus> nodes,
        @Nullable String obstacle) {}
