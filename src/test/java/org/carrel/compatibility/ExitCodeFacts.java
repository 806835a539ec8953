package org.carrel.compatibility;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/// Collects exit codes by running a command against a server that responds with each HTTP status.
final class ExitCodeFacts {
    private static final List<Integer> STATUSES =
            List.of(200, 301, 302, 303, 307, 308, 400, 401, 403, 404, 405, 409, 410, 413, 422, 429, 500, 502, 503, 504);

    private ExitCodeFacts() {}

    static InterfaceFacts collect(Path home) throws Exception {
        InterfaceFacts facts = new InterfaceFacts();
        AtomicInteger status = new AtomicInteger();
        ObjectNode body = JsonNodeFactory.instance.objectNode();
        body.putArray("items");
        try (StubServer server = new StubServer((_, _) -> new StubServer.Response(status.get(), body))) {
            for (int each : STATUSES) {
                status.set(each);
                add(facts, "HTTP status " + each, server.run(home, "apps"));
            }
            add(facts, "help", server.run(home, "apps", "--help"));
            add(facts, "unknown option", server.run(home, "apps", "--no-such-option"));
            add(facts, "missing parameter", server.run(home, "start"));
            add(facts, "invalid parameter", server.run(home, "apps", "Not An App"));
        }
        // A socket that is bound but does not listen refuses connections, and no other test can take its port.
        try (Socket refusing = new Socket()) {
            refusing.bind(new InetSocketAddress("127.0.0.1", 0));
            add(facts, "connection refused", StubServer.runAgainst(refusing.getLocalPort(), home, "apps"));
        }
        return facts;
    }

    private static void add(InterfaceFacts facts, String cause, StubServer.Result result) {
        facts.add(cause, "exit code " + result.exitCode());
    }
}
