package org.carrel.feature.homes.web;

import java.util.List;
import java.util.Objects;

/// The home directories of all users.
/// @param silent the nodes that did not respond, whose replicas are not listed
public record HomeList(List<HomeInfo> items, List<String> silent) {
    public HomeList {
        // COMPAT(0.10.0): Version 0.10.0 does not send this field.
        silent = Objects.requireNonNullElse(silent, List.of());
    }
}
