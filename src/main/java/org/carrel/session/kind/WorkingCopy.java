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
import org.carrel.launch.Launcher;

/// Starts a session in a private, writable copy of its app's directory (docs/adr/0062).
public final class WorkingCopy {
    private static final Map<String, String> FILES =
            OwnFiles.read("/workingcopy/", List.of(Launcher.WORKING_COPY_SCRIPT));
    /// The app's own PATH may not include Perl.
    private static final String PERL = "/usr/bin/perl";

    private WorkingCopy() {}

    /// @return the same plan if the session runs in the app's own directory
    public static KindDriver.Plan around(
            KindDriver.Plan plan, KindDriver driver, App app, Owner owner, KindDriver.Site site) {
        // Forked sessions serve files from their parent's directory, and can outlive the parent.
        if (plan.directory().isEmpty() || owner.is(Owner.Role.ITSELF) || !appliesTo(app, driver)) return plan;
        List<String> argv =
                new ArrayList<>(List.of(PERL, site.baseDirectory() + "/" + Launcher.WORKING_COPY_SCRIPT, mode(app)));
        argv.addAll(plan.argv());
        Map<String, String> files = new HashMap<>(plan.files());
        files.putAll(FILES);
        return new KindDriver.Plan(
                argv, plan.environment(), plan.directory(), files, plan.inject(), plan.probe(), plan.port());
    }

    private static String mode(App app) {
        if (app.launching().published().isPresent()) return "copy-all";
        return app.source().isPresent() ? "fetched" : "keep-writable";
    }

    private static boolean appliesTo(App app, KindDriver driver) {
        return driver.traits().contains(KindTrait.RUNS_IN_WORKING_COPY)
                && app.launching().hosting().workingCopy()
                && app.service().isEmpty()
                && !app.isContained()
                && Files.isExecutable(Path.of(PERL));
    }
}
