package org.carrel.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The list of the cluster's nodes.
/// @param missing the nodes that used to be in the cluster, but have not been seen since the responding server started.
///     If there are any, `items` is incomplete. COMPAT(c597d6f5): Older Carrel versions do not send this field.
public record NodeList(List<NodeInfo> items, @Nullable List<String> missing) {}
