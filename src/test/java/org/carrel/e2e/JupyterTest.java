package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.carrel.support.Await;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests a real notebook server with the R kernel. Like the notebook page, the test uses the REST API and then the
/// kernel's WebSocket.
@Tag("real")
@Needs(Thing.JUPYTER)
class JupyterTest {
    private static final ObjectMapper JSON = new ObjectMapper();

    @Test
    void the_r_kernel_evaluates_an_expression_through_the_gateway() throws Exception {
        try (RunningCarrel carrel = RunningCarrel.demo()) {
            JsonNode session = carrel.start("ada", "notebook", "default");
            String id = session.get("id").asText();
            String prefix = "/s/" + id;
            String made = carrel.raw("ada", id, "POST", prefix + "/api/kernels", "{\"name\":\"ir\"}");
            assertThat(made).contains("\"id\"");
            String kernel = JSON.readTree(made).path("id").asText();
            try (RawWebSocket channels =
                    carrel.webSocket("ada", id, prefix + "/api/kernels/" + kernel + "/channels?session_id=test")) {
                assertThat(channels.isOpen()).as(channels.statusLine).isTrue();
                channels.sendText(executeRequest("1+1"));
                // The R kernel sends its results as display data.
                String result = channels.await(text -> text.contains("\"display_data\""))
                        .orElseThrow();
                JsonNode data = JSON.readTree(result).path("content").path("data");
                assertThat(data.path("text/plain").asText()).isEqualTo("[1] 2");
                channels.sendText(
                        executeRequest("while (!file.exists('die')) Sys.sleep(0.1); tools::pskill(Sys.getpid(), 9)"));
                Await.until("the kernel is busy", () -> isBusy(carrel, id));
            }
            // A kernel that dies while no page is open must not keep its session forever.
            carrel.raw("ada", id, "PUT", prefix + "/api/contents/die", "{\"type\":\"directory\"}");
            Await.until("the dead kernel is no longer busy", () -> !isBusy(carrel, id));
            // Deleting a file must free its space.
            String file = prefix + "/api/contents/big.txt";
            Path home = carrel.state().resolve("demo/n1/homes/ada");
            carrel.raw("ada", id, "PUT", file, "{\"type\":\"file\",\"format\":\"text\",\"content\":\"x\"}");
            assertThat(home.resolve("big.txt")).exists();
            carrel.raw("ada", id, "DELETE", file, "");
            try (Stream<Path> files = Files.walk(home)) {
                assertThat(files).noneMatch(it -> it.endsWith("big.txt"));
            }
            // User input counts as activity, which appears in the next sample.
            RunningCarrel.await("a sample that saw the input", () -> {
                try {
                    return carrel.get("ada", "/api/v1/sessions/" + id).hasNonNull("lastInput");
                } catch (Exception e) {
                    throw new IllegalStateException(e);
                }
            });
        }
    }

    private static boolean isBusy(RunningCarrel carrel, String id) throws Exception {
        return carrel.raw("ada", id, "GET", "/s/" + id + "/api/kernels", "").contains("\"busy\"");
    }

    /// Source: Jupyter messaging protocol 5.3, "execute_request".
    static String executeRequest(String code) {
        return "{\"header\":{\"msg_id\":\"m1\",\"username\":\"ada\",\"session\":\"test\",\"msg_type\":\"execute_request\","
                + "\"version\":\"5.3\",\"date\":\"2026-01-01T00:00:00Z\"},\"parent_header\":{},\"metadata\":{},\"channel\":\"shell\","
                + "\"buffers\":[],\"content\":{\"code\":\"" + code + "\",\"silent\":false,\"store_history\":true,"
                + "\"user_expressions\":{},\"allow_stdin\":false,\"stop_on_error\":true}}";
    }
}
