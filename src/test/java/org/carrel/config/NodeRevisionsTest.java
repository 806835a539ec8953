package org.carrel.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.carrel.base.Alert;
import org.carrel.support.PemFiles;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests how the settings of a source machine take effect on another node.
class NodeRevisionsTest {
    private static final String MAIL =
            "mail: {server: 'smtp://localhost', from: a@lab.example, user: a, password-file: secret}\n";
    private static final String ROOT_SETTINGS = """
    listen: 127.0.0.1:81
    state-directory: /elsewhere
    node: {name: source, docker: {login: secret}}
    sessions: {accounts: {ada: alovelace}, pam-service: login}
    sign-in: {file: others, providers: {linux: {kind: pam}}}
    apps: {ide: {kind: rstudio, rserver: /run/r.sock, secure-cookie-key: /key, accounts: {ada: alovelace}}}
    """;

    @TempDir
    Path source;

    @TempDir
    Path target;

    private LiveAppCatalog catalog;
    private NodeRevisions node;
    private int number;

    @AfterEach
    void close() {
        if (catalog != null) catalog.close();
    }

    @Test
    void a_revision_spells_booleans_as_older_nodes_expect_and_keeps_other_text() throws Exception {
        String yaml = """
                publishing: {visitors: False}
                apps: {a: {kind: shiny, share: FALSE, visitors: True, title: True, env: {X: FALSE}}}
                """;
        assertThat(split(yaml).gateways().values())
                .containsEntry("publishing.visitors", "false")
                .containsEntry("apps.a.share", "false")
                .containsEntry("apps.a.visitors", "true")
                .containsEntry("apps.a.title", "True")
                .containsEntry("apps.a.env.X", "FALSE");
    }

    @Test
    void local_keys_come_from_the_file_and_variables_override_the_revision() throws Exception {
        start(own("node: {name: n2}\nportal: {contact: Old}").variable("CARREL_DRAIN", "7s"), "");
        apply("node: {name: n1}\nportal: {name: Lab}\ndrain: 9s\nhosts: [r.lab.example]");
        assertThat(catalog.settings().node().name().value()).isEqualTo("n2");
        assertThat(catalog.branding())
                .isEqualTo(new SettingsFixture(source).settings().catalog().branding());
        assertThat(catalog.settings().operations().drain()).hasSeconds(7);
        assertThat(node.restartKeys()).contains("hosts").doesNotContain("portal.name");
        start(own(""), "");
        assertThat(node.activeAlerts()).noneMatch(alert -> alert.what().contains("restart"));
        assertThat(node.deactivate().hasErrors()).isFalse();
        assertThat(catalog.branding().name()).isEqualTo("Carrel");
        assertThat(node.restartKeys()).contains("hosts");
    }

    @Test
    void settings_that_root_acts_on_are_neither_sent_nor_accepted() throws Exception {
        assertThat(split(ROOT_SETTINGS).gateways()).isEqualTo(SharedSettings.NONE);
        start(own(""), "");
        Settings before = catalog.settings();
        assertThat(node.activate(new Revision(
                                1, "1", new SharedSettings(ROOT_SETTINGS, new TreeMap<>()), target + "/apps"))
                        .lines())
                .isEmpty();
        assertThat(catalog.settings()).isEqualTo(before);
    }

    @Test
    void a_file_name_cannot_leave_its_directory() {
        assertThatThrownBy(() -> new SharedSettings("{}", new TreeMap<>(Map.of("../x", ""))))
                .hasMessageContaining("invalid file name");
    }

    @Test
    void agents_receive_only_the_secrets_that_they_need() throws Exception {
        PemFiles pem = PemFiles.make(source, "a");
        write(source, "secret", "x");
        write(source, "logos/tides.svg", "<svg/>");
        SettingsSplit split = split(MAIL + tls(pem) + """
    sign-in:
      providers:
        sso: {kind: oidc, issuer: 'https://localhost', client-id: c, client-secret-file: secret}
        ad: {kind: ldap, servers: ['ldaps://localhost'], base: o=x, bind: cn=x, password-file: secret}
    """);
        assertThat(split.agents().files()).isEmpty();
        assertThat(split.gateways().files())
                .containsOnlyKeys(
                        "tls.key",
                        "tls.certificate",
                        "mail.password-file",
                        "tides.svg",
                        "sign-in.providers.sso.client-secret-file",
                        "sign-in.providers.ad.password-file");
        start(own("node: {roles: agent}"), "");
        assertThat(node.check(new Revision(1, "1", split.agents(), source + "/apps"))
                        .lines())
                .isEmpty();
        assertThat(split(MAIL + "notify: {mail: a@lab.example}").agents().files())
                .containsOnlyKeys("mail.password-file");
    }

