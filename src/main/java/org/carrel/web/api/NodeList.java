package org.carrel.web.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The list of the cluster's nodes.
/// @param missing former members that the responding node has not seen since it started. If there are any, the list is
///     incomplete. Older versions do not send this field.
public record NodeList(List<NodeInfo> items, @Nullable List<String> missing) {}
