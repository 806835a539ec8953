package org.carrel.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.base.mail.MailSettings;
import org.carrel.config.Settings.ProxySharing;
import org.carrel.domain.Defaults;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.user.MailAddress;
import org.carrel.session.kind.JupyterDriver;
import org.carrel.support.SmtpServer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HostCheckTest {
    @TempDir
    Path root;

    private HostCheck check;

    @BeforeEach
    void createMachine() throws IOException {
        Files.createDirectories(root.resolve("run/systemd/system"));
        Files.createDirectories(root.resolve("etc/systemd/system"));
        check = new HostCheck(root);
    }

    @Test
    void selinux_is_a_problem_only_if_it_is_enforcing_and_the_unit_starts_a_library() throws IOException {
        Path stat = write("usr/bin/stat", "#!/bin/sh\ncase $4 in /usr/lib/*) echo u:r:lib_t:s0 ;; esac\n");
        assertThat(stat.toFile().setExecutable(true)).isTrue();
        write("etc/systemd/system/carrel.service", "ExecStart=/usr/lib/carrel/carrel up\n");
        assertThat(check.labelProblem("carrel")).isEmpty();
        write("sys/fs/selinux/enforce", "1");
        assertThat(check.labelProblem("carrel").orElseThrow()).contains("bin_t /usr/lib/carrel/carrel");
        ServiceUnit unit = new ServiceUnit(Path.of("/usr/lib/carrel/carrel"), Optional.empty(), Optional.empty());
        write("etc/systemd/system/carrel.service", unit.systemd());
        assertThat(check.labelProblem("carrel")).isEmpty();
    }

    @Test
    void the_innermost_mount_decides_about_noexec() throws IOException {
        write("proc/self/mounts", "a / ext4 rw 0 0\nb /data ext4 rw,noexec 0 0\nc /data/homes nfs rw 0 0\n");
        assertThat(check.noexecProblem(Path.of("/data/carrel")).orElseThrow()).endsWith("the mount /data");
        assertThat(check.noexecProblem(Path.of("/data/homes/all"))).isEmpty();
        assertThat(check.noexecProblem(Path.of("/database"))).isEmpty();
    }

    @Test
    void the_service_of_rstudio_is_a_problem_until_it_is_masked() throws IOException {
        assertThat(check.unmaskedProblem()).isEmpty();
        write("lib/systemd/system/rstudio-server.service", "");
        assertThat(check.unmaskedProblem()).isPresent();
        Files.createSymbolicLink(root.resolve("etc/systemd/system/rstudio-server.service"), Path.of("/dev/null"));
        assertThat(check.unmaskedProblem()).isEmpty();
    }

    @Test
    void the_offline_file_of_rstudio_is_found() throws IOException {
        assertThat(check.offlineProblem()).isEmpty();
        write("var/lib/rstudio-server/offline", "");
        assertThat(check.offlineProblem()).isPresent();
    }

    @Test
    void a_proxy_that_sessions_lack_is_a_problem_unless_the_administrator_chose_that() throws IOException {
        write("etc/default/carrel", "# https_proxy=http://proxy.lab.example\nhttp_proxy=\"\"\n");
        assertThat(check.proxyProblem(ProxySharing.NONE, Defaults.V0_11)).isEmpty();
        write("etc/default/carrel", "https_proxy=http://proxy.lab.example\n");
        assertThat(check.proxyProblem(ProxySharing.NONE, Defaults.V0_11)).isPresent();
        assertThat(check.proxyProblem(ProxySharing.NONE, Defaults.V0_18)).isEmpty();
        assertThat(check.proxyProblem(ProxySharing.ANONYMOUS, Defaults.V0_18)).isEmpty();
        write("etc/default/carrel", "HTTPS_PROXY=\"http://ada:secret@proxy.lab.example\"\n");
        assertThat(check.proxyProblem(ProxySharing.ANONYMOUS, Defaults.V0_18).orElseThrow())
                .doesNotContain("secret");
        assertThat(check.proxyProblem(ProxySharing.ALL, Defaults.V0_18)).isEmpty();
    }

    @Test
    void the_settings_files_that_jupyter_ignores_are_named() throws IOException {
        List<App> apps = List.of(new App(
                new AppId("lab"),
                JupyterDriver.ID,
                "Lab",
                "",
                Optional.empty(),
                List.of(),
                Map.of("JUPYTER_CONFIG_PATH", "/srv/course"),
                new Resources(500, 512 << 20),
                Audience.EVERYBODY,
                IdlePolicy.DEFAULT,
                App.DEFAULT_START_TIMEOUT));
        assertThat(check.ignoredSettingsProblem(apps)).isEmpty();
        List<String> files = List.of("etc/jupyter/jupyter_server_config.py", "srv/course/jupyter_notebook_config.json");
        for (String file : files) write(file, "");
        assertThat(check.ignoredSettingsProblem(apps).orElseThrow()).contains(files);
    }

    @Test
    void advice_fits_the_package_manager() throws IOException {
        write("usr/bin/dnf", "");
        assertThat(check.compilerProblem().orElseThrow()).contains("dnf install");
        assertThat(check.withPackageManager("run apt-get")).contains("has no apt-get");
        for (String program : List.of("apt-get", "make", "gcc")) write("usr/bin/" + program, "");
        assertThat(check.compilerProblem()).isEmpty();
        assertThat(check.withPackageManager("run apt-get")).isEqualTo("run apt-get");
    }

    @Test
    void the_mail_server_is_tried_without_an_email() throws Exception {
        try (SmtpServer server = new SmtpServer(Optional.empty())) {
            assertThat(HostCheck.mailProblem(mailSettings(server, false))).isEmpty();
            assertThat(server.commands()).isNotEmpty().noneMatch(it -> it.startsWith("MAIL"));
            assertThat(HostCheck.mailProblem(mailSettings(server, true)).orElseThrow())
                    .contains("STARTTLS");
        }
    }

    private static MailSettings mailSettings(SmtpServer server, boolean requireTls) {
        return new MailSettings(
                URI.create("smtp://localhost:" + server.port()),
                requireTls,
                new MailAddress("carrel@lab.example"),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                30);
    }

    private Path write(String name, String text) throws IOException {
        Files.createDirectories(root.resolve(name).resolve("..").normalize());
        return Files.writeString(root.resolve(name), text);
    }
}
