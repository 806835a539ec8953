package org.carrel.session.kind;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.carrel.domain.app.App;

/// Forks Shiny sessions from a parent R process that has already loaded the app (docs/adr/0030).
///
/// Two small Perl programs wrap R; see their sources for details:
///
/// - `parent.pl` responds on the parent's socket.
/// - `child.pl` stands in for the forked R process. It runs under the session's launcher shim and has the session's
///   log.
record ShinyFork(ShinyDriver driver) implements KindDriver.Forking {
    private static final KindDriver.Probe READY = new KindDriver.Probe.Greeting("carrel-fork/1", 14);

    private static final Map<String, String> PARENT =
            BundledFiles.read("/session/kind/fork/", List.of("parent.R", "parent.pl"));
    private static final Map<String, String> CHILD = BundledFiles.read("/session/kind/fork/", List.of("child.pl"));

    /// The path at which the parent process receives fork requests, relative to the parent's `TMPDIR` (`tmp/`).
    private static final String REQUESTS = "requests";

    private static final String SERVE = """
            local({ e <- new.env(parent = baseenv()); sys.source(Sys.getenv("CARREL_PARENT"), e); \
            e$parent(Sys.getenv("CARREL_APP"), file.path(Sys.getenv("TMPDIR"), "%s"), Sys.getenv("CARREL_READY")) })""".formatted(REQUESTS);

    /// The R code that a parent process runs if the app is an R Markdown document. Documents cannot be forked, so
    /// the code prints the reason and exits. The app's sessions then show that reason in their logs.
    private static final String NO_DOCUMENT = """
            message("%san R Markdown document is rendered separately for each session"); \
            quit(save = "no", status = 75L)""".formatted(REFUSED);

    @Override
    public KindDriver.Plan parent(App app, KindDriver.Site site) {
        KindDriver.Plan ordinary = driver.plan(app, site);
        List<String> argv =
                new ArrayList<>(List.of("perl", site.baseDirectory() + "/parent.pl", KindDriver.socketOf(site)));
        // Use the normal R command, and replace only its last expression.
        argv.addAll(ordinary.argv().subList(0, ordinary.argv().size() - 1));
        argv.add(ShinyDriver.isDocument(app) ? NO_DOCUMENT : SERVE);
        Map<String, String> environment = new HashMap<>(ordinary.environment());
        environment.put("CARREL_PARENT", site.baseDirectory() + "/parent.R");
        return new KindDriver.Plan(
                argv, environment, ordinary.directory(), with(ordinary.files(), PARENT), ordinary.inject(), READY);
    }

    @Override
    public KindDriver.Plan child(App app, KindDriver.Site site, String parent) {
        KindDriver.Plan ordinary = driver.plan(app, site);
        return withCommandPrefix(
                List.of("perl", site.baseDirectory() + "/child.pl", parent + "/tmp/" + REQUESTS),
                ordinary,
                with(ordinary.files(), CHILD));
    }

    @Override
    public KindDriver.Plan unforked(App app, KindDriver.Site site, String reason) {
        KindDriver.Plan ordinary = driver.plan(app, site);
        String message = "carrel: this session was not forked because " + reason + "; starting a new R process instead";
        return withCommandPrefix(List.of("sh", "-c", "echo \"$0\"; exec \"$@\"", message), ordinary, ordinary.files());
    }

    private static KindDriver.Plan withCommandPrefix(
            List<String> prefix, KindDriver.Plan plan, Map<String, String> files) {
        List<String> argv = new ArrayList<>(prefix);
        argv.addAll(plan.argv());
        return new KindDriver.Plan(argv, plan.environment(), plan.directory(), files, plan.inject(), plan.probe());
    }

    private static Map<String, String> with(Map<String, String> files, Map<String, String> more) {
        Map<String, String> all = new HashMap<>(files);
        all.putAll(more);
        return all;
    }
}
