package org.carrel.feature.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.base.file.AtomicFile;
import org.carrel.cli.CarrelCommand;
import org.carrel.cli.CommandEnvironment;
import org.carrel.cli.Subcommand;
import org.carrel.cluster.trust.ClusterKey;
import org.carrel.cluster.trust.ClusterName;
import org.carrel.config.Configuration;
import org.carrel.config.DefaultPaths;
import org.carrel.config.MachineSize;
import org.carrel.config.Settings;
import org.carrel.config.SettingsCheck;
import org.carrel.config.SettingsEdit;
import org.carrel.domain.user.UserId;
import org.carrel.main.Features;
import org.carrel.support.IssuingAuthority;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the questions, the summary and the file changes. The scenarios `setup` and `tutorial` run the whole command.
class SetupTest {
    private static final String REST = " --admin ada --install none --no-cluster";
    private static final String PROXY = "--https proxy --proxy 127.0.0.1 --host r.lab.example --session-domain none";
    private static final String AUTOMATIC =
            "--https automatic --acme-directory https://localhost:1/dir --host r.lab.example";
    private static final SetupAnswers BEHIND_PROXY = new SetupAnswers(
            new SetupAnswers.BehindProxy(InetAddress.getLoopbackAddress()),
            Optional.of("r.lab.example"),
            Optional.of("*.content.example"),
            Optional.empty(),
            new UserId("ada"),
            List.of(),
            false);

    @TempDir
    Path directory;

    @Test
    void without_a_terminal_each_missing_answer_names_its_flag() {
        for (String flag : List.of("--https", "--proxy", "--host", "--session-domain", "--admin", "--install"))
            assertThat(dryRun(2, (PROXY + REST).replaceFirst(flag + " \\S+ ", "")))
                    .contains("no terminal", flag);
        assertThat(dryRun(2, PROXY + " --admin ada --install none")).contains("--cluster or --no-cluster");
    }

    @Test
    void a_swap_file_is_planned_only_on_request() throws Exception {
        Files.createDirectories(directory.resolve("var"));
        assertThat(dryRun(0, PROXY + REST + " --yes")).doesNotContain("swap");
        assertThat(dryRun(0, PROXY + REST + " --swap none")).doesNotContain("swap");
        assertThat(dryRun(0, PROXY + REST + " --swap 64M")).contains("will hold users' data", "Start Carrel");
        assertThat(dryRun(0, "--swap 64M")).contains("will hold users' data").doesNotContain("Start Carrel");
        assertThat(dryRun(2, "--swap 16")).contains("at least 64M");
        assertThat(dryRun(2, "--swap 900000G")).contains("fill the disk", "choose at most");
    }

    @Test
    void the_terms_are_accepted_only_explicitly() {
        String flags = AUTOMATIC + " --session-domain none --yes" + REST;
        assertThat(dryRun(2, flags)).contains("--accept-terms", "https://localhost:1/dir");
        assertThat(dryRun(1, flags, "")).contains("requires that you accept the terms");
        assertThat(dryRun(0, flags, "yes")).contains("accept-terms: true", "Wait for the certificate");
    }

    @Test
    void an_automatic_wildcard_certificate_needs_a_hook() {
        String flags = AUTOMATIC + " --accept-terms --session-domain *.content.example" + REST;
        assertThat(dryRun(2, flags)).contains("--dns-hook");
        assertThat(dryRun(0, flags + " --dns-hook /bin/true"))
                .contains("A DNS record for *.content.example", "_acme-challenge")
                .doesNotContain("path mode");
    }

    @Test
    void a_pfx_file_needs_only_its_password_and_its_certificate_is_reviewed() throws Exception {
        var pair = new IssuingAuthority().issue(Instant.now(), 90, "r.lab.example");
        Path pfx = IssuingAuthority.writePfx(pair, directory.resolve("server.pfx"), "secret");
        String flags = "--https files --host r.lab.example --session-domain *.c.example --certificate " + pfx + REST;
        assertThat(dryRun(2, flags)).contains("--key-password-file");
        assertThat(dryRun(0, flags, "wrong", "secret")).contains("does not cover *.c.example");
        assertThat(dryRun(0, flags.replace("*.c.example", "none --content-host e.lab.example"), "secret"))
                .contains("does not cover e.lab.example");
        Path password = Files.writeString(directory.resolve("password"), "secret\n");
        assertThat(dryRun(0, flags + " --key-password-file " + password)).contains("Copy the certificate");
        Files.writeString(password, "wrong\n");
        assertThat(dryRun(1, flags + " --key-password-file " + password)).contains("cannot be opened");
    }

