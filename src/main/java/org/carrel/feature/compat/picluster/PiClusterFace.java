package org.carrel.feature.compat.picluster;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.carrel.base.json.Json;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.access.Denial;
import org.carrel.domain.machine.AddressRange;
import org.carrel.domain.node.Metadata;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Request;
import org.carrel.base.http.Request.Proof;
import org.carrel.base.http.RoutedHandler;
import org.carrel.base.http.Routes;
import org.carrel.base.http.Routes.Row;
import org.carrel.base.audit.Audit;
import org.carrel.base.audit.Audit.Entry;
import org.carrel.base.audit.Audit.What;
import org.carrel.cluster.MetadataStore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The words of the older cluster; see the package.
public final class PiClusterFace implements RoutedHandler {
    private static final Logger log = LoggerFactory.getLogger(PiClusterFace.class);
    private static final String NODES = "/nodes/";
    private static final String META_DATA = "/meta-data/";
    private static final String WORKING = NODES + "workingService/";
    private static final String ADD = META_DATA + "add-service/";
    private static final String REMOVE = META_DATA + "remove-service/";
    /// what can be an app's name can be a service's, and the key of an entry has 64 characters
    private static final Pattern SERVICE = Pattern.compile("[a-z0-9][a-z0-9._-]{0,39}");

    private final NodeTable nodes;
    private final MetadataStore metadata;
    private final Audit audit;
    private final ResponseFormat format;
    private final Routes routes;

    /// @param metadata of this node
    /// @param networks clients in these networks need no token
    public PiClusterFace(
            NodeTable nodes, MetadataStore metadata, Audit audit, ResponseFormat format, List<AddressRange> networks) {
        this.format = format;
        this.nodes = nodes;
        this.metadata = metadata;
        this.audit = audit;
        this.routes = new Routes(rows(), (_, denial) -> refuse(denial), networks);
    }

    private List<Row> rows() {
        List<Row> rows = new ArrayList<>();
        for (String path : List.of(NODES + "alive", NODES + "monitoring", WORKING + "*", ADD + "*", REMOVE + "*"))
            rows.add(new Row(Routes.ANY_METHOD, path, AccessRule.NODES_OR_LISTED_NETWORK, this::serve));
        for (String prefix : List.of(NODES, META_DATA))
            rows.add(new Row(Routes.ANY_METHOD, prefix + "*", AccessRule.NODES, this::serve));
        return rows;
    }

    /// Whether a path of the portal is one of the older cluster's.
    public static boolean knows(String path) {
        return path.startsWith(NODES) || path.startsWith(META_DATA);
    }

    @Override
    public Routes routes() {
        return routes;
    }

    @Override
    public Answer unrouted(Request request) {
        return no(404, "resource not found");
    }

    private static Answer refuse(Denial denial) {
        if (denial instanceof Denial.MissingScope)
            return no(403, "permission denied: the token does not have the scope \"nodes\"");
        return no(
                        401,
                        "authentication required; send a token with the scope"
                                + " \"nodes\" in the header `Authorization: Bearer …`")
                .with("WWW-Authenticate", "Bearer realm=\"carrel\"");
    }

    private Answer serve(Request request) throws IOException {
        String path = request.head().path();
        return switch (request.head().method()) {
            case "GET", "HEAD" -> shown(path);
            case "PUT" -> changed(request, path);
            default -> no(405, "method not allowed; use GET or PUT").with("Allow", "GET, HEAD, PUT");
        };
    }

    private Answer shown(String path) {
        if (path.equals(NODES + "alive")) return json(format.alive(nodes.seen()));
        if (path.equals(NODES + "monitoring")) return json(format.monitoring(nodes.seen()));
        Optional<String> service = service(path, WORKING);
        if (service.isEmpty()) return no(404, "resource not found");
        return json(format.runningService(nodes.seen().stream()
                .filter(node -> node.services().contains(service.get()))
                .toList()));
    }

    private Answer changed(Request request, String path) throws IOException {
        Optional<String> added = service(path, ADD);
        Optional<String> service = added.or(() -> service(path, REMOVE));
        if (service.isEmpty()) return no(404, "resource not found");
        // a page of another site can't make a browser send a token
        if (request.proof() == Proof.COOKIE)
            return no(403, "this request requires a token; a browser cookie is not accepted");
        // A script on a listed network sends no Origin header, but a page in a browser there does.
        if (request.principal().isEmpty() && request.head().header("Origin").isPresent())
            return no(403, "a request from a web page requires a token");
        String by = request.principal()
                .map(it -> it.user().toString())
                .orElseGet(() -> request.head().remote().getHostAddress());
        String key = NodeTable.WORKS + service.get();
        Metadata.Change change =
                added.isPresent() ? Metadata.Change.set(key, NodeTable.ON) : Metadata.Change.remove(key);
        try {
            Metadata now = metadata.change(change);
            log.info(
                    "changed whether a service is enabled on this node service={} enabled={} by={}",
                    service.get(),
                    added.isPresent(),
                    by);
            audit.note(Entry.of(What.NODE_METADATA, by, Entry.OK)
                    .with("node", nodes.own())
                    .with(added.isPresent() ? "set" : "removed", key)
                    .asked(request.head()));
            return json(format.changedService(service.get(), nodes.ownAddress(), nodes.ownServices(now)));
        } catch (IllegalArgumentException tooMany) {
            return no(409, String.valueOf(tooMany.getMessage()));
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
        return format == ResponseFormat.ORIGINAL ? answer.with("Connection", "close") : answer;
    }

    private static Answer.Whole no(int status, String why) {
        return Answer.json(status, Json.bytes(Map.of("error", why))).with("Cache-Control", "no-store");
    }
}
