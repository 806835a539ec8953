package org.carrel.feature.users;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.auth.Authenticator;
import org.carrel.cli.CarrelCommand;
import org.carrel.cli.CommandEnvironment;
import org.carrel.domain.user.RegisteredUser;
import org.carrel.domain.user.Scope;
import org.carrel.domain.user.UserId;
import org.carrel.main.Features;
import org.carrel.support.AuthNode;
import org.carrel.support.FakeAgent;
import org.carrel.web.rest.ApiServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs `carrel user` as an administrator would, against the real API over HTTP.
class UserCommandTest {
    @TempDir
    Path home = Path.of("/");

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final ApiServer server;
    private final Deque<String> secrets = new ArrayDeque<>();
    private Optional<String> answer = Optional.empty();
    private String user = "admin";

    UserCommandTest() throws IOException {
        server = new ApiServer();
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private int run(String... arguments) {
        out.reset();
        err.reset();
        secrets.addFirst("pw-" + user);
        Scope scope = user.equals("admin") ? Scope.ADMIN : Scope.USE;
        String token = server.fixture
                .create(new UserId(user), Set.of(scope), Duration.ofDays(1))
                .token();
        CommandEnvironment environment = new CommandEnvironment(
                new PrintStream(out, true, StandardCharsets.UTF_8),
                new PrintStream(err, true, StandardCharsets.UTF_8),
                Map.of("CARREL_URL", server.url(), "CARREL_TOKEN", token),
                home,
                answer.isPresent(),
                InstantSource.fixed(FakeAgent.NOW),
                List::of,
                _ -> answer,
                _ -> Optional.ofNullable(secrets.pollFirst()));
        String[] all = new String[arguments.length + 1];
        all[0] = "user";
        System.arraycopy(arguments, 0, all, 1, arguments.length);
        int exit = CarrelCommand.execute(environment, Features.ALL.commands(), all);
        secrets.clear();
        return exit;
    }

    private Optional<RegisteredUser> findUser(String name) {
        return server.fixture.registered.users.service().user(new UserId(name));
    }

    @Test
    void users_are_added_listed_regrouped_and_removed() {
        assertThat(run("add", "ben", "--group", "stats,lab")).as(err.toString()).isZero();
        assertThat(out.toString()).startsWith("https://r.lab.example/invitation?code=");
        assertThat(run("list")).isZero();
        assertThat(out.toString())
                .containsPattern("ben +invited +register +lab,stats")
                .contains("chef");
        assertThat(run("groups", "ben", "--add", "new", "--remove", "lab")).isZero();
        assertThat(out.toString()).isEqualTo("new,stats\n");
        assertThat(run("sign-out", "ben")).as(err.toString()).isZero();
        assertThat(server.fixture.registered.signedOut).containsExactly(new UserId("ben"));
        assertThat(run("disable", "ben")).isZero();
        assertThat(findUser("ben").orElseThrow().isActive()).isFalse();
        assertThat(run("enable", "ben")).isZero();
        assertThat(run("invite", "ben")).isZero();
        assertThat(run("remove", "ben")).as("a script must say --yes").isEqualTo(1);
        answer = Optional.of("n");
        assertThat(run("remove", "ben")).isEqualTo(1);
        assertThat(findUser("ben")).isPresent();
        answer = Optional.of("y");
        assertThat(run("remove", "ben")).isZero();
        assertThat(findUser("ben")).isEmpty();
        assertThat(run("remove", "ben", "--yes")).isEqualTo(4);
    }

    @Test
    void several_users_are_removed_in_one_request_until_one_fails() {
        removeUntilOneFails();
        assertThat(server.requests)
                .filteredOn(it -> !it.startsWith("GET"))
                .containsExactly("POST /api/v1/batch/with-password");
    }

    @Test
    void a_server_without_batches_gets_one_request_for_each_user() {
        server.hasBatches = false;
        removeUntilOneFails();
        assertThat(server.requests).filteredOn(it -> it.startsWith("DELETE")).hasSize(3);
    }

    private void removeUntilOneFails() {
        for (String name : List.of("ben", "cyd", "dan"))
            assertThat(run("add", name)).isZero();
        server.requests.clear();
        assertThat(run("remove", "ben", "cyd", "nobody-here", "dan", "--yes")).isEqualTo(4);
        assertThat(err.toString(StandardCharsets.UTF_8)).contains("Removed 2 of 4 users, and stopped at nobody-here.");
        assertThat(findUser("ben")).isEmpty();
        assertThat(findUser("cyd")).isEmpty();
        assertThat(findUser("dan")).isPresent();
    }

    @Test
    void only_a_removed_users_resources_can_be_transferred_and_only_once() {
        assertThat(run("add", "ben")).isZero();
        assertThat(run("hand-over", "ben", "ada")).isNotZero();
        assertThat(run("remove", "ben", "--yes")).isZero();
        assertThat(run("hand-over", "ben", "nobody-here")).isNotZero();
        assertThat(run("hand-over", "ben", "nobody-here", "--dry-run")).isNotZero();
        assertThat(run("hand-over", "ben", "ada", "--dry-run")).isZero();
        assertThat(out.toString()).contains("home of ben").doesNotContain("job logs");
        assertThat(run("add", "ben")).isZero();
        assertThat(run("hand-over", "ben", "ben", "--dry-run")).isZero();
        assertThat(out.toString()).contains("history and job logs of ben");
        assertThat(run("hand-over", "ben", "ada")).isZero();
        assertThat(run("hand-over", "ben", "ada")).isNotZero();
    }

    @Test
    void a_class_list_is_previewed_before_it_is_imported() throws Exception {
        Path list = home.resolve("class.csv");
        Files.write(list, "Name;E-Mail\n=Müller;ben@uni.example\n;x\n".getBytes("windows-1252"));
        assertThat(run("import", list.toString())).isEqualTo(1);
        assertThat(err.toString()).contains("Windows-1252", "New users: 1", "skipped: 1", "--yes");
        assertThat(findUser("ben")).isEmpty();
        assertThat(run("import", list.toString(), "--yes", "--csv", "--group", "stats"))
                .as(err.toString())
                .isZero();
        assertThat(out.toString()).startsWith("user,name,link,email,expires\nben,'=Müller,http");
        assertThat(findUser("ben").orElseThrow().groups()).containsExactly("stats");
        assertThat(run("import", list.toString())).isZero();
        assertThat(err.toString()).contains("There are no changes to import.");
        assertThat(run("import", list.toString(), "--yes")).isZero();
        assertThat(out.toString()).as("a repeated import prints the link again").startsWith("ben  http");
    }

    @Test
    void accepts_student_numbers_as_user_names_and_escapes_formulas_in_csv_output() throws Exception {
        Path list = Files.writeString(home.resolve("class.csv"), "Login,Name,Grade\n770001,Jo;=2*3; @x,A\n");
        assertThat(run("import", list.toString(), "--yes", "--mail")).isZero();
        assertThat(err.toString())
                .contains(
                        "\"Login\" as user name, \"Name\" as name. Ignored or empty: \"Grade\"",
                        "could not be emailed: 1 (_770001)");
        assertThat(run("groups", "770001", "--add", "lab")).as(err.toString()).isZero();
        assertThat(run("links", "--group", "lab", "--csv")).as(err.toString()).isZero();
        assertThat(out.toString()).contains("_770001,\"Jo;'=2*3; '@x\",http");
        assertThat(new Authenticator.Credentials("770001", "").user()).contains(new UserId("_770001"));
    }

    @Test
    void passwords_are_changed_by_their_owner_and_by_an_administrator() {
        secrets.add("a desk by the window");
        assertThat(run("password", "ada")).as(err.toString()).isZero();
        user = "ada";
        secrets.add("a desk in the corner");
        assertThat(run("password")).as(err.toString()).isZero();
        secrets.add("short");
        assertThat(run("password")).isEqualTo(2);
        assertThat(err.toString()).contains("too short");
        secrets.add("whatever it is, no");
        assertThat(run("password", "chef")).as("an administrator's business").isEqualTo(3);
    }

    @Test
    void a_class_is_invited_by_one_link() {
        assertThat(run("invite", "--group", "stats", "--places", "30", "--expires", "14d"))
                .as(err.toString())
                .isZero();
        assertThat(out.toString()).contains("/invitation?code=");
        String code = out.toString().strip().replaceFirst("(?s).*code=", "");
        UserInvitations invitations = server.fixture.registered.users.invitations();
        assertThat(invitations.find(code)).isInstanceOf(UserInvitations.Status.Valid.class);
        assertThat(run("invite", "--group", "stats", "--end"))
                .as(err.toString())
                .isZero();
        assertThat(invitations.find(code)).isInstanceOf(UserInvitations.Status.Invalid.class);
        assertThat(run("invite", "--end")).isEqualTo(2);
        assertThat(run("invite")).isEqualTo(2);
        assertThat(run("invite", "--group", "admin", "--places", "3")).isEqualTo(2);
    }

    @Test
    void removing_an_imported_user_warns_that_the_users_file_still_applies() throws Exception {
        UserAdministration users = server.fixture.registered.users;
        UserId name = users.fileAccounts().get().iterator().next().user();
        users.service().importFromUsersFile(name, AuthNode.hash("file"), Set.of());
        assertThat(run("remove", name.value(), "--yes")).isZero();
        assertThat(err.toString(StandardCharsets.UTF_8)).contains("can still sign in");
    }
}
