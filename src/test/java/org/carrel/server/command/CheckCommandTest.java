package org.carrel.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.carrel.auth.file.PasswordHash;
import org.carrel.auth.registry.ProviderEnrolments;
import org.carrel.auth.registry.RemoteUserNames;
import org.carrel.auth.registry.UserRegistry;
import org.carrel.auth.registry.UserService;
import org.carrel.base.json.Json;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.domain.user.Claims;
import org.carrel.domain.user.GroupMapping;
import org.carrel.domain.user.ProviderId;
import org.carrel.domain.user.Subject;
import org.carrel.domain.user.UserId;
import org.carrel.main.Features;
import org.carrel.support.Await;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.carrel.support.ProgramJar;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class CheckCommandTest {
    private static final String WITH_PROVIDER = """
            state-directory: state
            apps: {for-stats: {kind: web, command: [sh, "{port}"], groups: [stats]}}
            groups: {stats: {per-user: 2}}
            sign-in: {providers: {uni: {kind: oidc, issuer: "http://localhost:1", client-id: carrel}}}
            """;

    @TempDir
    private Path directory;

    /// The exit code of the last check.
    private int exit;

    private String check(String settings, String... more) throws Exception {
        Files.setAttribute(directory, "unix:mode", 0711); // The user of Carrel must reach the users file.
        Path users = directory.resolve("users");
        if (Files.notExists(users)) Files.writeString(users, "");
        Path file = Files.writeString(directory.resolve("carrel.yaml"), settings);
        return run(Stream.concat(Stream.of(file.toString()), Stream.of(more)).toArray(String[]::new));
    }

    private String run(String... arguments) {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        PrintStream before = System.out;
        System.setOut(new PrintStream(output, true, StandardCharsets.UTF_8));
        try {
            exit = new CommandLine(new CheckCommand(Features.ALL)).execute(arguments);
        } finally {
            System.setOut(before);
        }
        return output.toString(StandardCharsets.UTF_8);
    }

    @Test
    void prints_findings_with_positions_as_json() throws Exception {
        JsonNode found = Json.readTree(check("log: plain\nidel: 1h\n", "--json").getBytes(StandardCharsets.UTF_8));
        assertThat(found.at("/items/0/severity").asText()).isEqualTo("error");
        assertThat(found.at("/items/0/line").asInt()).isEqualTo(2);
        assertThat(found.at("/items/0/message").asText()).startsWith("unknown key");
    }

    @Test
    void takes_the_file_from_the_config_option() throws Exception {
        String file =
                Files.writeString(directory.resolve("other.yaml"), "idel: 1h\n").toString();
        assertThat(run("--config", file)).contains("other.yaml:1:1: error: unknown key");
        assertThat(run("--config", file, file)).isEmpty();
        assertThat(exit).isEqualTo(2);
    }

    @Test
    void prints_the_schema_even_if_the_settings_are_invalid() throws Exception {
        JsonNode schema = Json.readTree(check("idel: 1h\n", "--schema").getBytes(StandardCharsets.UTF_8));
        assertThat(schema.at("/properties/backup/properties/keep/default").asInt())
                .isEqualTo(14);
        assertThat(exit).isZero();
    }

    @Test
    void runs_a_trial_session_without_creating_the_nodes_directories() throws Exception {
        assertThat(check("{state-directory: state, run-directory: run}"))
                .contains("ran a trial session")
                .doesNotContain("My files", "home directories");
        assertThat(directory.toFile().list()).containsExactlyInAnyOrder("carrel.yaml", "users");
    }

    @Test
    void a_gateway_tries_no_session() throws Exception {
        String settings = "{node: {roles: [gateway]}, apps: {a: {kind: web, command: [sh, '{socket}']}}}";
        assertThat(check(settings)).contains("0 errors").doesNotContain("trial session");
        assertThat(check(settings, "--start", "a")).contains("error: --start cannot try a", "carrel start a");
    }

    @Test
    void an_unknown_app_cannot_be_started() throws Exception {
        assertThat(check("log: plain", "--start", "a")).contains("no valid app of that name", "check the name");
        assertThat(exit).isOne();
    }

    @Test
    void an_error_in_an_app_does_not_hide_the_trials_result() throws Exception {
        Files.writeString(Files.createDirectories(directory.resolve("apps/a")).resolve("carrel.yaml"), "memroy: 1G");
        assertThat(check("log: plain")).contains("unknown key").endsWith("  ran a trial session\n");
        assertThat(exit).isOne();
    }

    @ParameterizedTest
    @ValueSource(strings = {"users: [ada]", "service: true"})
    void shows_the_log_of_an_app_that_does_not_start(String setting) throws Exception {
        String apps = "apps: {a: {kind: web, %s, command: [sh, -c, 'echo no database; exit 3', '{socket}']}}";
        assertThat(check(apps.formatted(setting), "--start", "a"))
                .contains("error: apps.a did not start", "\n    no database\n");
        assertThat(exit).isOne();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("slow")
    void a_signaled_check_cleans_up_and_a_killed_one_leaves_that_to_the_next(boolean isKilled) throws Exception {
        check("apps: {a: {kind: web, command: [sh, -c, 'exec tail -F $TMPDIR/none', '{socket}']}}");
        List<String> command = new ArrayList<>(ProgramJar.command());
        command.addAll(List.of("check", directory.resolve("carrel.yaml").toString(), "--start", "a"));
        Process check = new ProcessBuilder(command).start();
        try {
            Await.until("the app runs", () -> findTail(check).isPresent());
            ProcessHandle app = findTail(check).orElseThrow();
            Path temporary = Path.of(app.info().arguments().orElseThrow()[1]).resolveSibling("");
            assertThat(temporary).exists();

            if (isKilled) check.destroyForcibly();
            else check.destroy();
            check.waitFor();
            if (isKilled) check("log: plain");

            Await.until("nothing is left", () -> app.info().command().isEmpty() && Files.notExists(temporary));
        } finally {
            check.destroy();
        }
    }

    private static Optional<ProcessHandle> findTail(Process check) {
        return check.descendants()
                .filter(it -> it.info().command().orElse("").endsWith("/tail"))
                .findAny();
    }

    @Test
    void reports_an_unknown_user() throws Exception {
        assertThat(check("log: plain\n", "--user", "ada")).isEqualTo("user not found: ada\n");
    }

    /// Without this report, a missing Linux account would look like a bug in the app.
    @Test
    void shows_a_users_groups_apps_and_linux_account() throws Exception {
        Files.writeString(
                directory.resolve("users"), "ada:" + PasswordHash.of("pw").text() + ":stats\n");
        assertThat(check("""
                        apps: {for-stats: {kind: web, command: [sh, "{port}"], groups: [stats]},
                          for-maths: {kind: web, command: [sh, "{port}"], groups: [maths]}}
                        sessions: {accounts: {ada: daemon}}
                        """, "--user", "Ada"))
                .contains("users file", "groups: stats\n", "apps: for-stats\n")
                .contains(
                        "Linux account on this node: none: the account daemon", "outside the range for regular users");
    }

    private UserRegistry openRegistry() throws Exception {
        return new UserRegistry(
                ReplicatedStore.open(directory.resolve("state/store"), InstantSource.system()), InstantSource.system());
    }

    @Test
    void finds_a_user_added_by_an_administrator() throws Exception {
        UserRegistry registry = openRegistry();
        UserService userService =
                new UserService(registry, _ -> Optional.empty(), RemoteUserNames.NONE, Set.of(), Set.of());
        userService.add(new UserId("ada"), Optional.empty(), Set.of("stats"));
        userService.disable(new UserId("ada"));
        assertThat(check(WITH_PROVIDER, "--user", "ada"))
                .startsWith("ada was added by an administrator\n  cannot sign in: disabled in Carrel")
                .contains("apps: for-stats\n", "group limits: stats (");
    }

    @Test
    void uses_the_last_known_data_if_the_provider_cannot_be_queried() throws Exception {
        ProviderId uni = new ProviderId("uni");
        var groups = Map.of(uni, new GroupMapping(Map.of("stats", Set.of("staff"))));
        UserRegistry registry = openRegistry();
        new ProviderEnrolments(registry, _ -> Optional.empty(), RemoteUserNames.NONE, groups, InstantSource.system())
                .enrol(new Claims(new Subject(uni, "4711"), "Ada", Optional.of(Set.of("staff", "admin"))));
        assertThat(check(WITH_PROVIDER, "--user", "ada"))
                .contains("ada has signed in through uni (4711)", "groups: stats\n", "apps: for-stats\n");
        assertThat(exit).isZero();
    }

    @Test
    void an_unknown_user_exits_with_1_even_if_providers_are_configured() throws Exception {
        assertThat(check(WITH_PROVIDER, "--user", "ada")).startsWith("uni could not look up the user");
        assertThat(exit).isOne();
    }

    @Test
    void reports_a_missing_pam_service_file() throws Exception {
        assertThat(check("sign-in: {providers: {machine: {kind: pam, service: carrel-t-unwritten}}}\n"))
                .contains(
                        "users cannot sign in with sign-in.providers.machine",
                        "/etc/pam.d/carrel-t-unwritten does not exist");
    }

    @Test
    void apps_in_containers_need_an_engine() throws Exception {
        assertThat(
                        check(
                                "node: {docker: {socket: nowhere}}\napps: {a: {image: b}, c: {kind: web, command: [sh, \"{port}\"]}}\n"))
                .contains("apps.a cannot be started on this node: the container engine is unreachable")
                .doesNotContain("apps.c");
    }

    @Test
    @Needs(Thing.ROOT)
    void reports_app_files_that_only_root_can_read() throws Exception {
        Path app = Files.createDirectories(directory.resolve("apps/mine"));
        Files.writeString(app.resolve("carrel.yaml"), "kind: web\ncommand: [sh, \"{port}\"]\n");
        Files.setAttribute(app, "unix:mode", 0700);
        assertThat(check("log: plain\n"))
                .contains("apps.mine cannot be started on this node: ")
                .contains("is not accessible to the Linux accounts that run the sessions; run: chmod o+rX " + app);
        Files.setAttribute(app, "unix:mode", 0755);
        assertThat(check("log: plain\n")).doesNotContain("apps.mine cannot");
    }
}
