package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import org.carrel.support.Await;
import org.carrel.support.ec2.FakeEc2;
import org.carrel.support.ec2.FakeInstance;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests the legacy pool service's protocol end to end against `FakeEc2`. Carrel is killed during every step.
@Tag("slow")
class LegacyPoolCrashTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private FakeEc2 ec2;
    private RunningCarrel carrel;
    private String key;

    @BeforeEach
    void open() throws Exception {
        ec2 = new FakeEc2(InstantSource.system());
        carrel = RunningCarrel.prepared(
                "pools: {rstudio: {purpose: RStudio, image: ami-1, type: t3.large, region: eu-west-1, endpoint: \"%s\", web: %d, agent: %d, min-free: 1, max: 2, lag: 10s}}\n"
                        .formatted(ec2.endpoint(), ec2.webPort(), ec2.agentPort()));
        carrel.environment.put("AWS_ACCESS_KEY_ID", "AKIATEST");
        carrel.environment.put("AWS_SECRET_ACCESS_KEY", "secret");
        carrel.startAgain();
    }

    @AfterEach
    void close() throws Exception {
        carrel.close();
        ec2.close();
    }

    private JsonNode sendCommand(String command, String payload) throws Exception {
        RawHttp answer = RawHttp.send(
                carrel.port,
                "localhost:" + carrel.port,
                "POST",
                "/pool",
                "{\"command\":\"" + command + "\",\"payload\":" + payload + "}",
                "Content-Type: application/json",
                "Authorization: " + key);
        assertThat(answer.statusLine()).as(answer.body()).contains(" 200 ");
        return carrel.json(answer.body());
    }

    private String machineOf(String user) throws Exception {
        String[] id = new String[1];
        Await.until(user + " has a machine", TIMEOUT, () -> {
            id[0] = sendCommand("REQUEST_RSTUDIO", "{\"userId\":\"" + user + "\"}")
                    .path("instanceId")
                    .asText("");
            return !id[0].isEmpty();
        });
        return id[0];
    }

    private void killAndStart() throws Exception {
        carrel.kill9();
        carrel.startAgain();
    }

    private List<String> running() {
        return ec2.running().stream().map(FakeInstance::id).sorted().toList();
    }

    @Test
    void no_instance_is_lost_or_leaked_when_carrel_is_killed_during_every_step() throws Exception {
        try {
            flow();
        } catch (AssertionError failure) {
            throw carrel.withLogs(failure);
        }
    }

    private void flow() throws Exception {
        Await.until("a machine was asked for", TIMEOUT, () -> ec2.calls().contains("RunInstances"));
        killAndStart();
        key = carrel.tokenOf("admin", "pool");
        String adas = machineOf("ada");
        killAndStart();
        assertThat(machineOf("ada")).isEqualTo(adas);
        String bens = machineOf("ben");
        assertThat(bens).isNotEqualTo(adas);
        assertThat(sendCommand("REQUEST_RSTUDIO", "{\"userId\":\"cyd\"}")
                        .path("error")
                        .asText())
                .isEqualTo("There are not free RStudio servers, try later.");
        assertThat(running()).containsExactlyInAnyOrder(adas, bens);
        assertThat(page("/" + adas + "_ada/files", "ada")).contains(adas + " serves GET /files");
        assertThat(page("/" + adas + "_ada/files", "ben")).doesNotContain("serves");

        assertThat(sendCommand("DELETE", "{\"instanceId\":\"" + adas + "\"}")
                        .path("status")
                        .asText())
                .isEqualTo("OK");
        killAndStart();
        Await.until(
                "it has ended and another waits",
                TIMEOUT,
                () -> !running().contains(adas) && running().size() == 2);
        Await.until(
                "ben's is known to be his",
                TIMEOUT,
                () -> sendCommand("GET_STATUS", "{}")
                        .path("instances")
                        .toString()
                        .equals("[\"" + bens + "\"]"));
        assertThat(ec2.instances()).hasSize(3);
    }

    /// Fetches a page by IP address, so that Carrel uses path mode.
    private String page(String path, String user) throws Exception {
        return RawHttp.send(
                        carrel.port,
                        "127.0.0.1:" + carrel.port,
                        "GET",
                        path,
                        "",
                        "Authorization: Bearer " + carrel.token(user))
                .body();
    }
}
