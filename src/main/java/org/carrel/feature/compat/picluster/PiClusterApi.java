package org.carrel.feature.compat.picluster;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.carrel.base.audit.Audit;
import org.carrel.base.audit.Audit.Entry;
import org.carrel.base.audit.Audit.EventType;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Request;
import org.carrel.base.http.Request.AuthMethod;
import org.carrel.base.http.RoutedHandler;
import org.carrel.base.http.Routes;
import org.carrel.base.http.Routes.Row;
import org.carrel.base.json.Json;
import org.carrel.cluster.MetadataStore;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.access.Denial;
import org.carrel.domain.machine.AddressRange;
import org.carrel.domain.node.Metadata;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Serves the HTTP API of the older Raspberry Pi cluster system. See the package documentation for details.
public final class PiClusterApi implements RoutedHandler {
    private static final Logger log = LoggerFactory.getLogger(PiClusterApi.class);
    private static final String NODES = "/nodes/";
    private static final String META_DATA = "/meta-data/";
    private static final String WORKING = NODES + "workingService/";
    private static final String ADD = META_DATA + "add-service/";
    private static final String REMOVE = META_DATA + "remove-service/";
    /// Matches service names, which include all valid app names. A service name becomes part of a metadata key, and
    /// the length limit keeps that key within 64 characters.
    private static final Pattern SERVICE = Pattern.compile("[a-z0-9][a-z0-9._-]{0,39}");

    private final PiClusterNodes nodes;
    private final MetadataStore metadata;
    private final Audit audit;
    private final PiClusterResponseFormat format;
    private final Supplier<List<AddressRange>> networks;

    /// @param metadata this node's metadata store
    /// @param networks the networks whose clients need no token
    public PiClusterApi(
            PiClusterNodes nodes,
            MetadataStore metadata,
            Audit audit,
            PiClusterResponseFormat format,
            Supplier<List<AddressRange>> networks) {
        this.format = format;
        this.nodes = nodes;
        this.metadata = metadata;
        this.audit = audit;
        this.networks = networks;
    }

    private List<Row> rows() {
        List<Row> rows = new ArrayList<>();
        for (String path : List.of(NODES + "alive", NODES + "monitoring", WORKING + "*", ADD + "*", REMOVE + "*"))
            rows.add(new Row(Routes.ANY_METHOD, path, AccessRule.NODES_OR_LISTED_NETWORK, this::serve));
        for (String prefix : List.of(NODES, META_DATA))
            rows.add(new Row(Routes.ANY_METHOD, prefix + "*", AccessRule.NODES, this::serve));
        return rows;
    }

    /// Returns whether the path belongs to this API.
    public static boolean handles(String path) {
        return path.startsWith(NODES) || path.startsWith(META_DATA);
    }

    @Override
    public Routes routes() {
        return new Routes(rows(), (_, denial) -> refuse(denial), networks.get());
    }

    @Override
    public Answer unrouted(Request request) {
        return error(404, "resource not found");
    }

    private static Answer refuse(Denial denial) {
        if (denial instanceof Denial.MissingScope)
            return error(403, "permission denied: the token does not have the scope \"nodes\"");
        return error(
                        401,
                        "authentication required; send a token with the scope"
                                + " \"nodes\" in the header `Authorization: Bearer …`")
                .with("WWW-Authenticate", "Bearer realm=\"carrel\"");
    }

    private Answer serve(Request request) throws IOException {
        String path = request.head().path();
        return switch (request.head().method()) {
            case "GET", "HEAD" -> handleGet(path);
            case "PUT" -> handlePut(request, path);
            default -> error(405, "method not allowed; use GET or PUT").with("Allow", "GET, HEAD, PUT");
        };
    }

    private Answer handleGet(String path) {
        if (path.equals(NODES + "alive")) return json(format.alive(nodes.describe()));
        if (path.equals(NODES + "monitoring")) return json(format.monitoring(nodes.describe()));
        Optional<String> service = service(path, WORKING);
        if (service.isEmpty()) return error(404, "resource not found");
        return json(format.runningService(nodes.describe().stream()
                .filter(node -> node.services().contains(service.get()))
                .toList()));
    }

    private Answer handlePut(Request request, String path) throws IOException {
        Optional<String> added = service(path, ADD);
        Optional<String> service = added.or(() -> service(path, REMOVE));
        if (service.isEmpty()) return error(404, "resource not found");
        // Rejecting cookies prevents cross-site request forgery, because another site cannot make a browser send a
        // token.
        if (request.authMethod() == AuthMethod.COOKIE)
            return error(403, "this request requires a token; a browser cookie is not accepted");
        // Scripts on a trusted network send no Origin header. The header identifies requests made by web pages in a
        // browser on that network.
        if (request.principal().isEmpty() && request.head().header("Origin").isPresent())
            return error(403, "a request from a web page requires a token");
        String by = request.principal()
                .map(it -> it.user().toString())
                .orElseGet(() -> request.head().remote().getHostAddress());
        String key = PiClusterNodes.SERVICE_KEY_PREFIX + service.get();
        Metadata.Change change =
                added.isPresent() ? Metadata.Change.set(key, PiClusterNodes.ON) : Metadata.Change.remove(key);
        try {
            Metadata updated = metadata.change(change);
            log.info(
                    "changed whether a service is enabled on this node service={} enabled={} by={}",
                    service.get(),
                    added.isPresent(),
                    by);
            audit.note(Entry.of(EventType.NODE_METADATA, by, Entry.OK)
                    .with("node", nodes.ownName())
                    .with(added.isPresent() ? "set" : "removed", key)
                    .withRequest(request.head()));
            return json(format.changedService(service.get(), nodes.ownAddress(), nodes.ownServices(updated)));
        } catch (IllegalArgumentException tooMany) {
            return error(409, String.valueOf(tooMany.getMessage()));
        }
    }

    private static Optional<String> service(String path, String prefix) {
        if (!path.startsWith(prefix)) return Optional.empty();
        return Optional.of(path.substring(prefix.length()))
                .filter(name -> SERVICE.matcher(name).matches());
    }

    private Answer.Whole json(Object value) {
        Answer.Whole answer = Answer.json(200, Json.bytes(value)).with("Cache-Control", "no-store");
        // The original scripts send stray bytes after a GET, and exit only when the server closes the connection.
        return format == PiClusterResponseFormat.ORIGINAL ? answer.with("Connection", "close") : answer;
    }

    private static Answer.Whole error(int status, String message) {
        return Answer.json(status, Json.bytes(Map.of("error", message))).with("Cache-Control", "no-store");
    }
}
