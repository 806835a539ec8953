package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.carrel.api.ApiProtocol;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.carrel.support.tier.FillsMachine;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests that a user who is in no users file is replicated to three nodes automatically.
@Tag("slow")
@Needs(Thing.ROOT)
@FillsMachine
class ClusterWideUserTest {
    private static final String NETWORK = "127.0.26.";
    private static final int POLICY_VIOLATION = 1008;

    @Test
    void adding_or_disabling_a_user_on_one_node_applies_to_all_nodes() throws Exception {
        try (LocalCluster cluster = new LocalCluster(NETWORK, 3)) {
            RunningCarrel first = cluster.nodes().getFirst();
            RunningCarrel second = cluster.nodes().get(1);
            RunningCarrel third = cluster.nodes().getLast();
            post(first, "", "{\"user\":\"zoe\",\"password\":\"" + RunningCarrel.PASSWORD + "\"}");
            RunningCarrel.await("the second machine knows her", () -> acceptsSignIn(second, "zoe"));
            String session =
                    second.startAt("n2", "zoe", "hello", "default").get("id").asText();
            RunningCarrel.await("the third machine knows her", () -> acceptsSignIn(third, "zoe"));
            assertThat(first.command("check", "--user", "zoe").output())
                    .contains(
                            "account on n2: none (sessions run with a uid",
                            "account on n3: none (sessions run with a uid")
                    .doesNotContain("account on n1");
            third.kill9();
            post(first, "", "{\"user\":\"yan\",\"password\":\"" + RunningCarrel.PASSWORD + "\"}");
            try (RawWebSocket open = second.webSocket("zoe", session, "/echo")) {
                assertThat(open.isOpen()).as(open.statusLine).isTrue();
                long startNanos = System.nanoTime();
                post(first, "/zoe/disable", "");
                assertThat(open.awaitClose()).isEqualTo(POLICY_VIOLATION);
                System.out.println("closed after " + (System.nanoTime() - startNanos) / 1_000_000 + " ms");
            }
            third.startAgain();
            RunningCarrel.await("the machine that was off hears that she is out", () -> !acceptsSignIn(third, "zoe"));
            RunningCarrel.await("and who came meanwhile", () -> acceptsSignIn(third, "yan"));
            assertThat(third.send("yan", "GET", ApiProtocol.USERS + "/zoe/accounts", "")
                            .statusCode())
                    .isEqualTo(403);
        }
    }

    private static boolean acceptsSignIn(RunningCarrel node, String user) {
        try {
            return !node.tokenAt(node.port, user).isEmpty();
        } catch (Exception broken) {
            throw new IllegalStateException(broken);
        } catch (AssertionError refused) {
            return false;
        }
    }

    private static void post(RunningCarrel at, String path, String body) throws Exception {
        RawHttp answer = asAdministrator(at, path, body);
        assertThat(answer.statusLine()).as(answer.body()).contains(" 20");
    }

    /// Sends a request with the administrator's password, which every change to a user requires.
    private static RawHttp asAdministrator(RunningCarrel at, String path, String body) throws Exception {
        String admin = "admin:" + RunningCarrel.PASSWORD;
        return RawHttp.send(
                at.port,
                "localhost:" + at.port,
                "POST",
                ApiProtocol.USERS + path,
                body,
                "Authorization: Basic " + Base64.getEncoder().encodeToString(admin.getBytes(StandardCharsets.UTF_8)),
                "Content-Type: application/json");
    }
}
