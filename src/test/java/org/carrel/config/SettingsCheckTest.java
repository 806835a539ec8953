package org.carrel.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.auth.file.UsersFile;
import org.carrel.auth.registry.RemoteUserNames;
import org.carrel.auth.registry.UserRegistry;
import org.carrel.auth.registry.UserService;
import org.carrel.base.file.FileAccessProbe;
import org.carrel.base.yaml.SettingsReport;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.config.SettingsCheck.Fault;
import org.carrel.config.SettingsCheck.Outcome;
import org.carrel.config.SettingsCheck.PeersFileContents;
import org.carrel.domain.app.App;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.Scope;
import org.carrel.domain.user.SystemAccountMapping;
import org.carrel.domain.user.UserId;
import org.carrel.peer.membership.PeersFile;
import org.carrel.server.host.StateDirectory;
import org.carrel.support.PemFiles;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SettingsCheckTest {
    @TempDir
    Path directory;

    private List<Principal> users = List.of(user("ada", "stats"));
    private Map<String, FileAccessProbe.AccessProblem> closed = Map.of();
    private Optional<String> unlimited = Optional.empty();
    private List<String> differing = List.of();

    private static Principal user(String name, String... groups) {
        return new Principal(new UserId(name), Set.of(groups), Set.of(Scope.USE));
    }

    private Outcome check(String text) {
        return SettingsCheck.run(
                new SettingsFixture(directory).file(text).configuration(), new SettingsCheck.MachineChecks() {
                    @Override
                    public List<String> tryEngine(
                            Settings settings, List<App> apps, SettingsReport.Collector findings) {
                        return List.of();
                    }

                    @Override
                    public Optional<String> privatePortsProblem() {
                        return Optional.empty();
                    }

                    @Override
                    public Optional<String> startProblem(App app) {
                        return app.kind().value().equals("shiny")
                                ? Optional.of("R is not installed")
                                : Optional.empty();
                    }

                    @Override
                    public SettingsCheck.UsersFileContents users(Path file) {
                        return new SettingsCheck.UsersFileContents(
                                users,
                                UsersFile.linesOf(file).faults().stream()
                                        .map(fault -> new Fault(fault.line(), fault.what()))
                                        .toList());
                    }

                    @Override
                    public PeersFileContents peers(Path file) {
                        try {
                            PeersFile.Lines lines = PeersFile.read(file);
                            return new PeersFileContents(
                                    lines.candidates().size(),
                                    lines.faults().stream()
                                            .map(fault -> new Fault(fault.line(), fault.message()))
                                            .toList());
                        } catch (IOException e) {
                            throw new UncheckedIOException(e);
                        }
                    }

                    @Override
                    public Optional<FileAccessProbe.AccessProblem> readProblem(Path file) {
                        return Optional.ofNullable(closed.get(file.getFileName().toString()));
                    }

                    @Override
                    public List<String> faults(ProviderSettings provider) {
                        return List.of("no answer");
                    }

                    @Override
                    public List<String> differingUsers() {
                        return differing;
                    }

                    @Override
                    public Optional<String> memoryLimitProblem() {
                        return unlimited;
                    }

                    @Override
                    public Optional<String> replicationProblem() {
                        return Optional.of("rsync is missing");
                    }

                    @Override
                    public List<String> accountProblems(SystemAccountMapping accounts) {
                        return accounts.isEmpty() ? List.of() : List.of("there is no account lovelace");
                    }

                    @Override
                    public Optional<String> pamProblem(String service) {
                        return Optional.of("there is no /etc/pam.d/" + service);
                    }
                });
    }

    private String text(Outcome outcome) {
        return outcome.text().replace(directory + "/", "");
    }

    @Test
    void it_says_where_ports_are_not_private() throws Exception {
        Files.writeString(directory.resolve("users"), "");
        assertThat(text(check("defaults: 0.10\n")))
                .contains("not private on this node", "`sessions.private-ports: true`", "defaults of version 0.10");
        assertThat(text(check("defaults: 0.10\nnode: {roles: [gateway]}\n"))).doesNotContain("not private");
    }

    @Test
    void reports_what_automatic_https_lacks_without_quoting_the_secret() throws Exception {
        Files.writeString(directory.resolve("users"), "");
        Files.writeString(directory.resolve("hmac"), "not a key!");
        String start = "hosts: [r.lab.example]\ntls: {acme: {accept-terms: true, directory: 'https://localhost/dir'";
        assertThat(text(check(start + "}}\nlisten: [0.0.0.0:443, 0.0.0.0:80]")))
                .contains("0 errors, 0 warnings", "gets a certificate for r.lab.example from localhost");
        assertThat(text(check(start + ", dns-hook: [/missing], key-id: lab, hmac-key-file: hmac}}")))
                .contains("add 0.0.0.0:80", "/missing is not an executable file", "must contain only the HMAC key")
                .doesNotContain("not a key!");
    }

    @Test
    void warns_if_another_nodes_users_file_differs() {
        new SettingsFixture(directory).file(directory.resolve("users"), "");
        differing = List.of("the users file of n2 is another one than here; it differs in ben");
        assertThat(check("node: {name: n1}\napps: {}\n").text()).contains("users: warning: the users file of n2");
    }

    @Test
    void exits_with_1_and_prints_the_error_count() {
        Outcome outcome = check("drain: soon\nlog: loud\n");
        assertThat(outcome.exit()).isEqualTo(1);
        assertThat(text(outcome)).endsWith("carrel.yaml: 2 errors, 0 warnings\n");
    }

    @Test
    void a_valid_file_exits_with_0_and_prints_a_summary() {
        new SettingsFixture(directory).file(directory.resolve("users"), "");
        Outcome outcome = check("node: {name: n1}\napps: {tool: {kind: web}}\n");
        assertThat(outcome.exit()).isZero();
        assertThat(text(outcome)).isEqualTo("""
                carrel.yaml: 0 errors, 0 warnings
                  listens on 127.0.0.1:8080
                  each session has its own host name under *.localhost
                  node n1 provides 7372M of memory and 4.0 cores for at most 100 sessions
                  apps: tool (web)
                  audit log: state/audit/audit.jsonl
                  sessions reserve the memory that they use, unless their app sets `memory`
                """);
    }

    @Test
    void prints_the_proxy_configuration_for_header_authentication() {
        new SettingsFixture(directory).file(directory.resolve("users"), "");
        assertThat(text(check("sign-in: {providers: {lab: {kind: header, from: 127.0.0.1}}}")))
                .contains(
                        "trusts the proxies at 127.0.0.1/32 to identify users for sign-in.providers.lab;",
                        "    proxy_set_header X-Remote-User $remote_user;\n    proxy_set_header X-Remote-Groups \"\";\n");
    }

    @Test
    void warns_if_a_cluster_member_cannot_replicate_homes() throws IOException {
        new SettingsFixture(directory).file(directory.resolve("users"), "");
        String warning = "warning: home directories are not replicated to a second node: rsync is missing";
        assertThat(text(check(""))).as("alone").doesNotContain(warning);
        Files.createDirectory(directory.resolve("key"));
        assertThat(text(check(""))).contains(warning);
        assertThat(text(check("homes: {replicas: {every: never}}"))).doesNotContain(warning);
    }

    @Test
    void warns_about_networks_that_need_no_token() {
        new SettingsFixture(directory).file(directory.resolve("users"), "");
        assertThat(text(check("faces: {picluster: {original-format: true}}"))).doesNotContain("faces.picluster.from");
        assertThat(text(check("faces: {picluster: {from: [192.168.86.0/24]}}")))
                .contains("warning: faces.picluster.from", "users' sessions");
    }

    @Test
    void warns_about_a_missing_account() {
        new SettingsFixture(directory).file(directory.resolve("users"), "");
        assertThat(text(check("sessions: {accounts: {ada: lovelace}}")))
                .contains("warning: there is no account lovelace");
    }

    @Test
    void warns_about_a_missing_pam_service() {
        new SettingsFixture(directory).file(directory.resolve("users"), "");
        assertThat(text(check("sessions: {accounts: {ada: ada}, pam-service: carrel-session}")))
                .contains("warning: there is no /etc/pam.d/carrel-session");
    }

    @Test
    void warns_about_an_unreachable_provider() {
        new SettingsFixture(directory).file(directory.resolve("users"), "");
        Outcome outcome = check("sign-in: {providers: {lab: {kind: ldap, servers: [\"ldaps://x\"], base: dc=x}}}\n");
        assertThat(outcome.exit()).isZero();
        assertThat(text(outcome)).contains("warning: users cannot sign in with sign-in.providers.lab: no answer");
    }

    @Test
    void prints_the_uris_to_register_at_a_provider() {
        new SettingsFixture(directory).file(directory.resolve("users"), "");
        Outcome outcome = check(
                "hosts: [r.lab.example]\ntrusted-proxies: [127.0.0.1]\nsign-in: {providers: {uni: {kind: oidc, issuer: \"https://login.lab.example\", client-id: x}}}\n");
        assertThat(text(outcome))
                .contains("redirect URI: https://r.lab.example/sign-in/uni/callback")
                .contains("post-logout redirect URI: https://r.lab.example/sign-out")
                .contains("(session ID required): https://r.lab.example/sign-out/uni");
    }

    @Test
    void warns_if_memory_limits_cannot_be_enforced() {
        new SettingsFixture(directory).file(directory.resolve("users"), "");
        unlimited = Optional.of("the kernel cannot");
        assertThat(text(check("")))
                .contains("warning: memory limits for sessions cannot be enforced on this node: the kernel cannot")
                .contains("0 errors, 1 warning");
    }

    @Test
    void warns_about_an_app_that_cannot_start() {
        new SettingsFixture(directory).file(directory.resolve("users"), "");
        Outcome outcome = check("apps: {a: {kind: shiny, path: nowhere}}\n");
        assertThat(outcome.exit()).isZero();
        assertThat(text(outcome))
                .contains("carrel.yaml:1:31: warning: apps.a.path is not a directory: nowhere")
                .contains("warning: apps.a cannot be started on this node: R is not installed");
    }

    @Test
    void a_missing_users_file_is_an_error() {
        Outcome outcome = check("log: plain\n");
        assertThat(outcome.exit()).isEqualTo(1);
        assertThat(text(outcome))
                .contains("users: error: the users file does not exist; create an empty file", "carrel user add NAME");
    }

    @Test
    void reports_an_invalid_users_file_line_by_number_without_its_content() {
        new SettingsFixture(directory).file(directory.resolve("users"), "ada:secret\n");
        Outcome outcome = check("log: plain\n");
        assertThat(outcome.exit()).isZero();
        assertThat(text(outcome))
                .contains("users:1:1: warning: ", "; this line is ignored\n")
                .contains("0 errors, 1 warning")
                .doesNotContain("secret");
    }

    @Test
    void an_unreadable_users_file_is_an_error() throws IOException {
        Files.write(directory.resolve("users"), new byte[] {(byte) 0xff});
        Outcome outcome = check("log: plain\n");
        assertThat(outcome.exit()).isEqualTo(1);
        assertThat(text(outcome)).contains("users: error: could not read the users file: ");
    }

    @Test
    void checks_apps_in_the_apps_directory() {
        new SettingsFixture(directory).file(directory.resolve("apps/geyser/carrel.yaml"), "kind: shiny\nidel: 1h\n");
        Outcome outcome = check("log: plain\n");
        assertThat(outcome.exit()).isEqualTo(1);
        assertThat(text(outcome)).contains("apps/geyser/carrel.yaml:2:1: error: unknown key \"idel\"; did you mean");
    }

    @Test
    void warns_if_there_are_no_users() {
        new SettingsFixture(directory).file(directory.resolve("users"), "# ada\n");
        users = List.of();
        Outcome outcome = check("log: plain\n");
        assertThat(outcome.exit()).isZero();
        assertThat(text(outcome))
                .contains(
                        "users: warning: there are no users yet, so people can sign in only through an identity provider");
    }

    @Test
    void an_empty_users_file_is_fine_once_a_user_was_added() throws Exception {
        new SettingsFixture(directory).file(directory.resolve("users"), "");
        users = List.of();
        Path records = Files.createDirectories(StateDirectory.STORE.in(new SettingsFixture(directory).settings()));
        try (ReplicatedStore store = ReplicatedStore.open(records, InstantSource.system())) {
            UserRegistry registry = new UserRegistry(store, InstantSource.system());
            assertThat(text(check("log: plain\n"))).contains("there are no users yet");
            new UserService(registry, _ -> Optional.empty(), RemoteUserNames.NONE, Set.of(), Set.of())
                    .add(new UserId("ada"), Optional.empty(), Set.of("admin"));
        }
        assertThat(text(check("sessions: {private-ports: true}\n"))).startsWith("carrel.yaml: 0 errors, 0 warnings\n");
    }

    @Test
    void a_certificate_that_lacks_a_host_name_is_a_warning() throws IOException {
        new SettingsFixture(directory).file(directory.resolve("users"), "");
        PemFiles.make(directory, "tls");
        Outcome outcome = check("hosts: [r.lab.example]\ntls: {certificate: tls.crt, key: tls.key}\n");
        assertThat(outcome.exit()).isZero();
        assertThat(text(outcome)).contains("tls.crt: warning: the certificate does not cover r.lab.example,");
    }

    @Test
    void an_unreadable_tls_key_is_an_error_with_a_command_to_fix_it() {
        new SettingsFixture(directory).file(directory.resolve("users"), "");
        closed = Map.of("tls.key", new FileAccessProbe.AccessProblem(false, "may not be read: chgrp 69999 tls.key"));
        Outcome outcome = check("tls: {certificate: tls.crt, key: tls.key}\n");
        assertThat(outcome.exit()).isEqualTo(1);
        assertThat(text(outcome)).contains("tls.key: error: may not be read: chgrp 69999 tls.key\n");
    }

    @Test
    void explains_the_effect_of_users_and_settings_files_that_only_root_can_read() {
        new SettingsFixture(directory).file(directory.resolve("users"), "");
        FileAccessProbe.AccessProblem obstacle = new FileAccessProbe.AccessProblem(false, "may not be read: chgrp");
        closed = Map.of("users", obstacle, "carrel.yaml", obstacle);
        assertThat(text(check("log: plain\n")))
                .contains(
                        "users: warning: may not be read: chgrp; until these permissions are fixed, Carrel does not see changes to the users file. Restarting Carrel also fixes the permissions")
                .contains(
                        "carrel.yaml: warning: may not be read: chgrp; until this is fixed, changes to apps take effect only after a restart");
    }

    @Test
    void a_users_file_in_an_inaccessible_directory_is_an_error() {
        new SettingsFixture(directory).file(directory.resolve("users"), "");
        closed = Map.of("users", new FileAccessProbe.AccessProblem(true, "cannot be reached: chmod"));
        assertThat(check("log: plain\n").exit()).isEqualTo(1);
    }

    @Test
    void warns_about_an_app_whose_audience_matches_no_user() {
        new SettingsFixture(directory).file(directory.resolve("users"), "");
        assertThat(text(check("""
                apps:
                  slip: {kind: web, groups: [Stats], users: [ben]}
                  some: {kind: web, groups: [stats, later]}
                  ours: {kind: web, groups: [admin]}
                  all: {kind: web}
                """)))
                .startsWith("users: warning: apps.slip is restricted to ben, the group Stats, but no one in the users"
                        + " file matches. Until a matching user is added (for example, by an identity"
                        + " provider), only administrators can start the app\ncarrel.yaml: 0 errors, 1"
                        + " warning\n");
    }

    @Test
    void checks_the_peers_file() {
        new SettingsFixture(directory).file(directory.resolve("users"), "");
        String settings = "cluster: {peers-file: peers}\n";
        assertThat(text(check(settings))).contains("peers: warning: the peers file does not exist");
        new SettingsFixture(directory).file(directory.resolve("peers"), "a b\n");
        assertThat(text(check(settings)))
                .contains("peers:1:1: warning: ", "; this line is ignored")
                .contains("peers: warning: the peers file lists no nodes");
    }

    @Test
    void a_public_provider_without_a_restriction_or_a_refresh_token_gets_warnings() {
        new SettingsFixture(directory).file(directory.resolve("users"), "");
        String google =
                "sign-in: {providers: {g: {kind: oidc, issuer: 'https://accounts.google.com', client-id: x%s}}}";
        assertThat(text(check(google.formatted(""))))
                .contains("anybody with an account at accounts.google.com", "no refresh token is requested");
        assertThat(text(check(
                        google.formatted(", allow: {claims: {hd: lab.example}}, parameters: {access_type: offline}"))))
                .contains("redirect URI")
                .doesNotContain("anybody with an account", "refresh token");
    }
}
