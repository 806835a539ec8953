package org.carrel.e2e.faults;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.carrel.base.json.Json;
import org.carrel.e2e.RawHttp;
import org.carrel.e2e.SimpleHttp;
import org.carrel.e2e.faults.Gateway.Refused;

/// A user's session, usually of a small web server that stands for a terminal: it runs commands in the user's home.
/// Each file that the scenario writes contains its own name, so it is recognized wherever it is moved.
record AppSession(Gateway gateway, String token, String id, String node) {
    static final String FILE_PREFIX = "note-";

    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String SERVER = """
            $SIG{PIPE} = 'IGNORE';
            socket(S, AF_UNIX, SOCK_STREAM, 0); bind(S, sockaddr_un($ARGV[0])); listen(S, 64);
            while (accept(C, S)) {
              sysread(C, $request, 8192);
              ($body, $?) = ('', 0);
              $body = `exec 2>&1; cd && $1` if $request =~ m(^X-Command: ([^\\r]+))mi;
              syswrite(C, 'HTTP/1.1 ' . ($? ? 507 : 200) . " -\\r\\nConnection: close\\r\\nContent-Length: "
                . length($body) . "\\r\\n\\r\\n$body");
              close C;
            }
            """;

    static String appSettings(String more) {
        return "{kind: web, cpu: 0.01, memory: 64M, start-timeout: 3m, %s, command: %s}"
                .formatted(more, Json.text(List.of("perl", "-MSocket", "-e", SERVER, "{socket}")));
    }

    /// Starts the user's session of the app, or finds the running one.
    static AppSession open(Gateway gateway, String token, String app) throws Exception {
        return open(gateway, token, Map.of("app", app, "elsewhere", true));
    }

    static AppSession open(Gateway gateway, String token, Map<String, ?> request) throws Exception {
        JsonNode started = gateway.send(SimpleHttp.bearer(token), "POST", "sessions", request)
                .require()
                .json();
        AppSession session = new AppSession(
                gateway, token, started.get("id").asText(), started.path("node").asText());
        session.await("ready");
        return session;
    }

    AppSession through(Gateway other, String otherToken) {
        return new AppSession(other, otherToken, id, node);
    }

    /// Flushes the file, because Carrel cannot protect what an app has not written to the disk.
    void write(String directory, String file) throws Exception {
        run("cd %s && echo %2$s >%2$s && sync %2$s .".formatted(directory, file));
    }

    /// The intact files in the directory and in its folders, such as "from n1", each with its path.
    Map<String, String> files(String directory) throws Exception {
        return run("cd %s 2>&- && grep -rs --include='%s*' .; true".formatted(directory, FILE_PREFIX))
                .lines()
                .collect(Collectors.toMap(
                        line -> line.substring(line.lastIndexOf(':') + 1),
                        line -> line.substring(0, line.lastIndexOf(':')),
                        (first, _) -> first));
    }

    boolean canRun(String command) throws Exception {
        try {
            run(command);
            return true;
        } catch (Refused | IOException _) {
            return false;
        }
    }

    void stop() throws Exception {
        gateway.send(SimpleHttp.bearer(token), "DELETE", "sessions/" + id, Map.of())
                .require();
        await("ended");
    }

    String startPage() throws Exception {
        return run("true");
    }

    JsonNode show() throws Exception {
        return gateway.get(token, "sessions/" + id).require().json();
    }

    /// Only a request body counts as input. The app does not read the body, so its response is ignored.
    void sendInput() throws IOException {
        send("POST", "input", "true");
    }

    String run(String command) throws Exception {
        RawHttp response = send("GET", "", command);
        if (!response.statusLine().contains(" 200 "))
            throw new Refused("the app responded " + response.statusLine() + " " + response.body());
        return response.body();
    }

    private RawHttp send(String method, String body, String command) throws IOException {
        int port = gateway.node().port;
        String host = id + ".localhost:" + port;
        return RawHttp.send(
                port,
                host,
                method,
                "/",
                body,
                "X-Command: " + command,
                "Authorization: Bearer " + token,
                "Origin: http://" + host);
    }

    private void await(String wanted) throws Exception {
        long start = System.nanoTime();
        while (true) {
            JsonNode session = show();
            String state = session.get("state").asText();
            if (state.equals(wanted)) return;
            if (state.equals("ended") || System.nanoTime() - start > TIMEOUT.toNanos())
                throw new Refused("the session is not " + wanted + ": " + session);
            Thread.sleep(200);
        }
    }
}
