package org.carrel.server;

import java.util.Optional;

/// How the portal imitates an older system. A feature may provide this through [Extensions].
/// @param defaultUrl the base URL to which unknown paths are redirected, without a trailing `/`
/// @param shinyProxy whether links to apps behave as in ShinyProxy
public record PortalCompatibility(Optional<String> defaultUrl, boolean shinyProxy) {
    static PortalCompatibility of(NodeContext node) {
        return node.extensions.find(PortalCompatibility.class).orElse(new PortalCompatibility(Optional.empty(), false));
    }
}
