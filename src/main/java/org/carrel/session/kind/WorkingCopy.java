package org.carrel.session.kind;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.carrel.domain.app.App;
import org.carrel.domain.kind.KindTrait;
import org.carrel.domain.user.Owner;
import org.carrel.launch.WorkingCopyRules;

/// Starts a session in a private, writable copy of its app's directory (docs/adr/0062).
public final class WorkingCopy {
    private static final Map<String, String> FILES =
            BundledFiles.read("/session/kind/workingcopy/", List.of(WorkingCopyRules.SCRIPT));
    /// The absolute path of Perl, because the app's own PATH may not include it.
    private static final String PERL = "/usr/bin/perl";

    private WorkingCopy() {}

    /// Wraps the plan so that the session runs in a working copy. Returns the plan unchanged if the session runs in
    /// the app's own directory.
    public static KindDriver.Plan wrap(
            KindDriver.Plan plan, KindDriver driver, App app, Owner owner, KindDriver.Site site) {
        // A fork parent gets no working copy, because forked sessions serve files from its directory and can outlive
        // it.
        if (plan.directory().isEmpty() || owner.is(Owner.Role.ITSELF) || !appliesTo(app, driver)) return plan;
        List<String> argv =
                new ArrayList<>(List.of(PERL, site.baseDirectory() + "/" + WorkingCopyRules.SCRIPT, mode(app)));
        argv.addAll(plan.argv());
        Map<String, String> files = new HashMap<>(plan.files());
        files.putAll(FILES);
        return new KindDriver.Plan(
                argv, plan.environment(), plan.directory(), files, plan.inject(), plan.probe(), plan.port());
    }

    private static String mode(App app) {
        if (app.launching().published().isPresent()) return "copy-all";
        return app.program().source().isPresent() ? "fetched" : "keep-writable";
    }

    private static boolean appliesTo(App app, KindDriver driver) {
        return driver.traits().contains(KindTrait.RUNS_IN_WORKING_COPY)
                && app.launching().hosting().workingCopy()
                && app.service().isEmpty()
                && AppLocation.usesLocalPrograms(app)
                && Files.isExecutable(Path.of(PERL));
    }
}
