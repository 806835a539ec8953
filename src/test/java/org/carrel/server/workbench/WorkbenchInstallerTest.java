package org.carrel.server.workbench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.carrel.base.Digests;
import org.carrel.base.Threads;
import org.carrel.support.Await;
import org.carrel.support.FakeApt;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the choice of a source, the hashes and the updates, with a script in place of micromamba.
class WorkbenchInstallerTest {
    /// Like micromamba 2.9, the script downloads into subdirectories of the cache, and lists the environment in the
    /// home. The "channel" is a directory, and the archive of jupyterlab is the program itself.
    private static final String MICROMAMBA = """
            for word; do case $word in --prefix=*) prefix=${word#*=} ;; --download-only | --offline) step=$word ;; esac; done
            echo "$step" >>"$ROOT/steps"
            mkdir -p "$HOME/.conda" && echo "$prefix" >>"$HOME/.conda/environments.txt"
            channel=$(cat "$HOME/.condarc")
            [ -d "$channel" ] || { echo "could not connect to https://ada:secret@mirror.example"; exit 1; }
            if [ "$step" = --download-only ]; then cp -R "$channel" "$CONDA_PKGS_DIRS/noarch"; exit; fi
            umask 077
            mkdir -p "$prefix/bin"
            cp "$CONDA_PKGS_DIRS"/noarch/jupyterlab-* "$prefix/bin/jupyter-lab"
            printf '#!/bin/sh\\nexit %s\\n' "${PYTHON_STATUS:-0}" >"$prefix/bin/python"
            chmod 777 "$prefix"/bin/*
            switches=$prefix/etc/jupyter/jupyter_server_config.d
            mkdir -p "$switches" && touch "$switches/jupyter-server-proxy.json"
            [ -z "${HANG:-}" ] || { : >"$ROOT/hanging"; sleep 600; }
            """;

    private WorkbenchFixture machine;
    private Workbench workbench;

    @BeforeEach
    void createMachine(@TempDir Path root) throws IOException {
        machine = new WorkbenchFixture(root);
        workbench = machine.workbench;
        machine.environment.put("ROOT", root.toString());
        machine.script("path/micromamba", MICROMAMBA);
        Files.writeString(root.resolve("home/.condarc"), root.resolve("channel").toString());
    }

    @Test
    void everybody_can_read_the_workbench_and_nobody_can_write_to_it() throws Exception {
        WorkbenchInstaller installer = machine.installer(publish("1"));
        installer.installOrUpdate();
        assertThat(installer.command()).containsExactly(workbench.lab().toString());
        try (Stream<Path> files = Files.walk(workbench.directory().resolve("1/env"))) {
            for (Path file : files.toList())
                assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                        .as("%s", file)
                        .isIn("r-xr-xr-x", "r--r--r--");
        }
        assertThat(Files.getPosixFilePermissions(workbench.directory().resolve("1")))
                .isEqualTo(PosixFilePermissions.fromString("rwxr-xr-x"));
        assertThat(workbench.directory().resolve("1").toFile().list()).containsExactly("env");
        assertThat(machine.root.resolve("home").toFile().list()).containsExactly(".condarc");
    }

    @Test
    void the_port_proxy_is_off_until_a_session_turns_it_on() throws Exception {
        machine.installer(publish("1")).installOrUpdate();
        assertThat(workbench.directory().resolve("1/env/etc/jupyter/jupyter_server_config.d"))
                .isEmptyDirectory();
    }

    @Test
    void an_archive_with_another_hash_or_outside_the_lock_is_never_installed() throws Exception {
        CondaSource source = publish("1");
        Path extra = Files.writeString(machine.root.resolve("channel/other-1-0.conda"), "");
        assertFails(source, "other-1-0.conda does not have a hash that Carrel expects");
        Files.delete(extra);
        Path archive = Files.writeString(machine.root.resolve("channel/jupyterlab-1-0.conda"), "changed");
        assertFails(source, "jupyterlab-1-0.conda does not have a hash that Carrel expects");
        Files.delete(archive);
        assertFails(source, "jupyterlab=1=0 was not downloaded");
        assertThat(Files.readAllLines(machine.root.resolve("steps"))).containsOnly("--download-only");
        assertThat(machine.installations()).isEmpty();
    }

