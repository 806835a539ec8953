package org.carrel.session.kind;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.cluster.view.SafeStartReport;
import org.carrel.domain.machine.Endpoint;
import org.carrel.launch.WorkspaceScript;
import org.carrel.session.kind.KindDriver.Plan;
import org.carrel.session.kind.KindDriver.Site;

/// Starts an editor without its user's settings, on request or after a failed start (docs/adr/0148). Scripts do
/// the work, because it must happen as the user and where the app runs.
public final class SafeStart {
    private static final String SCRIPT = "retry.sh";
    private static final Map<String, String> FILES =
            BundledFiles.read("/session/kind/editor/", List.of(SCRIPT, "safe.sh", "accounts.sh"));
    private static final String REPORT_FILE = "safe-start";
    private static final String OFFER_FILE = REPORT_FILE + "-offer";

    private SafeStart() {}

    /// @param startupFiles see `KindDriver.startupFiles`
    /// @param isRequested whether the first attempt already skips the user's settings
    public static Plan wrap(Plan plan, Site site, List<String> startupFiles, boolean isRequested) {
        String socket = site.endpoint() instanceof Endpoint.Unix(var path) ? path : "";
        List<String> argv = new ArrayList<>(List.of("/bin/sh", site.baseDirectory() + "/" + SCRIPT, socket));
        argv.addAll(plan.argv());
        Map<String, String> environment = new HashMap<>(plan.environment());
        environment.put("CARREL_STARTUP_FILES", String.join(" ", startupFiles));
        environment.put(
                "CARREL_SAFE_REPORT", LocalStateFiles.directoryOf(site.endpoint(), site.secret()) + "/" + REPORT_FILE);
        if (isRequested) environment.put(WorkspaceScript.SAFE_VARIABLE, "1");
        Map<String, String> files = new HashMap<>(plan.files());
        files.putAll(FILES);
        return new Plan(argv, environment, plan.directory(), files, plan.inject(), plan.probe(), plan.port());
    }

    public static Optional<SafeStartReport> reported(StateFiles files) throws IOException {
        for (String name : List.of(REPORT_FILE, OFFER_FILE))
            if (files.read(name).get(name) instanceof String file)
                return Optional.of(new SafeStartReport(name.equals(OFFER_FILE), file.replaceAll("\\p{Cntrl}", "?")));
        return Optional.empty();
    }
}
