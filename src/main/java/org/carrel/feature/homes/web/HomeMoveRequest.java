package org.carrel.feature.homes.web;

import org.jspecify.annotations.Nullable;

/// A request to move a user's home directory to another node.
/// @param to the name of the new home node
/// @param files false to leave the files behind and start with an empty home directory; defaults to true
public record HomeMoveRequest(@Nullable String to, @Nullable Boolean files) {}
