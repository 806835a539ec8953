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
import org.carrel.auth.registry.NamesElsewhere;
import org.carrel.auth.registry.UserDesk;
import org.carrel.auth.registry.UserRegister;
import org.carrel.cluster.membership.PeersFile;
import org.carrel.config.Check.Contents;
import org.carrel.config.Check.Fault;
import org.carrel.config.Check.Outcome;
import org.carrel.domain.app.App;
import org.carrel.domain.user.AccountRule;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.Scope;
import org.carrel.domain.user.UserId;
import org.carrel.server.Launchers;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.base.file.Reader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CheckTest {
    @TempDir
    Path directory;

    private List<Principal> users = List.of(user("ada", "stats"));
    private Map<String, Reader.Obstacle> closed = Map.of();
    private Optional<String> unlimited = Optional.empty();
    private List<String> differing = List.of();

    private static Principal user(String name, String... groups) {
        return new Principal(new UserId(name), Set.of(groups), Set.of(Scope.USE));
    }

    private Outcome check(String text) {
        return Check.run(new Written(directory).file(text).configuration(), new Check.Looks() {
            @Override
            public Optional<String> obstacle(App app) {
                return app.kind().value().equals("shiny") ? Optional.of("R is not installed") : Optional.empty();
            }

            @Override
            public Check.People users(Path file) {
                return new Check.People(
                        users,
                        UsersFile.faultsOf(file).stream()
                                .map(fault -> new Fault(fault.line(), fault.what()))
                                .toList());
            }

            @Override
            public Contents peers(Path file) {
                try {
                    PeersFile.Lines lines = PeersFile.read(file);
                    return new Contents(
                            lines.candidates().size(),
                            lines.faults().stream()
                                    .map(fault -> new Fault(fault.line(), fault.what()))
                                    .toList());
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }

            @Override
            public Optional<Reader.Obstacle> closed(Path file) {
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
            public Optional<String> unlimited() {
                return unlimited;
            }

            @Override
            public Optional<String> noReplicas() {
                return Optional.of("rsync is missing");
            }

            @Override
            public List<String> withoutAccounts(AccountRule accounts) {
                return accounts.isEmpty() ? List.of() : List.of("there is no account lovelace");
            }

            @Override
            public Optional<String> withoutPam(String service) {
                return Optional.of("there is no /etc/pam.d/" + service);
            }
        });
    }

    private String text(Outcome outcome) {
        return outcome.text().replace(directory + "/", "");
    }

    @Test
    void users_whom_another_machine_knows_differently_are_named() {
        new Written(directory).file(directory.resolve("users"), "");
        differing = List.of("the users file of n2 is another one than here; it differs in ben");
        assertThat(check("node: {name: n1}\napps: {}\n").text()).contains("users: warning: the users file of n2");
    }

    @Test
    void errors_end_it_with_1_and_their_number() {
        Outcome outcome = check("drain: soon\nlog: loud\n");
        assertThat(outcome.exit()).isEqualTo(1);
        assertThat(text(outcome)).endsWith("carrel.yaml: 2 errors, 0 warnings\n");
    }

    @Test
    void a_good_file_ends_it_with_0_and_says_what_would_be() {
        new Written(directory).file(directory.resolve("users"), "");
        Outcome outcome = check("node: {name: n1}\napps: {tool: {kind: web}}\n");
        assertThat(outcome.exit()).isZero();
        assertThat(text(outcome)).isEqualTo("""
                carrel.yaml: 0 errors, 0 warnings
                  listens on 127.0.0.1:8080
                  each session has its own host name under *.localhost
                  node n1 provides 7372M of memory and 4.0 cores for at most 100 sessions
                  apps: tool (web)
                  audit log: state/audit/audit.jsonl
                """);
    }

    @Test
    void who_believes_a_proxy_is_told_what_the_proxy_must_be_told() {
        new Written(directory).file(directory.resolve("users"), "");
        assertThat(text(check("sign-in: {providers: {lab: {kind: header, from: 127.0.0.1}}}")))
                .contains(
                        "trusts the proxies at 127.0.0.1/32 to identify users for sign-in.providers.lab;",
                        "    proxy_set_header X-Remote-User $remote_user;\n    proxy_set_header X-Remote-Groups \"\";\n");
    }

    @Test
    void a_member_of_a_cluster_that_cannot_copy_homes_is_warned_of() throws IOException {
        new Written(directory).file(directory.resolve("users"), "");
        String warning = "warning: home directories are not replicated to a second node: rsync is missing";
        assertThat(text(check(""))).as("alone").doesNotContain(warning);
        Files.createDirectory(directory.resolve("key"));
        assertThat(text(check(""))).contains(warning);
        assertThat(text(check("homes: {replicas: {every: never}}"))).doesNotContain(warning);
    }

    @Test
    void networks_that_need_no_token_are_warned_of() {
        new Written(directory).file(directory.resolve("users"), "");
        assertThat(text(check("faces: {picluster: {original-format: true}}"))).doesNotContain("faces.picluster.from");
        assertThat(text(check("faces: {picluster: {from: [192.168.86.0/24]}}")))
                .contains("warning: faces.picluster.from", "users' sessions");
    }

    @Test
    void an_account_that_is_missing_is_warned_of() {
        new Written(directory).file(directory.resolve("users"), "");
        assertThat(text(check("sessions: {accounts: {ada: lovelace}}")))
                .contains("warning: there is no account lovelace");
    }

    @Test
    void a_service_of_pam_that_is_missing_is_warned_of() {
        new Written(directory).file(directory.resolve("users"), "");
        assertThat(text(check("sessions: {accounts: {ada: ada}, pam-service: carrel-session}")))
                .contains("warning: there is no /etc/pam.d/carrel-session");
    }

    @Test
    void a_provider_that_cannot_be_asked_is_warned_of() {
        new Written(directory).file(directory.resolve("users"), "");
        Outcome outcome = check("sign-in: {providers: {lab: {kind: ldap, servers: [\"ldaps://x\"], base: dc=x}}}\n");
        assertThat(outcome.exit()).isZero();
        assertThat(text(outcome)).contains("warning: users cannot sign in with sign-in.providers.lab: no answer");
    }

    @Test
    void what_to_register_at_a_provider_is_told() {
        new Written(directory).file(directory.resolve("users"), "");
        Outcome outcome = check(
                "hosts: [r.lab.example]\ntrusted-proxies: [127.0.0.1]\nsign-in: {providers: {uni: {kind: oidc, issuer: \"https://login.lab.example\", client-id: x}}}\n");
        assertThat(text(outcome))
                .contains("redirect URI: https://r.lab.example/sign-in/uni/callback")
                .contains("post-logout redirect URI: https://r.lab.example/sign-out")
                .contains("(session ID required): https://r.lab.example/sign-out/uni");
    }

    @Test
    void a_machine_that_cannot_limit_sessions_is_warned_of() {
        new Written(directory).file(directory.resolve("users"), "");
        unlimited = Optional.of("the kernel cannot");
        assertThat(text(check("")))
                .contains("warning: memory limits for sessions cannot be enforced on this node: the kernel cannot")
                .contains("0 errors, 1 warning");
    }

    @Test
    void what_could_not_be_started_is_a_warning() {
        new Written(directory).file(directory.resolve("users"), "");
        Outcome outcome = check("apps: {a: {kind: shiny, path: nowhere}}\n");
        assertThat(outcome.exit()).isZero();
        assertThat(text(outcome))
                .contains("carrel.yaml:1:31: warning: apps.a.path is not a directory: nowhere")
                .contains("warning: apps.a cannot be started on this node: R is not installed");
    }

    @Test
    void without_a_users_file_beside_the_settings_nothing_would_start() {
        Outcome outcome = check("log: plain\n");
        assertThat(outcome.exit()).isEqualTo(1);
        assertThat(text(outcome))
                .contains("users: error: the users file does not exist; create an empty file", "carrel user add NAME");
    }

    @Test
    void what_does_not_count_in_the_users_file_is_said_with_its_line_and_without_the_line() {
        new Written(directory).file(directory.resolve("users"), "ada:secret\n");
        Outcome outcome = check("log: plain\n");
        assertThat(outcome.exit()).isZero();
        assertThat(text(outcome))
                .contains("users:1:1: warning: ", "; this line is ignored\n")
                .contains("0 errors, 1 warning")
                .doesNotContain("secret");
    }

    @Test
    void a_users_file_that_can_not_be_read_is_an_error_since_nothing_would_start() throws IOException {
        Files.write(directory.resolve("users"), new byte[] {(byte) 0xff});
        Outcome outcome = check("log: plain\n");
        assertThat(outcome.exit()).isEqualTo(1);
        assertThat(text(outcome)).contains("users: error: could not read the users file: ");
    }

    @Test
    void dropped_directories_are_checked_too() {
        new Written(directory).file(directory.resolve("apps/geyser/carrel.yaml"), "kind: shiny\nidel: 1h\n");
        Outcome outcome = check("log: plain\n");
        assertThat(outcome.exit()).isEqualTo(1);
        assertThat(text(outcome)).contains("apps/geyser/carrel.yaml:2:1: error: unknown key \"idel\"; did you mean");
    }

    @Test
    void a_users_file_without_users_is_told_since_nobody_can_sign_in() {
        new Written(directory).file(directory.resolve("users"), "# ada\n");
        users = List.of();
        Outcome outcome = check("log: plain\n");
        assertThat(outcome.exit()).isZero();
        assertThat(text(outcome))
                .contains(
                        "users: warning: there are no users yet, so people can sign in only through an identity provider");
    }

    @Test
    void an_empty_users_file_is_fine_once_a_user_was_added() throws Exception {
        new Written(directory).file(directory.resolve("users"), "");
        users = List.of();
        Path records = Files.createDirectories(Launchers.storeDirectory(new Written(directory).settings()));
        try (ReplicatedStore store = ReplicatedStore.open(records, InstantSource.system())) {
            UserRegister register = new UserRegister(store, InstantSource.system());
            assertThat(text(check("log: plain\n"))).contains("there are no users yet");
            new UserDesk(register, _ -> Optional.empty(), NamesElsewhere.NONE, Set.of())
                    .add(new UserId("ada"), Optional.empty(), Set.of("admin"));
        }
        assertThat(text(check("log: plain\n"))).startsWith("carrel.yaml: 0 errors, 0 warnings\n");
    }

    @Test
    void a_key_that_the_running_program_may_not_read_is_an_error_with_the_command_that_helps() {
        new Written(directory).file(directory.resolve("users"), "");
        closed = Map.of("tls.key", new Reader.Obstacle(false, "may not be read: chgrp 69999 tls.key"));
        Outcome outcome = check("tls: {certificate: tls.crt, key: tls.key}\n");
        assertThat(outcome.exit()).isEqualTo(1);
        assertThat(text(outcome)).contains("tls.key: error: may not be read: chgrp 69999 tls.key\n");
    }

    @Test
    void users_and_settings_that_only_root_may_read_are_told_with_what_comes_of_it() {
        new Written(directory).file(directory.resolve("users"), "");
        Reader.Obstacle obstacle = new Reader.Obstacle(false, "may not be read: chgrp");
        closed = Map.of("users", obstacle, "carrel.yaml", obstacle);
        assertThat(text(check("log: plain\n")))
                .contains(
                        "users: warning: may not be read: chgrp; until these permissions are fixed, Carrel does not see changes to the users file. Restarting Carrel also fixes the permissions")
                .contains(
                        "carrel.yaml: warning: may not be read: chgrp; until this is fixed, changes to apps take effect only after a restart");
    }

    @Test
    void a_users_file_in_a_closed_directory_is_an_error_since_a_start_does_not_open_that() {
        new Written(directory).file(directory.resolve("users"), "");
        closed = Map.of("users", new Reader.Obstacle(true, "cannot be reached: chmod"));
        assertThat(check("log: plain\n").exit()).isEqualTo(1);
    }

    @Test
    void an_app_for_people_who_are_not_there_is_named() {
        new Written(directory).file(directory.resolve("users"), "");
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
    void a_peers_file_is_read_as_the_cluster_would() {
        new Written(directory).file(directory.resolve("users"), "");
        String settings = "cluster: {peers-file: peers}\n";
        assertThat(text(check(settings))).contains("peers: warning: the peers file does not exist");
        new Written(directory).file(directory.resolve("peers"), "a b\n");
        assertThat(text(check(settings)))
                .contains("peers:1:1: warning: ", "; this line is ignored")
                .contains("peers: warning: the peers file lists no nodes");
    }

    @Test
    void a_public_provider_without_a_restriction_or_a_refresh_token_gets_warnings() {
        new Written(directory).file(directory.resolve("users"), "");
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
