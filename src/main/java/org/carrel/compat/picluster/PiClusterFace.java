package org.carrel.compat.picluster;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.carrel.api.Json;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.access.Denial;
import org.carrel.domain.node.Metadata;
import org.carrel.domain.user.Principal;
import org.carrel.http.Answer;
import org.carrel.http.Request;
import org.carrel.http.Request.Proof;
import org.carrel.http.RoutedHandler;
import org.carrel.http.Routes;
import org.carrel.http.Routes.Row;
import org.carrel.port.Audit;
import org.carrel.port.Audit.Entry;
import org.carrel.port.Audit.What;
import org.carrel.port.MetadataStore;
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
    private final Routes routes = new Routes(
            List.of(
                    new Row(Routes.ANY_METHOD, NODES + "*", AccessRule.NODES, this::serve),
                    new Row(Routes.ANY_METHOD, META_DATA + "*", AccessRule.NODES, this::serve)),
            (_, denial) -> refuse(denial));

    /// @param metadata of this node
    public PiClusterFace(NodeTable nodes, MetadataStore metadata, Audit audit) {
        this.nodes = nodes;
        this.metadata = metadata;
        this.audit = audit;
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
            case "PUT" -> changed(request, request.principal().orElseThrow(), path);
            default -> no(405, "method not allowed; use GET or PUT").with("Allow", "GET, HEAD, PUT");
        };
    }

    private Answer shown(String path) {
        if (path.equals(NODES + "alive"))
            return json(nodes.seen().stream().map(NodeTable.Seen::ip).toList());
        if (path.equals(NODES + "monitoring")) {
            Map<String, Object> all = new TreeMap<>();
            nodes.seen().forEach(node -> all.put(node.ip(), node.load()));
            return json(all);
        }
        Optional<String> service = service(path, WORKING);
        if (service.isPresent())
            return json(nodes.seen().stream()
                    .filter(node -> node.services().contains(service.get()))
                    .map(node -> new Working(node.ip(), node.services()))
                    .toList());
        return no(404, "resource not found");
    }

    private record Working(String ip, List<String> services) {}

    private Answer changed(Request request, Principal by, String path) throws IOException {
        Optional<String> added = service(path, ADD);
        Optional<String> service = added.or(() -> service(path, REMOVE));
        if (service.isEmpty()) return no(404, "resource not found");
        // a page of another site can't make a browser send a token
        if (request.proof() == Proof.COOKIE)
            return no(403, "this request requires a token; a browser cookie is not accepted");
        String key = NodeTable.WORKS + service.get();
        Metadata.Change change =
                added.isPresent() ? Metadata.Change.set(key, NodeTable.ON) : Metadata.Change.remove(key);
        try {
            Metadata now = metadata.change(change);
            log.info(
                    "changed whether a service is enabled on this node service={} enabled={} by={}",
                    service.get(),
                    added.isPresent(),
                    by.user());
            audit.note(Entry.of(What.NODE_METADATA, by.user(), Entry.OK)
                    .with("node", nodes.own())
                    .with(added.isPresent() ? "set" : "removed", key)
                    .asked(request.head()));
            return json(new Working(nodes.ownAddress(), nodes.ownServices(now)));
        } catch (IllegalArgumentException tooMany) {
            return no(409, String.valueOf(tooMany.getMessage()));
        }
    }

    private static Optional<String> service(String path, String prefix) {
        if (!path.startsWith(prefix)) return Optional.empty();
        return Optional.of(path.substring(prefix.length()))
                .filter(name -> SERVICE.matcher(name).matches());
    }

    private static Answer.Whole json(Object value) {
        return Answer.json(200, Json.bytes(value)).with("Cache-Control", "no-store");
    }

    private static Answer.Whole no(int status, String why) {
        return Answer.json(status, Json.bytes(Map.of("error", why))).with("Cache-Control", "no-store");
    }
}
