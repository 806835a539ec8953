package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.carrel.base.child.ChildProgram;
import org.carrel.base.json.Json;
import org.carrel.support.Await;
import org.carrel.support.Needs;
import org.carrel.support.ProgramJar;
import org.carrel.support.tier.FillsMachine;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/// Follows a secret and a Git author from one node into an editor on another node. `EditorContractTest` has the real
/// editors.
@Needs(Needs.Thing.ROOT)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@FillsMachine
class PersonalSecretsTest {
    private static final String MARK = "sesame-" + System.nanoTime();
    private static final String VALUE = "pa$$word ${X} it's " + MARK;

    /// Responds to every request with the variable `DB`.
    private static final String SERVER = Json.text("""
            use IO::Socket::UNIX;
            my ($path) = "@ARGV" =~ /--socket (\\S+)/;
            my $server = IO::Socket::UNIX->new(Local => $path, Listen => 5);
            while (my $client = $server->accept) {
                while (<$client>) { last if /^\\r$/ }
                my $body = "DB=[$ENV{DB}]";
                printf $client "HTTP/1.0 200 OK\\r\\nContent-Length: %d\\r\\n\\r\\n%s", length $body, $body;
            }
            """);

    /// The app `author` prints its Git author and fails, so that the output appears in the session's log.
    private static final String APPS = """
              editor: {kind: vscode, admins-enter: false, memory: 64M, cpu: 0.01, command: [perl, -e, %1$s, '--']}
              runner: {kind: vscode, memory: 64M, cpu: 0.01, command: [/usr/bin/env, code-server]}
              viewer: {kind: web, files: true, memory: 64M, cpu: 0.01, command: [perl, -e, %1$s, '--', '--socket {socket}']}
              author: {kind: vscode, command: [/bin/sh, -c, 'git var GIT_AUTHOR_IDENT; exit 1']}
            """.formatted(SERVER);

    private static LocalCluster cluster;

    @BeforeAll
    static void open() throws Exception {
        cluster = new LocalCluster("127.0.224.", 2, _ -> "", APPS);
    }

    @AfterAll
    static void close() throws Exception {
        if (cluster != null) cluster.close();
    }

    @Test
    @Order(1)
    void a_secret_reaches_only_its_owners_editor_which_stays_marked_until_it_ends() throws Exception {
        RunningCarrel gateway = cluster.nodes().getFirst();
        RunningCarrel agent = cluster.nodes().getLast();
        gateway.send("ada", "POST", "/api/v1/me/secrets/DB", Json.text(Map.of("value", VALUE)));
        Await.until(
                "the other node has the secret", () -> !filesWithSecret(agent).isEmpty());

        String id = startExpecting(gateway, "ada", "editor", VALUE);
        String viewer = startExpecting(gateway, "ada", "viewer", "");
        String bens = startExpecting(gateway, "ben", "editor", "");

        assertThat(ProcessHandle.allProcesses().flatMap(it -> it.info().commandLine().stream()))
                .noneMatch(it -> it.contains(MARK));
        assertThat(filesWithSecret(agent)).containsExactlyInAnyOrder("personal-secrets.jsonl", "variables.0");
        assertThat(gateway.get("ben", sharingOf(bens)).has("hasSecrets")).isFalse();
        assertThat(share(gateway, id)).contains("Warning: this session has your personal secrets");

        assertThat(runJob(gateway, "echo length=${#DB}")).contains("length=" + VALUE.length());

        gateway.send("ada", "DELETE", "/api/v1/me/secrets/DB", "");
        agent.awaitJournaled(id);
        restartWithAdminsEntering(agent);
        JsonNode asked = agent.json(agent.send("admin", "POST", sharingOf(id) + "/requests", "{\"role\":\"work\"}")
                .body());
        assertThat(asked.path("hasSecrets").asBoolean()).as("%s", asked).isTrue();
        assertThat(asked.get("participants")).isEmpty();

        agent.send("ada", "DELETE", "/api/v1/sessions/" + id, "");
        Await.until("no file has the secret", () -> filesWithSecret(agent).isEmpty());

        for (String other : List.of(viewer, bens)) {
            agent.send("admin", "DELETE", "/api/v1/sessions/" + other, "");
            gateway.awaitState("admin", other, "ended");
        }
    }

