package org.carrel.e2e.editors;

import java.util.List;
import java.util.Locale;

/// Where sessions are served. On a server without a host name, the portal's address decides.
enum Origin {
    OWN("localhost"),
    PATH("127.0.0.1");

    final String host;

    Origin(String host) {
        this.host = host;
    }

    /// Returns both modes, or the one that the parameter `origin` names.
    static List<Origin> selected() {
        return System.getProperty("carrel.origin") instanceof String name
                ? List.of(valueOf(name.toUpperCase(Locale.ROOT)))
                : List.of(values());
    }
}
