package org.carrel.api;

import org.jspecify.annotations.Nullable;

/// The body of `POST /api/v1/nodes/{name}/forget`.
/// @param revoke whether to also revoke the node's membership. The cluster then rejects the node, even if the node is
///     still reachable
public record ForgetRequest(@Nullable Boolean revoke) {}