    @Test
    void values_survive_the_transfer() throws Exception {
        start(own(""), "");
        apply("""
    apps:
      z:
        kind: web
        command: [run, --port, "{port}", -x, "a\\nb"]
        env: {A: "null", B: 'é: #"', C: "", D: 007}
      a: {kind: jupyter}
    """);
        assertThat(catalog.settings().catalog())
                .isEqualTo(new SettingsFixture(source).settings().catalog());
    }

    @Test
    void an_unchanged_app_keeps_its_path_and_its_access_rules() throws Exception {
        for (String app : List.of("tides", "Private App")) {
            write(source, "apps/" + app + "/app.R", "");
            write(target, "content/" + app + "/app.R", "");
            for (String id : List.of("1", "2"))
                Files.createSymbolicLink(
                        Files.createDirectories(target.resolve(id)).resolve(app), target.resolve("content/" + app));
        }
        SharedSettings shared = split("apps: {staff: {kind: shiny, path: apps/Private App, groups: [staff]}}")
                .gateways();
        start(own(""), "");
        for (String id : List.of("1", "2")) {
            node.activate(new Revision(1, id, shared, target + "/" + id));
            assertThat(catalog.entries())
                    .extracting(entry -> entry.app().directory().orElseThrow())
                    .containsExactly(target + "/content/Private App", target + "/content/tides");
        }
    }

    @Test
    void a_public_listener_takes_its_certificate_from_the_revision_and_never_loses_it() throws Exception {
        assertThat(own("listen: 0.0.0.0:443").configuration().load().report().hasErrors())
                .isTrue();
        start(own(""), "");
        apply(tls(PemFiles.make(source, "a")));
        start(own("listen: 0.0.0.0:443"), "");
        Path key = ((Settings.Tls.PemFiles) catalog.settings().http().tls().orElseThrow()).key();
        PemFiles renewed = PemFiles.make(source, "b");
        apply(tls(renewed));
        assertThat(node.restartKeys()).isEmpty();
        assertThat(node.activate(revision("")).firstError().orElseThrow()).contains("plain HTTP");
        assertThat(key).hasSameTextualContentAs(renewed.key());
        assertThat(node.active().orElseThrow().number()).isEqualTo(2);
    }

    @Test
    void a_node_that_cannot_start_uses_the_last_good_revision_and_says_why() throws Exception {
        start(own(""), "");
        apply("hosts: [good.example]");
        start(own(""), "");
        apply("hosts: [bad.example]");
        Revision latest = apply("hosts: [bad.example]\ndrain: 1s");
        start(own(""), "bad.example");
        assertThat(node.activeAlerts())
                .extracting(Alert::what)
                .containsExactly("this node uses revision 1, because it could not start with revision 3: no luck");
        assertThat(node.activate(latest).hasErrors()).isTrue();
        start(own(""), "");
        assertThat(node.active()).contains(latest);
        assertThat(node.activeAlerts()).isEmpty();
    }

    @Test
    void a_broken_own_file_does_not_hold_back_a_revision() throws Exception {
        start(own(""), "");
        own("{{{");
        apply("portal: {name: Lab}");
        assertThat(catalog.branding().name()).isEqualTo("Lab");
        assertThat(catalog.lastProblem()).isPresent();
    }

    @Test
    void only_edits_since_the_last_revision_are_reported_and_they_are_backed_up() throws Exception {
        start(own("portal: {name: Old}"), "");
        apply("portal: {name: Lab}");
        own("portal: {name: 'Old'} # comment\nnode: {name: n9}");
        assertThat(node.activeAlerts()).isEmpty();
        own("portal: {name: New}");
        write(target, "apps/tides/app.R", "");
        assertThat(node.activeAlerts().getFirst().what()).endsWith("revision 1: apps/tides, portal.name");
        assertThat(catalog.inputs().paths()).contains(target.resolve("apps"));
    }

