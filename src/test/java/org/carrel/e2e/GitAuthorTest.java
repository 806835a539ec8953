package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.carrel.support.Await;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.junit.jupiter.api.Test;

@Needs({Thing.ROOT, Thing.GIT})
class GitAuthorTest {
    /// An editor that prints its Git author and fails, so that the output appears in the session's log.
    private static final String EDITOR =
            "  editor: {kind: vscode, command: [/bin/sh, -c, 'git var GIT_AUTHOR_IDENT; exit 1']}\n";

    @Test
    void a_node_that_is_only_an_agent_gets_the_author_from_a_gateway() throws Exception {
        try (LocalCluster cluster = new LocalCluster("127.0.149.", 2, _ -> "", EDITOR)) {
            RunningCarrel gateway = cluster.nodes().getFirst();
            RunningCarrel agent = cluster.nodes().getLast();
            agent.kill9();
            Path settings = agent.state().resolve("carrel.yaml");
            Files.writeString(settings, Files.readString(settings).replace("{name: n2}", "{name: n2, roles: [agent]}"));
            agent.startAgain();
            String zoe = RunningCarrel.USERS.lines().findFirst().orElseThrow().replaceFirst("ada", "zoe");
            importUsers(gateway, zoe + "\n");
            importUsers(gateway, "user,name,e-mail\nzoe,Zoë Müller,zoe@uni.example\n");

            String request = "{\"app\":\"editor\",\"node\":\"n2\"}";
            String response = gateway.requestSession("zoe", request).body();
            String id = gateway.json(response).path("id").asText();
            assertThat(id).as(response).isNotEmpty();
            gateway.awaitState("zoe", id, "ended");
            assertThat(gateway.send("zoe", "GET", "/api/v1/sessions/" + id + "/logs", "")
                            .body())
                    .contains("Zoë Müller <zoe@uni.example>");
        }
    }

    private static void importUsers(RunningCarrel gateway, String list) throws Exception {
        Path file = Files.writeString(gateway.state().resolve("list"), list);
        Await.until(
                "the import succeeds",
                () -> gateway.command("user", "import", file.toString(), "--yes")
                                .status()
                        == 0);
    }
}
