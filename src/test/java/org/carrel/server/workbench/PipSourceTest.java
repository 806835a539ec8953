package org.carrel.server.workbench;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.carrel.base.Digests;
import org.carrel.support.Needs;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the real Python and pip against a local index, whose only wheel has the modules that the installer checks.
@Needs(Needs.Thing.VENV)
class PipSourceTest {
    private WorkbenchFixture machine;

    @BeforeEach
    void createMachine(@TempDir Path root) throws IOException {
        machine = new WorkbenchFixture(root);
        machine.script("usr/bin/python3", "exec /usr/bin/python3 \"$@\"");
        machine.environment.put("PIP_CONFIG_FILE", "/dev/null");
        machine.environment.put("PIP_INDEX_URL", root.resolve("index").toUri().toString());
    }

    @Test
    void installs_the_pinned_wheel_and_refuses_an_update_with_another_hash() throws Exception {
        String hash = publish("4.1");
        publish("4.2");
        machine.installer(source("4.1", hash)).installOrUpdate();
        List<String> lab = List.of(machine.workbench.lab().toString());
        assertThat(machine.host().run(lab, Map.of())).isEqualTo("4.1");
        assertThat(machine.root.resolve("home")).isEmptyDirectory();

        assertThatIOException()
                .isThrownBy(machine.installer(source("4.2", hash))::installOrUpdate)
                .withMessageContaining("Expected sha256 " + hash);
        assertThat(machine.host().run(lab, Map.of())).isEqualTo("4.1");
    }

    @Test
    void an_index_that_never_responds_costs_seconds() throws Exception {
        try (ServerSocket index = new ServerSocket(0, 10, InetAddress.ofLiteral("127.0.0.1"))) {
            machine.environment.put("PIP_INDEX_URL", "http://127.0.0.1:" + index.getLocalPort());
            // Machines often have such a setting, and it must not apply.
            machine.environment.put("PIP_DEFAULT_TIMEOUT", "180");
            long start = System.nanoTime();
            assertThatIOException()
                    .isThrownBy(machine.installer(source("4.1", "0".repeat(64)))::installOrUpdate)
                    .withMessageContaining("no index with the packages responded");
            assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(Duration.ofSeconds(80));
        }
    }

    private PipSource source(String version, String hash) {
        String pythons = "# Python: 3.11 3.12 3.13 3.14\n";
        return new PipSource(
                machine.host(), new PackageLock(pythons + "jupyterlab==" + version + " --hash=sha256:" + hash));
    }

    /// Adds a wheel to the index, which has the layout of PEP 503.
    /// @return the wheel's hash
    private String publish(String version) throws IOException {
        String info = "jupyterlab-" + version + ".dist-info/";
        Map<String, String> files = Map.of(
                "jupyterlab/labapp.py",
                "def main(): print('" + version + "')\n",
                "ipykernel/kernelapp.py",
                "",
                "terminado.py",
                "",
                info + "METADATA",
                "Metadata-Version: 2.1\nName: jupyterlab\nVersion: " + version + "\n",
                info + "WHEEL",
                "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n",
                info + "entry_points.txt",
                "[console_scripts]\njupyter-lab = jupyterlab.labapp:main\n",
                info + "RECORD",
                "");
        Path project = Files.createDirectories(machine.root.resolve("index/jupyterlab"));
        Path wheel = project.resolve("jupyterlab-" + version + "-py3-none-any.whl");
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(wheel))) {
            for (Map.Entry<String, String> file : files.entrySet()) {
                zip.putNextEntry(new ZipEntry(file.getKey()));
                zip.write(file.getValue().getBytes(UTF_8));
            }
        }
        Files.writeString(
                project.resolve("index.html"),
                "<!DOCTYPE html><a href='" + wheel.getFileName() + "'>" + wheel.getFileName() + "</a>\n",
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
        return HexFormat.of().formatHex(Digests.sha256().digest(Files.readAllBytes(wheel)));
    }
}