    @Test
    void a_current_workbench_needs_no_client() throws Exception {
        CondaSource source = publish("1");
        machine.installer(source).installOrUpdate();
        Files.delete(machine.root.resolve("path/micromamba"));
        machine.installer(source).installOrUpdate();
        assertThat(machine.messages.getLast()).endsWith("is up to date");
    }

    @Test
    void an_update_keeps_the_earlier_installation_while_a_session_uses_it() throws Exception {
        machine.installer(publish("1")).installOrUpdate();
        Process session = new ProcessBuilder(
                        "sh", "-c", "read line", workbench.lab().toRealPath().toString())
                .start();
        try {
            machine.installer(publish("2")).installOrUpdate();
            assertThat(workbench.lab()).hasContent("version 2");
            machine.installer(publish("3")).installOrUpdate();
            machine.installer(publish("3")).installOrUpdate();
            assertThat(machine.installations()).containsExactly("1", "3");
            assertThat(workbench.directory().resolve("1/env/bin/jupyter-lab")).hasContent("version 1");
        } finally {
            session.destroyForcibly().waitFor();
        }
        machine.installer(publish("3")).installOrUpdate();
        assertThat(machine.installations()).containsExactly("3");
    }

    @Test
    void an_update_that_does_not_run_leaves_the_workbench_and_installs_no_notebook() throws Exception {
        machine.apt = new FakeApt(true, "apt-get");
        machine.installer(publish("1")).installOrUpdate();
        machine.environment.put("PYTHON_STATUS", "1");
        assertFails(publish("2"), "the installed version stays in use");
        assertThat(workbench.lab()).hasContent("version 1");
        assertThat(machine.installations()).containsExactly("1");
        assertThat(machine.apt.commands).isEmpty();
    }

    @Test
    void an_update_does_not_switch_to_another_source() throws Exception {
        machine.installer(publish("1")).installOrUpdate();
        Files.delete(machine.root.resolve("path/micromamba"));
        PipSource pip = new PipSource(machine.host(), new PackageLock("# Python: 3.11"));
        assertThatIOException()
                .isThrownBy(machine.installer(publish("2"), pip)::installOrUpdate)
                .withMessageEndingWith("stays in use: neither micromamba, mamba nor conda is on the PATH");
    }

    @Test
    void an_interrupted_update_leaves_the_workbench_and_can_be_repeated() throws Exception {
        machine.installer(publish("1")).installOrUpdate();
        machine.environment.put("HANG", "yes");
        WorkbenchInstaller installer = machine.installer(publish("2"));
        FutureTask<Boolean> update = new FutureTask<>(() -> {
            installer.installOrUpdate();
            return true;
        });
        Thread thread = Threads.start("update", update::run);
        Await.until("the client has installed the files", () -> Files.exists(machine.root.resolve("hanging")));
        update.cancel(true);
        thread.join();
        assertThat(workbench.lab()).hasContent("version 1");

        machine.environment.remove("HANG");
        installer.installOrUpdate();
        assertThat(workbench.lab()).hasContent("version 2");
    }

    @Test
    void a_client_that_gets_no_response_is_stopped() throws Exception {
        machine.script("path/micromamba", ": >\"$CONDA_PKGS_DIRS/urls.txt\"; sleep 600");
        assertFails(new CondaSource(machine.host(), lockOf("1"), Duration.ofMillis(200)), "did not respond");
        assertThat(machine.installations()).isEmpty();
    }

    @Test
    void a_second_installer_is_refused() throws Exception {
        try (Closeable _ = workbench.lock()) {
            assertFails(publish("1"), "another process is installing");
        }
    }

    @Test
    void an_existing_jupyterlab_is_used_only_if_sessions_can_reach_it() throws Exception {
        machine.apt = new FakeApt(true);
        Path lab = machine.script("own/bin/jupyter-lab", "");
        for (String info : List.of("jupyterlab-4.4.0.dist-info", "jupyter_server-2.14.2.dist-info"))
            Files.createDirectories(machine.root.resolve("own/lib/python3.12/site-packages/" + info));
        machine.environment.merge("PATH", ":" + lab.getParent(), String::concat);
        WorkbenchInstaller installer = machine.installer(publish("1"));
        installer.installOrUpdate();
        assertThat(installer.command()).containsExactly(lab.toString());
        assertThat(workbench.directory()).doesNotExist();

        Files.setAttribute(machine.root.resolve("own"), "unix:mode", 0700);
        installer.installOrUpdate();
        assertThat(installer.findLab()).contains(workbench.lab());
    }

