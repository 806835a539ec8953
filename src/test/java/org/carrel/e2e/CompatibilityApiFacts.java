package org.carrel.e2e;

import java.util.List;
import java.util.Map;
import org.carrel.compatibility.InterfaceFacts;

/// Collects the HTTP status of each path of the compatibility APIs. These APIs have no machine-readable description, so
/// add new paths to the lists in this class. The requests are chosen so that removing a path changes its status.
final class CompatibilityApiFacts {
    /// The Posit Connect requests. They are sent without credentials, so a known path returns 401 and an unknown
    /// path returns 404.
    private static final String CONNECT = """
            GET /server_settings
            GET /server_settings/applications
            GET /server_settings/scheduler
            GET /server_settings/scheduler/x
            POST /tokens
            GET /me
            GET /users/current
            GET /applications
            POST /applications
            GET /applications/1
            GET /applications/1/config
            POST /applications/1/upload
            POST /applications/1/deploy
            GET /tasks/1
            GET /v1/user
            GET /v1/users
            GET /v1/users/x
            GET /v1/server_settings/r
            GET /v1/server_settings/python
            GET /v1/server_settings/quarto
            GET /v1/content
            POST /v1/content
            GET /v1/content/x
            PATCH /v1/content/x
            DELETE /v1/content/x
            GET /v1/content/x/environment
            PATCH /v1/content/x/environment
            GET /v1/content/x/permissions
            POST /v1/content/x/permissions
            DELETE /v1/content/x/permissions/1
            GET /v1/content/x/bundles
            POST /v1/content/x/bundles
            GET /v1/content/x/bundles/1
            DELETE /v1/content/x/bundles/1
            POST /v1/content/x/deploy
            GET /v1/tasks/1
            """;

    private static final String SHINYPROXY = """
            GET /login
            GET /logout
            GET /api/proxyspec
            GET /api/proxyspec/stub
            GET /api/proxy
            GET /api/proxy/SESSION
            GET /api/proxy/SESSION/status
            PUT /api/proxy/SESSION/status
            GET /api/route/SESSION/
            GET /app_proxy/SESSION/
            GET /app_direct/stub/
            GET /app_direct_i/stub/_/
            GET /app_i/stub/_
            POST /heartbeat/SESSION
            POST /api/proxy/stub
            DELETE /api/proxy/SESSION
            """;

    private static final String PICLUSTER = """
            GET /nodes/alive
            GET /nodes/monitoring
            GET /nodes/workingService/x
            PUT /meta-data/add-service/x
            PUT /meta-data/remove-service/x
            """;

    private static final String MAAT = """
            GET /ping
            GET /info
            GET /v1/ping
            GET /v1/data
            GET /v1/new_requests/ada/0
            GET /v1/new_requests/ada/0/1
            """;

    private CompatibilityApiFacts() {}

    private record Api(String name, SimpleHttp http, Map<String, String> headers, String requests) {}

    static InterfaceFacts collect(ServerWithEveryFeature server) throws Exception {
        Map<String, String> ada = server.token("ada", "use");
        String session = server.startSession(ada, "stub", "ready");
        InterfaceFacts facts = new InterfaceFacts();
        for (Api api : List.of(
                new Api("Posit Connect", server.portal(), Map.of(), CONNECT.replace(" /", " /__api__/")),
                new Api("ShinyProxy", server.portal(), ada, SHINYPROXY),
                new Api("PiCluster", server.portal(), server.token("admin", "nodes"), PICLUSTER),
                new Api("Pool service", server.portal(), server.token("admin", "pool"), "POST /pool"),
                new Api("Maat", server.maat(), Map.of(), MAAT)))
            for (String request : api.requests().lines().toList()) {
                String[] parts = request.replace("SESSION", session).split(" ", 2);
                int status =
                        api.http().send(parts[0], parts[1], api.headers(), "").statusCode();
                facts.add(api.name() + " " + request, "status " + status);
            }
        return facts;
    }
}
