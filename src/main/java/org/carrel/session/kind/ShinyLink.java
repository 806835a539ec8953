package org.carrel.session.kind;

import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.domain.app.App;
import org.carrel.domain.kind.ProxyRules.Marked;
import org.carrel.domain.machine.Endpoint;
import org.carrel.session.kind.KindDriver.Site;

/// How the two ends of a link come into a Shiny session, so that its pages survive a cut of their connection
/// (docs/adr/0010). Its files lie in the session's own directory: they stay as they were when this program is replaced,
/// so the two ends of one session are always of one make. They are loaded by the first words of the command that starts
/// the app, behind the user's own profile and before shiny: apps, images and R's library stay as they are.
final class ShinyLink {
    /// Of a linked page's frames only messages are the user's: pings and acknowledgements come by themselves.
    static final Marked MARKED = new Marked("carrel-link=1", 'm');

    /// bytes that R keeps for each page that has not acknowledged them
    static final long KEPT_BYTES = 16L << 20;

    static final Map<String, String> FILES = files();

    /// Where an app answers that holds viewers to looking.
    static final String SHOWS_PAGES = "/carrel-mirror";

    /// Whatever fails in it is said in the session's log, and the app starts.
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
        Map<String, String> texts = OwnFiles.read("/link/", List.of(names));
        return Stream.of(names).map(texts::get).collect(Collectors.joining());
    }

    /// Whether R is working for its user; see `link-busy.R`.
    static boolean isBusy(Endpoint endpoint) {
        return endpoint instanceof Endpoint.Unix(var socket)
                && Files.exists(Path.of(socket + ".busy"), LinkOption.NOFOLLOW_LINKS);
    }

    /// Without a window nothing is loaded.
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
                        Long.toString(KEPT_BYTES)))
                .orElse(Map.of());
    }
}
