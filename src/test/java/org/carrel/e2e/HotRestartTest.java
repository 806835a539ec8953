package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests `carrel upgrade` under load. No connection may be refused, reset or closed, no request may be lost or
/// duplicated, and no session may end.
///
/// Use `-Dcarrel.rounds=20` for the long run. CI uses a short run.
@Tag("slow")
class HotRestartTest {
    private static final int ROUNDS = Integer.getInteger("carrel.rounds", 2);
    private static final int CLIENTS = 6;
    private static final int SOCKETS = 4;

    @Test
    void nobody_notices_an_upgrade() throws Exception {
        try (RunningCarrel carrel = RunningCarrel.demo()) {
            upgradeUnderLoad(carrel);
        }
    }

    static void upgradeUnderLoad(RunningCarrel carrel) throws Exception {
        try {
            JsonNode session = carrel.start("ada", "hello", "default");
            String id = session.get("id").asText();
            String host = id + ".localhost:" + carrel.port;
            String token = "Authorization: Bearer " + carrel.token("ada");
            String who = carrel.raw("ada", id, "GET", "/who", "");
            AtomicBoolean over = new AtomicBoolean();
            List<ContinuousClient> uses = new ArrayList<>();
            for (int i = 0; i < CLIENTS; i++)
                uses.add(ContinuousClient.requests(carrel.port, host, "/count", over, token, "Origin: http://" + host));
            uses.add(ContinuousClient.newConnections(carrel.port, over));
            for (int i = 0; i < SOCKETS; i++)
                uses.add(ContinuousClient.echo(carrel.webSocket("ada", id, "/echo"), over));
            uses.add(ContinuousClient.stream(carrel.port, host, "/ticks", over, token));
            uses.forEach(ContinuousClient::start);
            for (int round = 1; round <= ROUNDS; round++) {
                for (ContinuousClient use : uses) use.awaitProgress();
                long before = carrel.pid();
                String output = carrel.upgrade();
                assertThat(carrel.pid()).as(output).isNotEqualTo(before);
                for (ContinuousClient use : uses) use.awaitProgress();
            }
            over.set(true);
            long counted = 0;
            long longest = 0;
            for (ContinuousClient use : uses) {
                use.join();
                use.disconnect();
                if (use.name().startsWith("requests")) counted += use.done();
                longest = Math.max(longest, use.longestMillis());
            }
            System.out.println("hot restart rounds=" + ROUNDS + " requests=" + counted + " longest_wait_ms=" + longest);
            assertThat(uses).allSatisfy(use -> assertThat(use.failures()).isEmpty());
            assertThat(carrel.raw("ada", id, "GET", "/count", "")).contains("\"count\":" + counted);
            assertThat(pid(carrel.raw("ada", id, "GET", "/who", ""))).isEqualTo(pid(who));
        } catch (AssertionError failure) {
            throw carrel.withLogs(failure);
        }
    }

    private static String pid(String who) {
        int at = who.indexOf("\"pid\":");
        assertThat(at).as(who).isNotNegative();
        return who.substring(at, who.indexOf(',', at));
    }
}
