package org.carrel.session.kind;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.carrel.domain.app.App;

/// Shiny sessions forked from an R that has loaded the app (docs/adr/0030). Both ends are small Perl programs in
/// front of R: one answers for the parent on its socket, the other stands for the child in its session, whose shim
/// and log it has. What they do is said in their files.
final class ShinyFork implements KindDriver.Forking {
    private static final KindDriver.Probe READY = new KindDriver.Probe.Greeting("carrel-fork/1", 14);

    private static final Map<String, String> PARENT = OwnFiles.read("/fork/", List.of("parent.R", "parent.pl"));
    private static final Map<String, String> CHILD = OwnFiles.read("/fork/", List.of("child.pl"));

    /// in the parent's `tmp/`, as `TMPDIR` says there
    private static final String REQUESTS = "requests";

    private static final String SERVE = """
            local({ e <- new.env(parent = baseenv()); sys.source(Sys.getenv("CARREL_PARENT"), e); \
            e$parent(Sys.getenv("CARREL_APP"), file.path(Sys.getenv("TMPDIR"), "%s"), Sys.getenv("CARREL_READY")) })""".formatted(REQUESTS);

    /// so that the sessions say why
    private static final String NO_DOCUMENT = """
            message("%san R Markdown document is rendered separately for each session"); \
            quit(save = "no", status = 75L)""".formatted(REFUSED);

    private final ShinyDriver driver;

    ShinyFork(ShinyDriver driver) {
        this.driver = driver;
    }

    @Override
    public KindDriver.Plan parent(App app, KindDriver.Site site) {
        KindDriver.Plan ordinary = driver.plan(app, site);
        List<String> argv =
                new ArrayList<>(List.of("perl", site.baseDirectory() + "/parent.pl", KindDriver.socketOf(site)));
        // the same R, that does something else in the end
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
        return before(
                List.of("perl", site.baseDirectory() + "/child.pl", parent + "/tmp/" + REQUESTS),
                ordinary,
                with(ordinary.files(), CHILD));
    }

    @Override
    public KindDriver.Plan alone(App app, KindDriver.Site site, String why) {
        KindDriver.Plan ordinary = driver.plan(app, site);
        String said = "carrel: this session was not forked because " + why + "; starting a new R process instead";
        return before(List.of("sh", "-c", "echo \"$0\"; exec \"$@\"", said), ordinary, ordinary.files());
    }

    private static KindDriver.Plan before(List<String> words, KindDriver.Plan plan, Map<String, String> files) {
        List<String> argv = new ArrayList<>(words);
        argv.addAll(plan.argv());
        return new KindDriver.Plan(argv, plan.environment(), plan.directory(), files, plan.inject(), plan.probe());
    }

    private static Map<String, String> with(Map<String, String> files, Map<String, String> more) {
        Map<String, String> all = new HashMap<>(files);
        all.putAll(more);
        return all;
    }
}