    /// Runs last, because it takes the gateway role from the second node.
    @Test
    @Order(2)
    @Needs({Needs.Thing.ROOT, Needs.Thing.GIT})
    void a_node_that_is_only_an_agent_gets_the_git_author_from_a_gateway() throws Exception {
        RunningCarrel gateway = cluster.nodes().getFirst();
        RunningCarrel agent = cluster.nodes().getLast();
        agent.kill9();
        Path settings = agent.state().resolve("carrel.yaml");
        Files.writeString(settings, Files.readString(settings).replace("{name: n2}", "{name: n2, roles: [agent]}"));
        agent.startAgain();
        String zoe = RunningCarrel.USERS.lines().findFirst().orElseThrow().replaceFirst("ada", "zoe");
        importUsers(gateway, zoe + "\n");
        importUsers(gateway, "user,name,e-mail\nzoe,Zoë Müller,zoe@uni.example\n");

        String request = "{\"app\":\"author\",\"node\":\"n2\"}";
        String response = gateway.requestSession("zoe", request).body();
        String id = gateway.json(response).path("id").asText();
        assertThat(id).as(response).isNotEmpty();
        gateway.awaitState("zoe", id, "ended");
        assertThat(gateway.send("zoe", "GET", "/api/v1/sessions/" + id + "/logs", "")
                        .body())
                .contains("Zoë Müller <zoe@uni.example>");
        agent.stop();
    }

    private static void importUsers(RunningCarrel gateway, String list) throws Exception {
        Path file = Files.writeString(gateway.state().resolve("list"), list);
        Await.until(
                "the import succeeds",
                () -> gateway.command("user", "import", file.toString(), "--yes")
                                .status()
                        == 0);
    }

    private static String startExpecting(RunningCarrel gateway, String user, String app, String value)
            throws Exception {
        String id = gateway.startAt("n2", user, app, "default").path("id").asText();
        assertThat(gateway.raw(user, id, "GET", "/", "")).contains("DB=[" + value + "]");
        return id;
    }

    private static String runJob(RunningCarrel gateway, String script) throws Exception {
        String request = Json.text(Map.of("app", "runner", "command", List.of("sh", "-c", script)));
        JsonNode job = gateway.json(
                gateway.send("ada", "POST", "/api/v1/jobs", request).body());
        assertThat(job.has("id")).as("%s", job).isTrue();
        gateway.awaitState("ada", job.get("id").asText(), "ended");
        return gateway.send("ada", "GET", "/api/v1/sessions/" + job.get("id").asText() + "/logs", "")
                .body();
    }

    private static String share(RunningCarrel gateway, String id) throws Exception {
        List<String> command = new ArrayList<>(
                List.of("env", "CARREL_URL=" + gateway.portal(), "CARREL_TOKEN=" + gateway.token("ada")));
        command.addAll(ProgramJar.command());
        return gateway.commandOf(command, "share", id).output();
    }

    private static void restartWithAdminsEntering(RunningCarrel node) throws Exception {
        node.kill9();
        Path settings = node.state().resolve("carrel.yaml");
        Files.writeString(settings, Files.readString(settings).replace("admins-enter: false", "admins-enter: true"));
        node.startAgain();
    }

    private static String sharingOf(String id) {
        return "/api/v1/sessions/" + id + "/sharing";
    }

    private static List<String> filesWithSecret(RunningCarrel node) throws Exception {
        return ChildProgram.of(List.of("grep", "-rlsF", MARK, node.state().toString()))
                .run(Duration.ofMinutes(1))
                .output()
                .lines()
                .map(path -> Path.of(path).getFileName().toString())
                .toList();
    }
}
