package org.carrel.web.api;

import org.jspecify.annotations.Nullable;

/// The body of `POST /api/v1/nodes/{name}/forget`.
/// @param revoke whether to also revoke the node, so that the other nodes reject it even if it is still reachable
public record ForgetRequest(@Nullable Boolean revoke) {}