    @Test
    void a_certificate_for_other_names_does_not_replace_a_valid_one() throws Exception {
        IssuingAuthority authority = new IssuingAuthority();
        IssuingAuthority.writePem(authority.issue(Instant.now(), 90, "r.lab.example"), directory, "tls");
        var other = IssuingAuthority.writePem(authority.issue(Instant.now(), 90, "mail.example"), directory, "other");
        String flags = "--https files --session-domain none --certificate %s --key %s%s --host "
                .formatted(other.certificate(), other.key(), REST);
        assertThat(dryRun(1, flags + "r.lab.example")).contains("nothing was changed", "does not cover r.lab.example");
        assertThat(dryRun(0, flags + "mail.example")).contains("Copy the certificate");
    }

    @Test
    void a_second_setup_keeps_the_content_host_unless_an_answer_removes_it() throws Exception {
        Files.writeString(file(), "hosts: [r.lab.example]\nsessions:\n  domain: none\n  content-host: e.lab.example\n");
        assertThat(dryRun(0, PROXY + REST)).contains("A DNS record for e.lab.example");
        assertThat(dryRun(0, PROXY + " --content-host none" + REST)).doesNotContain("A DNS record for e.lab.example");
    }

    @Test
    void a_content_host_needs_no_hook() {
        assertThat(dryRun(0, AUTOMATIC + " --accept-terms --content-host e.lab.example" + REST))
                .contains("content-host", "A DNS record for e.lab.example")
                .doesNotContain("_acme-challenge");
    }

