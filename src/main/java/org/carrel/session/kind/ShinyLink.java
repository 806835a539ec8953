package org.carrel.session.kind;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.domain.app.App;
import org.carrel.domain.kind.ProxyRules.InputMarker;
import org.carrel.session.kind.KindDriver.Site;

/// Installs the *link*: R and JavaScript code that lets a Shiny page reconnect after a lost connection (docs/adr/0010).
/// Apps, container images and R libraries need no changes.
///
/// Each session gets its own copy of the link's files. The session's R and JavaScript code therefore still match after
/// a Carrel upgrade. R loads the link after the user's R profile and before shiny.
final class ShinyLink {
    /// Identifies the WebSocket frames that count as user activity on a page that can reconnect. Only message
    /// frames count, because the page sends pings and acknowledgments automatically.
    static final InputMarker MARKED = new InputMarker("carrel-link=1", 'm');

    /// The maximum number of unacknowledged bytes that R buffers for each page.
    static final long MAX_UNACKNOWLEDGED_BYTES = 16L << 20;

    static final Map<String, String> FILES = files();

    /// The URL path that Carrel requests to find out whether a session can enforce read-only access for viewers.
    /// Such a session responds with status 204.
    static final String VIEWER_SUPPORT_PATH = "/carrel-mirror";

    /// The R code that loads `link.R`, which lets pages reconnect. If loading fails, the error goes to the
    /// session's log and the app still starts.
    static final String LOAD = """
            local(tryCatch({ d <- Sys.getenv("CARREL_LINK"); if (nzchar(d)) { e <- new.env(parent = baseenv()); \
            sys.source(file.path(d, "link.R"), e); \
            e$hook(d, as.numeric(Sys.getenv("CARREL_LINK_WINDOW")), as.numeric(Sys.getenv("CARREL_LINK_KEEP"))) } }, \
            error = function(e) message("carrel link: pages of this app cannot reconnect after a lost connection: ", \
            conditionMessage(e))))""";

    private ShinyLink() {}

    /// Concatenates the reconnection code into one R file and one JavaScript file, because a session can have only
    /// a few startup files.
    private static Map<String, String> files() {
        return Map.of(
                "link.R",
                joined("link.R", "link-rooms.R", "link-replay.R", "link-busy.R", "link-shiny.R"),
                "link.js",
                joined("bindings.js", "bookmarks.js", "inputs.js", "link.js", "mirror.js"));
    }

    private static String joined(String... names) {
        Map<String, String> texts = BundledFiles.read("/session/kind/link/", List.of(names));
        return Stream.of(names).map(texts::get).collect(Collectors.joining());
    }

    /// Returns whether the session's R process is computing for its user. See `link-busy.R`.
    static boolean isBusy(StateFiles files) throws IOException {
        return !files.read("s.busy").isEmpty();
    }

    /// Returns the environment variables that let the session's pages reconnect. If the app has no `resumeWindow`,
    /// reconnection is off and the map is empty.
    static Map<String, String> environment(App app, Site site) {
        return app.timeouts()
                .resumeWindow()
                .map(window -> Map.of(
                        "CARREL_LINK",
                        site.baseDirectory(),
                        "CARREL_LINK_WINDOW",
                        Long.toString(window.toSeconds()),
                        "CARREL_LINK_SEATS",
                        app.launching().seats() > 1 ? "true" : "",
                        "CARREL_LINK_KEEP",
                        Long.toString(MAX_UNACKNOWLEDGED_BYTES)))
                .orElse(Map.of());
    }
}