    @Test
    void nodes_differ_only_in_shared_settings_and_code() throws Exception {
        write(source, "apps/tides/app.R", "1");
        write(target, "apps/tides/app.R", "1");
        write(target, "apps/tides/visits.log", "");
        String app = "apps: {lab: {kind: jupyter, env: {PASSWORD: %s}}}\n";
        SettingsDigests.Summary gateway =
                summary(source, app.formatted("a") + "hosts: [r.example]\nportal: {name: Lab}");
        assertThat(summary(target, "portal: {name: 'Lab'}\nhosts: r.example\nlisten: 81\n" + app.formatted("b")))
                .isEqualTo(gateway);
        assertThat(gateway.differences(summary(target, app.formatted("a") + "node: {roles: agent}")))
                .isEmpty();
        write(target, "apps/tides/app.R", "22");
        assertThat(gateway.differences(summary(target, "hosts: r.example")))
                .containsExactly("apps.lab", "apps/tides", "portal");
    }

    @Test
    void a_node_that_differs_on_purpose_is_not_compared() throws Exception {
        start(own("cluster: {allow-differences: true}"), "");
        assertThat(node.summarize()).isEmpty();
    }

    @Test
    void nodes_with_different_versions_are_not_compared() {
        Map<String, String> keys = Map.of("new-section", "abcd");
        assertThat(summary(source, "").differences(new SettingsDigests.Summary("99.0.0", true, keys, keys)))
                .isEmpty();
    }

    @Test
    void an_export_names_only_the_files_that_it_contains() throws Exception {
        Configuration own = own("").configuration();
        Path export = target.resolve("export");
        for (String path : List.of(source + "/secret", "'carrel-file:../../secret'")) {
            SharedSettings shared = new SharedSettings(MAIL.replace("secret", path), new TreeMap<>());
            assertThatThrownBy(() -> SettingsExport.write(shared, own, "", export))
                    .hasMessageContaining("mail.password-file");
            assertThat(export).doesNotExist();
        }
        write(source, "secret", "x");
        write(source, "outside/app.R", "");
        SettingsExport.write(
                split(MAIL + "apps: {a: {kind: shiny, path: outside}}").gateways(), own, "", export);
        assertThat(export.resolve("files/mail.password-file")).hasContent("x");
    }

    @Test
    void a_detached_node_does_not_reopen_without_tls() throws Exception {
        start(own(""), "");
        String tls = tls(PemFiles.make(source, "a"));
        apply(tls);
        SettingsFixture incomplete = own("listen: 0.0.0.0:443");
        RevisionStartup startup =
                new RevisionStartup(incomplete.configuration().withStartupFile(), incomplete.settings());
        own(tls + "listen: 0.0.0.0:443");
        assertThat(node.deactivate().hasErrors()).isFalse();
        Settings reopened = startup.open((settings, _) -> settings);
        assertThat(reopened.http().tls()).isPresent();
    }

    private static SettingsDigests.Summary summary(Path directory, String yaml) {
        return new SettingsDigests(new SettingsFixture(directory).file(yaml).configuration())
                .summarize()
                .orElseThrow();
    }

    private static String tls(PemFiles pem) {
        return "tls: {certificate: %s, key: %s}\n".formatted(pem.certificate(), pem.key());
    }

    private static void write(Path directory, String name, String text) {
        new SettingsFixture(directory).file(directory.resolve(name), text);
    }

    private SettingsFixture own(String yaml) {
        return new SettingsFixture(target).file(yaml);
    }

    private SettingsSplit split(String yaml) throws IOException {
        SettingsSplit split =
                SettingsSplit.of(new SettingsFixture(source).file(yaml).configuration());
        assertThat(split.report().firstError()).isEmpty();
        return split;
    }

    private Revision revision(String yaml) throws IOException {
        number++;
        return new Revision(
                number,
                "id" + number,
                SharedSettings.fromBytes(split(yaml).gateways().toBytes()),
                source + "/apps");
    }

    private Revision apply(String yaml) throws Exception {
        Revision revision = revision(yaml);
        assertThat(node.activate(revision).firstError()).isEmpty();
        return revision;
    }

    /// @param failingHost a host name with which the simulated server cannot open
    private void start(SettingsFixture own, String failingHost) throws IOException {
        close();
        node = new RevisionStartup(own.configuration().withStartupFile(), own.settings())
                .open((settings, configuration) -> {
                    if (settings.http().hosts().contains(failingHost)) throw new IOException("no luck");
                    catalog = LiveAppCatalog.open(
                            configuration,
                            settings,
                            _ -> Optional.empty(),
                            _ -> Set.of(),
                            InstantSource.system(),
                            _ -> {});
                    return new NodeRevisions(configuration, settings, catalog);
                });
        node.confirmStart();
    }
}