    @Test
    void without_a_source_root_gets_the_notebook_of_the_distribution() throws Exception {
        machine.apt = new FakeApt(true, "apt-get");
        machine.script("usr/bin/python3", "echo 3.9 True /usr/bin/python3.9");
        WorkbenchInstaller installer = machine.installer(
                new CondaSource(machine.host(), lockOf("1")),
                new PipSource(machine.host(), new PackageLock("# Python: 3.11 3.12")));
        installer.installOrUpdate();
        assertThat(String.join("\n", machine.messages))
                .contains("micromamba failed: could not connect", "pip needs Python 3.11 or 3.12")
                .doesNotContain("secret");
        assertThat(machine.apt.packages()).isEqualTo(WorkbenchInstaller.NOTEBOOK);
        assertThat(installer.command()).isEmpty();
    }

    @Test
    void an_r_from_elsewhere_gets_a_kernel_if_it_has_the_package() throws Exception {
        Path r = machine.script("usr/local/bin/R", "exit 1");
        machine.installer(publish("1")).installOrUpdate();
        Path kernel = workbench.directory().resolve("current/share/jupyter/kernels/ir/kernel.json");
        assertThat(kernel).doesNotExist();
        machine.script("usr/local/bin/R", "exit 0");
        machine.installer(publish("2")).installOrUpdate();
        assertThat(kernel).content().contains("[\"" + r + "\",", "IRkernel::main()");
    }

    @Test
    void every_bundled_package_has_a_version_and_a_hash() throws IOException {
        Path locks = Path.of("src/main/resources/server/workbench");
        for (String processor : List.of("x86_64", "aarch64"))
            assertThat(new PackageLock(Files.readString(locks.resolve("conda-" + processor + ".txt"))).entries())
                    .allMatch(line -> line.matches("[0-9a-f]{64}  [^/ ]+-[^-]+-[^-]+\\.(conda|tar\\.bz2)"))
                    .anyMatch(line -> line.contains("  jupyterlab-4."));
        PackageLock pip = new PackageLock(Files.readString(locks.resolve("pip-x86_64.txt")));
        assertThat(pip.header("Python")).contains("3.11", "3.13");
        assertThat(String.join("\n", pip.entries()).replace("\\\n", "").lines())
                .allMatch(line -> line.matches("\\w+==\\S+( +--hash=sha256:[0-9a-f]{64})+"))
                .anyMatch(line -> line.startsWith("jupyterlab==4."));
    }

    @Test
    void the_conda_locks_have_the_packages_of_a_course() throws IOException {
        for (String lock : List.of("conda-x86_64", "conda-aarch64"))
            for (String name : List.of(
                    "ipywidgets", "jupyter-server-proxy", "nbgitpuller", "numpy", "pandas", "scipy", "matplotlib"))
                assertThat(Files.readString(Path.of("src/main/resources/server/workbench", lock + ".txt")))
                        .as(lock)
                        .containsPattern("\\s" + name + "(-base)?(-|==)[0-9]");
    }

    private void assertFails(WorkbenchSource source, String message) {
        assertThatIOException()
                .isThrownBy(machine.installer(source)::installOrUpdate)
                .withMessageContaining(message);
    }

    /// Makes this version the only one in the channel.
    private CondaSource publish(String version) throws IOException {
        Path channel = Files.createDirectories(machine.root.resolve("channel"));
        try (Stream<Path> earlier = Files.list(channel)) {
            for (Path archive : earlier.toList()) Files.delete(archive);
        }
        Files.writeString(channel.resolve("jupyterlab-" + version + "-0.conda"), "version " + version);
        return new CondaSource(machine.host(), lockOf(version));
    }

    private static PackageLock lockOf(String version) {
        String hash = HexFormat.of().formatHex(Digests.sha256("version " + version));
        return new PackageLock(hash + "  jupyterlab-" + version + "-0.conda");
    }
}
