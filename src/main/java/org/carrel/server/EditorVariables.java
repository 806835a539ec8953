package org.carrel.server;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.carrel.config.Settings;
import org.carrel.domain.app.App;
import org.carrel.domain.kind.KindTrait;
import org.carrel.domain.machine.ResourceLimits;
import org.carrel.session.SessionExtras;
import org.carrel.session.kind.EditorSettings;
import org.carrel.session.kind.KindDriver;

/// Gives editors the variables by which common tools find their limits and their address (docs/adr/0149), and
/// those that turn on parts of the editors' scripts.
record EditorVariables(Settings.Sessions settings, KindRegistry kinds) {
    /// Turns previews on for the editors' scripts. The value is the path at which a browser reaches `{port}`.
    private static final String PREVIEW_PATH = "CARREL_PREVIEW_PATH";

    SessionExtras addTo(SessionExtras others) {
        return (session, app, path) -> {
            SessionExtras.Pieces pieces = others.of(session, app, path);
            // Nobody can open the ports of a job.
            Map<String, String> all =
                    new HashMap<>(variablesFor(app, session.purpose().servesApp() ? path : ""));
            all.putAll(pieces.environment());
            return new SessionExtras.Pieces(all, pieces.labels(), pieces.accessToken());
        };
    }

    /// @param prefix the session's URL path, or an empty string if it has none
    Map<String, String> variablesFor(App app, String prefix) {
        Optional<KindDriver> editor = kinds.kinds().stream()
                .filter(it -> it.id().equals(app.kind()) && it.traits().contains(KindTrait.KEEPS_FILES))
                .findFirst();
        if (editor.isEmpty() || app.attachment().isPresent()) return Map.of();
        KindDriver driver = editor.get();
        Map<String, String> variables = new HashMap<>();
        if (settings.hasEditorSettings()) variables.put(EditorSettings.VARIABLE, "1");
        // These names and their units are those of JupyterHub (`Spawner.get_env`).
        ResourceLimits limits = app.limits();
        if (limits.memoryBytes() > 0) variables.put("MEM_LIMIT", Long.toString(limits.memoryBytes()));
        if (limits.cpuMillis() > 0) variables.put("CPU_LIMIT", Double.toString(limits.cpuMillis() / 1000.0));
        if (prefix.isEmpty()) return variables;
        if (driver.hasPortPaths()) variables.put("JUPYTERHUB_SERVICE_PREFIX", prefix + "/");
        if (settings.hasPreviews() && hasOwnPorts(app)) variables.putAll(forPreviews(driver, prefix));
        return variables;
    }

    private boolean hasOwnPorts(App app) {
        if (app.service().isPresent()) return false;
        // A pod has its own network, but a Slurm job shares that of its compute node, even with an image.
        if (app.runsOnEngine()) return app.engine().equals(Optional.of("kubernetes"));
        if (app.runsInContainer()) return true;
        // All users of an app with storage have the same uid.
        return kinds.isolatesUsers()
                && settings.hasPrivatePorts()
                && app.storage().isEmpty();
    }

    private static Map<String, String> forPreviews(KindDriver driver, String prefix) {
        // Streamlit would otherwise also listen on the network, where ports are not private.
        Map<String, String> variables = new HashMap<>(Map.of("STREAMLIT_SERVER_ADDRESS", "127.0.0.1"));
        if (driver.hasPortPaths()) {
            variables.put(PREVIEW_PATH, prefix + "/proxy/{port}/");
            variables.put("DASK_DISTRIBUTED__DASHBOARD__LINK", prefix + "/proxy/{port}/status");
            variables.put("TENSORBOARD_PROXY_URL", prefix + "/proxy/%PORT%/");
        } else {
            // RStudio scrambles the port in the path. It also replaces the Host header (ServerSessionProxy.cpp), so
            // Streamlit would refuse the WebSocket of its own page.
            variables.put(PREVIEW_PATH, "./");
            variables.put("STREAMLIT_SERVER_ENABLE_CORS", "false");
            // RStudio sets DISPLAY, so Streamlit would ask for an email address and look for a desktop's browser.
            variables.put("STREAMLIT_SERVER_HEADLESS", "true");
        }
        return variables;
    }
}
