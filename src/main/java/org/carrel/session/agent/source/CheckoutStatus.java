package org.carrel.session.agent.source;

import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// The state of one node's files for an app with a `branch` setting. Nodes exchange this record as JSON.
/// @param isServing whether new sessions can start on the node
/// @param commit the commit that new sessions use; empty if the node has no files, or files from earlier settings
/// @param prepared the commits that are ready for use
/// @param failures the reason for each commit that the node could not prepare
public record CheckoutStatus(
        boolean isServing, Optional<String> commit, Set<String> prepared, Map<String, String> failures) {}
