package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import org.carrel.web.api.ApiWords;
import org.carrel.support.Await;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A user whom no file names, on three machines between which nobody copies anything.
@Tag("slow")
@Needs(Thing.ROOT)
class UserOfAllNodesTest {
    private static final String NETWORK = "127.0.26.";
    private static final int POLICY = 1008;

    @Test
    void who_is_added_at_one_machine_is_let_in_at_all_and_shut_out_at_all() throws Exception {
        try (LocalCluster cluster = new LocalCluster(NETWORK, 3)) {
            RunningCarrel first = cluster.nodes().getFirst();
            RunningCarrel second = cluster.nodes().get(1);
            RunningCarrel third = cluster.nodes().getLast();
            post(first, "", "{\"user\":\"zoe\",\"password\":\"" + RunningCarrel.PASSWORD + "\"}");
            RunningCarrel.await("the second machine knows her", () -> letsIn(second, "zoe"));
            String session =
                    second.startAt("n2", "zoe", "hello", "default").get("id").asText();
            RunningCarrel.await("the third machine knows her", () -> letsIn(third, "zoe"));
            // a machine is up before it has told of itself
            Await.until("both are asked", Duration.ofMinutes(1), () -> {
                String said = first.command("check", "--user", "zoe").said();
                return said.contains("account on n2") && said.contains("account on n3");
            });
            assertThat(first.command("check", "--user", "zoe").said())
                    .contains(
                            "account on n2: none (sessions run with a uid",
                            "account on n3: none (sessions run with a uid")
                    .doesNotContain("account on n1");
            third.kill9();
            post(first, "", "{\"user\":\"yan\",\"password\":\"" + RunningCarrel.PASSWORD + "\"}");
            try (RawWebSocket open = second.webSocket("zoe", session, "/echo")) {
                assertThat(open.isOpen()).as(open.statusLine).isTrue();
                long began = System.nanoTime();
                post(first, "/zoe/disable", "");
                assertThat(open.awaitClose()).isEqualTo(POLICY);
                System.out.println("closed after " + (System.nanoTime() - began) / 1_000_000 + " ms");
            }
            third.startAgain();
            RunningCarrel.await("the machine that was off hears that she is out", () -> !letsIn(third, "zoe"));
            RunningCarrel.await("and who came meanwhile", () -> letsIn(third, "yan"));
            assertThat(third.send("yan", "GET", ApiWords.USERS + "/zoe/accounts", "")
                            .statusCode())
                    .isEqualTo(403);
        }
    }

    private static boolean letsIn(RunningCarrel node, String user) {
        try {
            return !node.tokenAt(node.port, user).isEmpty();
        } catch (Exception broken) {
            throw new IllegalStateException(broken);
        } catch (AssertionError refused) {
            return false;
        }
    }

    /// Who is added first waits until each machine has told its users file; one that has just begun may be slow to.
    private static void post(RunningCarrel at, String path, String body) throws Exception {
        Await.until("all machines have told whom they know", Duration.ofMinutes(1), () -> {
            RawHttp answer = asAdministrator(at, path, body);
            if (answer.body().contains("try again in a moment")) return false;
            assertThat(answer.statusLine()).as(answer.body()).contains(" 20");
            return true;
        });
    }

    /// They say with each change who they are.
    private static RawHttp asAdministrator(RunningCarrel at, String path, String body) throws Exception {
        String admin = "admin:" + RunningCarrel.PASSWORD;
        return RawHttp.send(
                at.port,
                "localhost:" + at.port,
                "POST",
                ApiWords.USERS + path,
                body,
                "Authorization: Basic " + Base64.getEncoder().encodeToString(admin.getBytes(StandardCharsets.UTF_8)),
                "Content-Type: application/json");
    }
}