    @Test
    void an_invalid_answer_is_asked_again_and_the_summary_changes_nothing() {
        String[] answers = {"proxy", "https://r.lab.example", "R.lab.example", "none", "", "", "ada", "r,jupyter", "y"};
        assertThat(dryRun(0, "", answers))
                .contains(
                        "The answer must be a host name",
                        "will serve https://r.lab.example, with ada",
                        "Install or update JupyterLab",
                        "r-cran-irkernel",
                        "Create the cluster key",
                        "Path mode:",
                        "Ask your IT department");
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void invalid_and_contradictory_flags_are_rejected() {
        assertThat(dryRun(2, "--https none --host r.lab.example" + REST)).contains("--host cannot be used");
        assertThat(dryRun(2, "--https none --admin ../ada")).contains("--admin must be");
        assertThat(dryRun(2, "--https none --admin ada --install julia")).contains("--install must be");
        assertThat(dryRun(2, "--https proxy --host a\nb")).contains("printable characters");
        assertThat(dryRun(2, "", "proxy")).contains("No valid answer was given for --host");
    }

    @Test
    void settings_that_cannot_be_edited_or_would_be_invalid_are_refused() throws IOException {
        Files.writeString(file(), "hosts: [old.example]\npublic-url: https://old.example\n");
        assertThat(dryRun(1, PROXY + REST)).contains("public-url must use", "nothing was changed");
        Files.writeString(file(), "{listen: 8081, log: json}");
        assertThat(dryRun(1, PROXY + REST)).contains("its own line");
        Files.writeString(file(), "listen: [");
        assertThat(dryRun(1, PROXY + REST)).contains("Fix the settings file first");
    }

    @Test
    void an_existing_cluster_is_not_changed_unnoticed() throws IOException {
        ClusterKey.create(directory.resolve("key"), new ClusterName("carrel"), Instant.now());
        assertThat(dryRun(1, PROXY + REST)).contains("already has a cluster key");
        assertThat(dryRun(0, PROXY + REST.replace("no-", "")))
                .contains("will replace those of all other nodes")
                .doesNotContain("Create the cluster key");
    }

    @Test
    void a_node_that_has_joined_gets_only_the_software() throws IOException {
        Path key = directory.resolve("key");
        ClusterKey.create(key, new ClusterName("carrel"), Instant.now());
        AtomicFile.replace(key.resolve("issuers"), "n1.example:8443".getBytes(StandardCharsets.UTF_8), "rw-------");
        assertThat(dryRun(0, "--install r,jupyter"))
                .contains("Install or update JupyterLab", "r-cran-shiny")
                .doesNotContain("Add the app", "Apply");
        assertThat(dryRun(1, PROXY + REST.replace("no-", ""))).contains("has joined a cluster");
    }

    @Test
    void an_edit_keeps_other_settings_comments_permissions_and_earlier_copies() throws IOException {
        String before = """
                # Ours.
                listen:
                - 0.0.0.0:443

                # About logs.
                sessions: {logs: 30d}
                tls:
                  certificate: a
                  key: b
                log: json  # for the collector""";
        AtomicFile.replace(file(), before.getBytes(StandardCharsets.UTF_8), "rw-r-----");
        Path earlier = Files.writeString(directory.resolve("carrel.yaml.1.bak"), "earlier");

        Path copy = SettingsEdit.of(file(), BEHIND_PROXY.settings()).save().orElseThrow();

        assertThat(file()).hasContent("""
                # Ours.
                listen: "127.0.0.1:8080"

                # About logs.
                sessions:
                  logs: "30d"
                  domain: "*.content.example"
                log: json  # for the collector
                hosts: ["r.lab.example"]
                trusted-proxies: ["127.0.0.1"]
                """);
        assertThat(copy).hasContent(before);
        assertThat(earlier).hasContent("earlier");
        for (Path written : List.of(file(), copy))
            assertThat(Files.getPosixFilePermissions(written)).isEqualTo(PosixFilePermissions.fromString("rw-r-----"));
        assertThat(SettingsEdit.of(file(), BEHIND_PROXY.settings()).difference())
                .isEmpty();
    }

    @Test
    void a_file_that_was_edited_after_the_summary_is_not_overwritten() throws IOException {
        SettingsEdit edit = SettingsEdit.of(file(), BEHIND_PROXY.settings());
        Files.writeString(file(), "log: json");
        assertThatIOException().isThrownBy(edit::save).withMessageContaining("was edited");
        assertThat(file()).hasContent("log: json");
    }

    @Test
    void the_first_apps_are_valid_and_are_added_only_once() throws IOException {
        String flags = "--https none --admin ada --install r,jupyter --no-cluster";
        assertThat(dryRun(0, flags)).contains("Add the app");
        for (Software software : Software.values()) software.addApp(directory.resolve("apps"), "");
        Settings settings = ((Configuration.Loaded.Usable) configuration().load()).settings();
        assertThat(SettingsCheck.apps(settings, configuration()))
                .extracting(app -> app.id() + " " + app.kind())
                .containsExactlyInAnyOrder("hello shiny", "jupyter jupyter", "rstudio rstudio");
        assertThat(dryRun(0, flags)).doesNotContain("Add the app");
    }

    @Test
    void setup_installs_what_a_course_needs_and_tests_each_app_that_it_adds() {
        String flags = "--https none --admin ada --no-cluster --install r,jupyter --r-repository ";
        assertThat(dryRun(0, flags + "https://packages.lab.example/cran/latest"))
                .containsSubsequence(
                        "r-base-dev, r-recommended, r-cran-rmarkdown, git",
                        "Set R's package repository",
                        "Compile an R package",
                        "Run a line in each kernel",
                        "Start Carrel",
                        "Start the app hello",
                        "Start the app jupyter");
        assertThat(dryRun(2, flags + "https://a.example/');q('")).contains("--r-repository must be a URL");
    }

    @Test
    void without_rstudio_server_setup_says_where_to_get_its_package() throws IOException {
        String flags = "--https none --admin ada --no-cluster --install rstudio";
        assertThat(dryRun(2, flags)).contains("https://posit.co/download/rstudio-server/", "--rstudio-package");
        assertThat(dryRun(2, flags + " --rstudio-package /bin/sh")).contains("must be a .deb file");
        Path deb = Files.createFile(directory.resolve("rstudio.deb"));
        assertThat(dryRun(0, flags, deb.toString(), "yes"))
                .containsSubsequence(
                        "Install r-base-core, ", "git, " + deb, "Turn off", "Add the app", "Start Carrel", "Start R");
        assertThat(dryRun(2, PROXY + REST + " --rstudio-package " + deb)).contains("require --install rstudio");
    }

    @Test
    void only_a_server_that_is_set_up_gets_rstudio_without_the_other_questions() throws IOException {
        writeScript("usr/lib/rstudio-server/bin/rserver", "");
        assertThat(dryRun(2, "--install rstudio")).contains("--https");
        Files.writeString(file(), "hosts: [r.lab.example]\n");
        assertThat(dryRun(0, "--install rstudio"))
                .contains("Add the app", "Start R in")
                .doesNotContain("Save the settings", "Turn off");
        assertThat(dryRun(2, "--install rstudio --host new.example")).contains("--https");
    }

    @Test
    void the_service_of_rstudio_is_turned_off_only_on_request_and_never_under_an_app() throws IOException {
        writeScript("usr/lib/rstudio-server/bin/rserver", "");
        writeScript("etc/init.d/rstudio-server", "exit 0");
        Files.writeString(file(), "hosts: [r.lab.example]\n");
        assertThat(dryRun(2, "--install rstudio --yes")).contains("--no-rstudio-service");
        assertThat(dryRun(0, "--install rstudio --no-rstudio-service")).contains("Turn off");
        assertThat(dryRun(0, "--install rstudio --rstudio-service")).doesNotContain("Turn off");
        Files.writeString(
                file(),
                "hosts: [r.lab.example]\napps: {old: {kind: rstudio, rserver: " + directory
                        + "/s, secure-cookie-key: /k, accounts: {ada: ada}}}");
        assertThat(dryRun(0, "--install rstudio")).doesNotContain("Turn off");
        assertThat(dryRun(1, "--install rstudio --no-rstudio-service")).contains("the app old uses");
    }

    @Test
    void systemd_stops_disables_and_masks_the_service_of_rstudio() throws Exception {
        Files.createDirectories(directory.resolve("run/systemd/system"));
        writeScript("lib/systemd/system/rstudio-server.service", "");
        writeScript("usr/bin/systemctl", "echo \"$*\" >>\"$0.log\"");
        new RStudioServer(directory, "").turnOffService(_ -> {});
        assertThat(Files.readAllLines(directory.resolve("usr/bin/systemctl.log")))
                .endsWith(
                        "stop rstudio-server.service", "disable rstudio-server.service", "mask rstudio-server.service");
    }

    @Test
    void the_app_names_an_rserver_that_is_only_on_the_path_of_the_administrator() throws IOException {
        writeScript("my, tools/rserver", "");
        var server = new RStudioServer(directory, directory + "/my, tools");
        Software.RSTUDIO.addApp(directory.resolve("apps"), server.commandSetting());
        Files.writeString(file(), "apps: {rstudio-large: {kind: rstudio}}");
        Settings settings = ((Configuration.Loaded.Usable) configuration().load()).settings();
        assertThat(SettingsCheck.apps(settings, configuration()))
                .extracting(app -> app.title() + " " + app.command())
                .containsExactly("RStudio large []", "RStudio [" + directory + "/my, tools/rserver]");
    }

    private void writeScript(String path, String commands) throws IOException {
        Files.createDirectories(directory.resolve(path).getParent());
        AtomicFile.replace(
                directory.resolve(path), ("#!/bin/sh\n" + commands).getBytes(StandardCharsets.UTF_8), "rwx------");
    }

    private Path file() {
        return directory.resolve("carrel.yaml");
    }

    private Configuration configuration() {
        return new Configuration(
                Optional.empty(),
                Map.of(),
                Map.of(),
                Features.ALL.schema(),
                new DefaultPaths(directory, directory.resolve("state"), directory.resolve("run")),
                MachineSize.detect(),
                Optional.empty());
    }

    /// @param typed the lines that the administrator types; if there are none, the command has no terminal
    private String dryRun(int expectedStatus, String flags, String... typed) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrintStream output = new PrintStream(bytes, true, StandardCharsets.UTF_8);
        Deque<String> lines = new ArrayDeque<>(List.of(typed));
        CommandEnvironment environment = new CommandEnvironment(
                output,
                output,
                Map.of(),
                directory,
                typed.length > 0,
                InstantSource.system(),
                List::of,
                _ -> Optional.ofNullable(lines.poll()),
                _ -> Optional.ofNullable(lines.poll()));
        int status = CarrelCommand.execute(
                environment,
                List.of(Subcommand.unlisted(
                        "setup", () -> new SetupCommand(Features.ALL, this::configuration, directory))),
                ("setup --dry-run " + flags).split(" "));
        String text = bytes.toString(StandardCharsets.UTF_8);
        assertThat(status).as(text).isEqualTo(expectedStatus);
        return text;
    }
}
