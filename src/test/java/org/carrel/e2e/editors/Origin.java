package org.carrel.e2e.editors;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.Arguments;

/// Where sessions are served. On a server without a host name, the portal's address decides.
enum Origin {
    OWN("localhost"),
    PATH("127.0.0.1"),
    /// Needs a server without a wildcard domain, so it cannot run together with `OWN`.
    CONTENT("localhost");

    final String host;

    Origin(String host) {
        this.host = host;
    }

    /// Returns `OWN` and `PATH`, or the mode that the parameter `origin` names.
    static List<Origin> selected() {
        return System.getProperty("carrel.origin") instanceof String name
                ? List.of(valueOf(name.toUpperCase(Locale.ROOT)))
                : List.of(OWN, PATH);
    }

    /// Returns the pairs of an editor and a mode. With the parameter `one-origin`, each editor gets only one mode, and
    /// the editors together still cover all three.
    static Stream<Arguments> withEditors() {
        return Editor.selected().stream()
                .flatMap(editor -> selected().stream()
                        .filter(origin -> !Boolean.getBoolean("carrel.one-origin") || origin == oneFor(editor))
                        .map(origin -> Arguments.of(editor, origin)));
    }

    private static Origin oneFor(Editor editor) {
        return switch (editor) {
            case JUPYTERLAB, RSTUDIO -> OWN;
            case VSCODE -> PATH;
            case NOTEBOOK -> CONTENT;
        };
    }
}
