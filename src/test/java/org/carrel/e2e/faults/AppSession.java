package org.carrel.e2e.faults;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.carrel.base.json.Json;
import org.carrel.e2e.RawHttp;
import org.carrel.e2e.SimpleHttp;
import org.carrel.e2e.faults.Gateway.Refused;

/// A user's session, usually of the app `notes`. That app is a small web server that writes and lists files in its
/// user's home. Each file contains its own name.
record AppSession(Gateway gateway, String token, String id, String node) {
    static final String FILE_PREFIX = "note-";

    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final String SERVER = """
            $SIG{PIPE} = 'IGNORE'; chdir $ENV{HOME} or die;
            socket(S, AF_UNIX, SOCK_STREAM, 0); bind(S, sockaddr_un($ARGV[0])); listen(S, 64);
            while (accept(C, S)) {
              sysread(C, $request, 8192); $ok = 1;
              $ok = open(F, '>', $1) && print(F "$1\\n") && close(F) if $request =~ m(^PUT /(\\S+));
              $body = `grep -rhs --include='note-*' . .`;
              syswrite(C, 'HTTP/1.1 ' . ($ok ? 200 : 507) . " -\\r\\nConnection: close\\r\\nContent-Length: "
                . length($body) . "\\r\\n\\r\\n$body");
              close C;
            }
            """;

    static String appSettings() {
        return "{kind: web, cpu: 0.01, memory: 32M, files: true, command: %s}"
                .formatted(Json.text(List.of("perl", "-MSocket", "-e", SERVER, "{socket}")));
    }

    /// Starts the user's session of `notes`, or finds the running one.
    static AppSession open(Gateway gateway, String token) throws Exception {
        return open(gateway, token, Map.of("app", "notes", "elsewhere", true));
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

    void write(String file) throws Exception {
        request("PUT", "/" + file);
    }

    /// The files in the home and in its folders, such as "from n1".
    Set<String> files() throws Exception {
        return request("GET", "/").lines().collect(Collectors.toSet());
    }

    void stop() throws Exception {
        gateway.send(SimpleHttp.bearer(token), "DELETE", "sessions/" + id, Map.of())
                .require();
        await("ended");
    }

    String request(String method, String path) throws Exception {
        int port = gateway.node().port;
        String host = id + ".localhost:" + port;
        RawHttp response =
                RawHttp.send(port, host, method, path, "", "Authorization: Bearer " + token, "Origin: http://" + host);
        if (!response.statusLine().contains(" 200 ")) throw new Refused("the app responded " + response.statusLine());
        return response.body();
    }

    private void await(String wanted) throws Exception {
        long start = System.nanoTime();
        while (true) {
            JsonNode session = gateway.get(token, "sessions/" + id).require().json();
            String state = session.get("state").asText();
            if (state.equals(wanted)) return;
            if (state.equals("ended") || System.nanoTime() - start > TIMEOUT.toNanos())
                throw new Refused("the session is not " + wanted + ": " + session);
            Thread.sleep(50);
        }
    }
}
