package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.carrel.server.host.SystemPackages;
import org.carrel.server.workbench.InstallHost;
import org.carrel.server.workbench.Workbench;
import org.carrel.server.workbench.WorkbenchInstaller;
import org.carrel.support.FakeApt;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Installs the bundled lock from a real source, and uses the result in a session of another user.
@Needs({Thing.ROOT, Thing.JUPYTER})
@LongScenario("workbench")
class WorkbenchTest {
    private static final String PYTHON =
            "import os, sys; print('writable', os.access(sys.prefix, os.W_OK), sys.prefix)";

    @Test
    void a_session_runs_python_and_the_r_of_the_machine_and_has_a_terminal(@TempDir Path root) throws Exception {
        Files.setAttribute(root, "unix:mode", 0755);
        Workbench workbench = Workbench.ofMachine(root);
        var packages = new SystemPackages(new FakeApt(true), System.out::println);
        new WorkbenchInstaller(new InstallHost(root, System.getenv(), packages, System.out::println), workbench)
                .installOrUpdate();
        assertThat(workbench.isInstalled()).isTrue();

        try (RunningCarrel carrel =
                RunningCarrel.up("apps: {lab: {kind: jupyter, command: [" + workbench.lab() + "]}}\n")) {
            String id = carrel.start("ada", "lab", "default").get("id").asText();
            assertThat(carrel.raw("ada", id, "GET", "/s/" + id + "/lab", "")).contains("<title>JupyterLab</title>");
            assertThat(run(carrel, id, "python3", PYTHON))
                    .contains("writable False " + workbench.directory().resolve("1/env"));
            assertThat(run(carrel, id, "ir", "cat(R.home())")).contains("/usr/lib/R");
            assertThat(carrel.raw("ada", id, "POST", "/s/" + id + "/api/terminals", "{}"))
                    .contains("\"name\"");
        }
    }

    private static String run(RunningCarrel carrel, String id, String kernelName, String code) throws Exception {
        String kernels = "/s/" + id + "/api/kernels";
        String kernel = carrel.json(carrel.raw("ada", id, "POST", kernels, "{\"name\":\"" + kernelName + "\"}"))
                .path("id")
                .asText();
        try (RawWebSocket channels =
                carrel.webSocket("ada", id, kernels + "/" + kernel + "/channels?session_id=test")) {
            channels.sendText(JupyterTest.executeRequest(code));
            return channels.await(text -> text.contains("\"stdout\"")).orElseThrow();
        }
    }
}
