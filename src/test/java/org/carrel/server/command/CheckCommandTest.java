package org.carrel.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.carrel.base.json.Json;
import org.carrel.auth.file.PasswordHash;
import org.carrel.auth.registry.NamesElsewhere;
import org.carrel.auth.registry.ProviderEnrolments;
import org.carrel.auth.registry.UserDesk;
import org.carrel.auth.registry.UserRegister;
import org.carrel.domain.user.Claims;
import org.carrel.domain.user.GroupMapping;
import org.carrel.domain.user.ProviderId;
import org.carrel.domain.user.Subject;
import org.carrel.domain.user.UserId;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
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

    /// of the last check
    private int exit;

    private String check(String settings, String... more) throws Exception {
        Path users = directory.resolve("users");
        if (Files.notExists(users)) Files.writeString(users, "");
        Path file = Files.writeString(directory.resolve("carrel.yaml"), settings);
        ByteArrayOutputStream said = new ByteArrayOutputStream();
        PrintStream before = System.out;
        System.setOut(new PrintStream(said, true, StandardCharsets.UTF_8));
        try {
            exit = new CommandLine(new CheckCommand())
                    .execute(Stream.concat(Stream.of(file.toString()), Stream.of(more))
                            .toArray(String[]::new));
        } finally {
            System.setOut(before);
        }
        return said.toString(StandardCharsets.UTF_8);
    }

    @Test
    void editors_get_places_and_sentences_as_json() throws Exception {
        JsonNode found = Json.readTree(check("log: plain\nidel: 1h\n", "--json").getBytes(StandardCharsets.UTF_8));
        assertThat(found.at("/items/0/severity").asText()).isEqualTo("error");
        assertThat(found.at("/items/0/line").asInt()).isEqualTo(2);
        assertThat(found.at("/items/0/message").asText()).startsWith("unknown key");
    }

    @Test
    void a_name_that_nobody_has_is_told() throws Exception {
        assertThat(check("log: plain\n", "--user", "ada")).isEqualTo("user not found: ada\n");
    }

    /// Else a missing account would look like a fault of the app.
    @Test
    void whoever_sets_it_up_sees_what_a_user_would_have() throws Exception {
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

    private UserRegister register() throws Exception {
        return new UserRegister(
                ReplicatedStore.open(directory.resolve("state/store"), InstantSource.system()), InstantSource.system());
    }

    @Test
    void who_was_added_here_is_known_too() throws Exception {
        UserRegister register = register();
        UserDesk desk = new UserDesk(register, _ -> Optional.empty(), NamesElsewhere.NONE, Set.of());
        desk.add(new UserId("ada"), Optional.empty(), Set.of("stats"));
        desk.disable(new UserId("ada"));
        assertThat(check(WITH_PROVIDER, "--user", "ada"))
                .startsWith("ada was added by an administrator\n  cannot sign in: disabled in Carrel")
                .contains("apps: for-stats\n", "group limits: stats (");
    }

    @Test
    void of_a_provider_that_cannot_be_asked_counts_what_it_said_last() throws Exception {
        ProviderId uni = new ProviderId("uni");
        var groups = Map.of(uni, new GroupMapping(Map.of("stats", Set.of("staff"))));
        UserRegister register = register();
        new ProviderEnrolments(register, _ -> Optional.empty(), NamesElsewhere.NONE, groups, InstantSource.system())
                .enrol(new Claims(new Subject(uni, "4711"), "Ada", Optional.of(Set.of("staff", "admin"))));
        assertThat(check(WITH_PROVIDER, "--user", "ada"))
                .contains("ada has signed in through uni (4711)", "groups: stats\n", "apps: for-stats\n");
        assertThat(exit).isZero();
    }

    @Test
    void scripts_hear_that_nobody_knows_a_name_also_where_there_are_providers() throws Exception {
        assertThat(check(WITH_PROVIDER, "--user", "ada")).startsWith("uni could not look up the user");
        assertThat(exit).isOne();
    }

    @Test
    void pam_needs_a_service_of_this_name() throws Exception {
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
    void files_that_only_root_may_read_are_told() throws Exception {
        Path app = Files.createDirectories(directory.resolve("apps/mine"));
        Files.writeString(app.resolve("carrel.yaml"), "kind: web\ncommand: [sh, \"{port}\"]\n");
        Files.setAttribute(directory, "unix:mode", 0711);
        Files.setAttribute(app, "unix:mode", 0700);
        assertThat(check("log: plain\n"))
                .contains("apps.mine cannot be started on this node: ")
                .contains("is not accessible to the Linux accounts that run the sessions; run: chmod o+rX " + app);
        Files.setAttribute(app, "unix:mode", 0755);
        assertThat(check("log: plain\n")).doesNotContain("apps.mine cannot");
    }
}
