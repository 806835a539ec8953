package org.carrel.session.kind;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.carrel.domain.app.App;

/// Lets a session install R and Python packages into its user's home, and load those of its app's environment
/// (docs/adr/0070). A script does the work, because it must run as the user and where the app runs.
public final class SessionPackages {
    /// The variables that contain the directories of the app's environments.
    public static final String R_ENVIRONMENT = "CARREL_R_ENVIRONMENT";
    public static final String PYTHON_ENVIRONMENT = "CARREL_PYTHON_ENVIRONMENT";
    private static final String SHELL = "/bin/sh";
    private static final String SCRIPT = "packages.sh";
    private static final Map<String, String> FILES =
            BundledFiles.read("/session/kind/packages/", List.of(SCRIPT, "sitecustomize.py", "libraries.R"));

    private SessionPackages() {}
    /// Returns the plan unchanged if the session has neither its user's home nor an environment.
    public static KindDriver.Plan wrap(KindDriver.Plan plan, KindDriver driver, App app, KindDriver.Site site) {
        boolean hasHome = driver.keepsFiles(app) && app.storage().isEmpty();
        boolean hasEnvironment = !environments(app).isEmpty();
        if (!(hasHome || hasEnvironment) || !canRunScript(plan, app)) return plan;
        List<String> argv =
                new ArrayList<>(List.of(SHELL, site.baseDirectory() + "/" + SCRIPT, hasHome ? "personal" : "app-only"));
        argv.addAll(plan.argv());
        Map<String, String> files = new HashMap<>(plan.files());
        files.putAll(FILES);
        return new KindDriver.Plan(
                argv, plan.environment(), plan.directory(), files, plan.inject(), plan.probe(), plan.port());
    }
    /// Returns the directories of the app's environments.
    public static List<String> environments(App app) {
        return Stream.of(R_ENVIRONMENT, PYTHON_ENVIRONMENT)
                .flatMap(name -> Stream.ofNullable(app.environment().get(name)))
                .toList();
    }

    /// An image may have no shell, or an entry point that expects other arguments.
    static boolean canRunScript(KindDriver.Plan plan, App app) {
        return !plan.argv().isEmpty()
                && (AppLocation.usesLocalPrograms(app) || plan.argv().getFirst().equals(SHELL));
    }
}
