package org.carrel.support;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.carrel.support.RStudioServerDouble.Reply;

/// Makes the calls that the RStudio IDE page makes to its R session, over any transport. This class works with a real
/// server and with the test double, which understands only a few R statements. It is not thread-safe.
public final class RStudioPage {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Pattern PRINTED_VALUE = Pattern.compile("<<(.*?)>>", Pattern.DOTALL);
    private static final int MAX_POLLS = 20;

    /// Sends a request with the user's credentials.
    public interface Transport {
        Reply send(String method, String path, String body, String... headers) throws Exception;
    }

    private final Transport transport;
    private final String url;
    private String client = "";
    private String portToken = "";
    private int lastEventId = -1;

    /// @param url the URL of the page as shown in the browser
    public RStudioPage(Transport transport, String url) {
        this.transport = transport;
        this.url = url;
    }

    /// Takes over the session from all other pages, and returns the session information.
    public JsonNode initialize() throws Exception {
        Reply reply = transport.send("POST", "/rpc/client_init", body("client_init", url));
        JsonNode result = JSON.readTree(reply.body()).path("result");
        assertThat(result.path("clientId").asText()).as(reply.toString()).isNotEmpty();
        client = result.path("clientId").asText();
        lastEventId = -1;
        portToken = reply.head()
                .lines()
                .filter(line -> line.startsWith("Set-Cookie: port-token="))
                .map(line -> line.replaceAll("^Set-Cookie: ([^;]*).*", "$1"))
                .findFirst()
                .orElseThrow(() -> new AssertionError(reply.head()));
        return result;
    }

    public String client() {
        return client;
    }

    /// Returns the browser cookie with which port numbers are obfuscated.
    public String portToken() {
        return portToken;
    }

    /// Returns the path under which a local port is proxied, using the algorithm in `UrlPorts.cpp`.
    public String pathOf(int port) {
        String token = portToken.substring("port-token=".length());
        long factor = Long.parseLong(token.substring(0, 4), 16);
        long mask = Long.parseLong(token.substring(4), 16);
        return String.format("/p/%08x", (port * 8854L) % 65535 * factor ^ mask);
    }

    public String body(String method, Object... params) {
        ObjectNode body = JSON.createObjectNode().put("method", method).put("clientId", client);
        body.set("params", JSON.valueToTree(params));
        return body.toString();
    }

    /// Makes an RPC call and returns its result, waiting for an asynchronous result if necessary.
    public JsonNode call(String method, Object... params) throws Exception {
        Reply reply = transport.send("POST", "/rpc/" + method, body(method, params));
        JsonNode answer = JSON.readTree(reply.body());
        assertThat(answer.has("error")).as(method + ": " + reply).isFalse();
        if (!answer.has("asyncHandle")) return answer.path("result");
        for (int polls = 0; polls < MAX_POLLS; polls++)
            for (JsonNode event : events())
                if (event.path("type").asText().equals("async_completion")
                        && event.path("data").path("handle").equals(answer.get("asyncHandle")))
                    return event.path("data").path("response").path("result");
        throw new AssertionError("never completed: " + method);
    }

    /// Long-polls for the next events, as the page's timer does.
    public JsonNode events() throws Exception {
        Reply reply = transport.send(
                "POST", "/events/get_events", body("get_events", lastEventId), "X-RStudio-Refresh-Auth-Creds: 0");
        JsonNode events = JSON.readTree(reply.body()).path("result");
        assertThat(events.isArray()).as(reply.toString()).isTrue();
        for (JsonNode event : events) lastEventId = event.path("id").asInt();
        return events;
    }

    /// Enters the text at the R console.
    public void type(String text) throws Exception {
        call("console_input", text, "", 0);
    }

    /// Keeps R busy on the CPU for the given number of seconds.
    public void compute(int seconds) throws Exception {
        type("t <- Sys.time() + " + seconds + "; while (Sys.time() < t) {}");
    }

    /// Evaluates an R expression that yields a string, and returns that string.
    public String value(String expression) throws Exception {
        type("cat(\"<<\", " + expression + ", \">>\", sep = \"\")");
        StringBuilder output = new StringBuilder();
        for (int polls = 0; polls < MAX_POLLS; polls++) {
            for (JsonNode event : events())
                if (event.path("type").asText().matches("console_(output|error)"))
                    output.append(event.path("data").path("text").asText());
            Matcher matcher = PRINTED_VALUE.matcher(output);
            if (matcher.find()) return matcher.group(1);
        }
        throw new AssertionError("R didn't print " + expression + ": " + output);
    }

    /// Uploads a file to the home directory.
    public void upload(String name, String content) throws Exception {
        // The server accepts the form fields only in this order.
        String form = "--cut\r\nContent-Disposition: form-data; name=\"file\"; filename=\"" + name
                + "\"\r\nContent-Type: text/plain\r\n\r\n" + content
                + "\r\n--cut\r\nContent-Disposition: form-data; name=\"targetDirectory\"\r\n\r\n~\r\n--cut--\r\n";
        Reply reply = transport.send("POST", "/upload", form, "Content-Type: multipart/form-data; boundary=cut");
        JsonNode token = JSON.readTree(reply.body()).path("result").path("token");
        assertThat(token.isObject()).as(reply.toString()).isTrue();
        call("complete_upload", token, true);
    }

    /// Quits the R session. The next page gets a session that has opened the project.
    public void open(String project) throws Exception {
        call("quit_session", true, project, null, url);
    }

    /// Starts a terminal and returns the path of its WebSocket.
    public String terminal() throws Exception {
        JsonNode terminal = call(
                "start_terminal",
                Map.of(
                        "terminal_sequence",
                        1,
                        "caption",
                        "Terminal 1",
                        "channel_mode",
                        1,
                        "interaction_mode",
                        2,
                        "cols",
                        80,
                        "rows",
                        25));
        String handle = terminal.path("handle").asText();
        call("process_start", handle);
        return "/p/" + terminal.path("channel_id").asText() + "/terminal/" + handle + "/";
    }
}
