package org.carrel.session.kind;

import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.domain.app.App;
import org.carrel.domain.kind.ProxyRules.InputMarker;
import org.carrel.domain.machine.Endpoint;
import org.carrel.session.kind.KindDriver.Site;

/// Installs the R and JavaScript code that lets a Shiny page reconnect after a lost connection (docs/adr/0010).
///
/// The files are copied to the session's directory, so that both ends of a session's link keep the same version when
/// Carrel is upgraded. The app's start command loads them after the user's R profile and before shiny. Apps, images and
/// R libraries need no changes.
final class ShinyLink {
    /// Counts only a linked page's message frames as user activity, because pings and acknowledgments are sent
    /// automatically.
    static final InputMarker MARKED = new InputMarker("carrel-link=1", 'm');

    /// The maximum number of unacknowledged bytes that R buffers for each page.
    static final long MAX_UNACKNOWLEDGED_BYTES = 16L << 20;

    static final Map<String, String> FILES = files();

    /// The path that responds if the session can enforce read-only access for viewers.
    static final String VIEWER_SUPPORT_PATH = "/carrel-mirror";

    /// The R code that loads the link. If loading fails, the error is written to the session's log and the app
    /// still starts.
    static final String LOAD = """
            local(tryCatch({ d <- Sys.getenv("CARREL_LINK"); if (nzchar(d)) { e <- new.env(parent = baseenv()); \
            sys.source(file.path(d, "link.R"), e); \
            e$hook(d, as.numeric(Sys.getenv("CARREL_LINK_WINDOW")), as.numeric(Sys.getenv("CARREL_LINK_KEEP"))) } }, \
            error = function(e) message("carrel link: pages of this app cannot reconnect after a lost connection: ", \
            conditionMessage(e))))""";

    private ShinyLink() {}

    /// A session can have only a few startup files, so each end of the link is one file.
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

    /// Whether R is working for its user; see `link-busy.R`.
    static boolean isBusy(Endpoint endpoint) {
        return endpoint instanceof Endpoint.Unix(var socket)
                && Files.exists(Path.of(socket + ".busy"), LinkOption.NOFOLLOW_LINKS);
    }

    /// Returns the environment variables that enable the link, or none if the app has no resume window.
    static Map<String, String> environment(App app, Site site) {
        return app.resumeWindow()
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
