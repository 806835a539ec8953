package org.carrel.e2e;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import org.carrel.support.Await;

/// The differences between the real engines, for scenarios that run on both. All queries go to the engine itself.
interface ScenarioEngine extends AutoCloseable {
    /// Opens the engine that the scenario's parameter `engine` names.
    static ScenarioEngine selected() throws Exception {
        return switch (System.getProperty("carrel.engine", "")) {
            case "kubernetes" -> new KubernetesScenarioEngine();
            case "slurm" -> new SlurmScenarioEngine();
            default -> throw new IllegalArgumentException("set carrel.engine to kubernetes or slurm");
        };
    }

    String name();

    /// Returns the top-level settings that a node with this engine needs, apart from `node`.
    String settings() throws Exception;

    /// Returns the settings of a web app that starts quickly and serves the text "tiny app".
    String tinyApp() throws Exception;

    /// Returns the settings of the Shiny app in `src/test/engines/counter`.
    String counterApp();

    /// Returns the settings of a Jupyter app, without the braces.
    String jupyterApp();

    /// Returns the definitions of all pods or jobs, as other users of the cluster may read them.
    String describeWorkloads() throws Exception;

    /// Creates an empty file in the home of one of ada's running sessions.
    void createFileInHome(String session, String name) throws Exception;

    /// Starts the Shiny app without Carrel, and returns the address at which the app will listen.
    URI startBareCounter() throws Exception;

    void stopBareCounter() throws Exception;

    /// Returns the host name that the processes of a running session should see.
    String hostOf(String session) throws Exception;

    /// Returns the session ID of every pod or job that was created since this object was opened, including duplicates.
    List<String> submittedSessions() throws Exception;

    /// Lists the pods, Secrets, jobs and temporary directories that exist now.
    List<String> resources() throws Exception;

    default void awaitNoResources() throws Exception {
        try {
            Await.until(
                    "the engine is empty",
                    Duration.ofSeconds(90),
                    () -> resources().isEmpty());
        } catch (AssertionError timeout) {
            throw new AssertionError("left over on " + name() + ": " + resources(), timeout);
        }
    }

    /// Starts a Carrel of one node with this engine and one app.
    default RunningCarrel startCarrel(String app, String appSettings) throws Exception {
        return RunningCarrel.up(
                "node: {engine: %s}\napps: {%s: %s}\n%s".formatted(name(), app, appSettings, settings()));
    }
}
