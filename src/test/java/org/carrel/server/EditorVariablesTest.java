package org.carrel.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.carrel.config.Configuration;
import org.carrel.config.DefaultPaths;
import org.carrel.config.MachineSize;
import org.carrel.config.Settings;
import org.carrel.domain.app.App;
import org.carrel.domain.app.Container;
import org.carrel.domain.app.EngineOptions;
import org.carrel.main.Features;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EditorVariablesTest {
    private static final String LAB = "apps: {lab: {kind: jupyter}}\n";
    private static final String PREVIEWS = "CARREL_PREVIEW_PATH";

    @TempDir
    Path directory;

    @Test
    void every_editor_gets_its_limits_and_previews_but_nothing_that_suggests_a_hub() throws Exception {
        for (var kind : Features.ALL.kinds(true).editors()) {
            Settings settings = settings("apps: {editor: {kind: " + kind.value() + "}}");
            App app = appOf(settings);
            App limited =
                    app.withLaunching(app.launching().withMemoryLimit(8L << 30).withCpuLimit(2500));
            Map<String, String> variables = variables(settings, limited, true);
            assertThat(variables)
                    .containsEntry("MEM_LIMIT", "8589934592")
                    .containsEntry("CPU_LIMIT", "2.5")
                    .containsKey(PREVIEWS);
            assertThat(variables.keySet()).noneMatch(name -> name.startsWith("JUPYTERHUB_API"));
        }
    }

    @Test
    void links_lead_below_the_address_of_the_session() throws Exception {
        assertThat(variables(LAB, true))
                .containsEntry("JUPYTERHUB_SERVICE_PREFIX", "/s/id/")
                .containsEntry("DASK_DISTRIBUTED__DASHBOARD__LINK", "/s/id/proxy/{port}/status");
    }

    @Test
    void an_upgraded_installation_has_previews_only_on_request() throws Exception {
        assertThat(variables(LAB + "defaults: 0.11", true)).doesNotContainKey(PREVIEWS);
        assertThat(variables(LAB + "defaults: 0.11\nsessions: {previews: true}", true))
                .containsKey(PREVIEWS);
    }

    @Test
    void only_a_new_installation_loads_the_settings_files() throws Exception {
        assertThat(variables(LAB, true)).containsEntry("CARREL_EDITOR_SETTINGS", "1");
        assertThat(variables(LAB + "defaults: 0.11", true)).doesNotContainKey("CARREL_EDITOR_SETTINGS");
    }

    @Test
    void a_process_has_previews_only_if_its_ports_are_private() throws Exception {
        assertThat(variables(LAB, false)).doesNotContainKey(PREVIEWS);
        assertThat(variables(LAB + "sessions: {private-ports: false}", true)).doesNotContainKey(PREVIEWS);
    }

    @Test
    void a_container_and_a_pod_have_previews_but_a_slurm_job_does_not() throws Exception {
        Settings settings = settings(LAB + "sessions: {private-ports: false}");
        App app = appOf(settings);
        App image = app.withLaunching(app.launching().withContainer(new Container("lab")));
        assertThat(variables(settings, image, false)).containsKey(PREVIEWS);
        assertThat(variables(settings, on("kubernetes", image), false)).containsKey(PREVIEWS);
        assertThat(variables(settings, on("slurm", image), true)).doesNotContainKey(PREVIEWS);
    }

    private static App on(String engine, App app) {
        return app.withLaunching(app.launching().with(new EngineOptions(engine, Map.of())));
    }

    private Map<String, String> variables(String yaml, boolean isRoot) throws Exception {
        Settings settings = settings(yaml);
        return variables(settings, appOf(settings), isRoot);
    }

    private static Map<String, String> variables(Settings settings, App app, boolean isRoot) {
        return new EditorVariables(settings.sessions(), Features.ALL.kinds(isRoot)).variablesFor(app, "/s/id");
    }

    private static App appOf(Settings settings) {
        return settings.catalog().apps().getFirst();
    }

    private Settings settings(String yaml) throws Exception {
        Files.writeString(directory.resolve("carrel.yaml"), yaml);
        Configuration configuration = new Configuration(
                Optional.empty(),
                Map.of(),
                Map.of(),
                Features.ALL.schema(),
                new DefaultPaths(directory, directory.resolve("state"), Path.of("/run/test")),
                MachineSize.detect(),
                Optional.empty());
        return ((Configuration.Loaded.Usable) configuration.load()).settings();
    }
}
