package org.carrel.web.rest;

import java.io.IOException;
import java.util.List;
import org.carrel.api.ApiProtocol;
import org.carrel.api.ShutOutInfo;
import org.carrel.base.audit.Audit;
import org.carrel.base.audit.Audit.EventType;
import org.carrel.base.http.Answer;
import org.carrel.cluster.NodeRevocationService;
import org.carrel.cluster.NodeRevocationService.RevokedNode;
import org.carrel.domain.access.AccessRule;

/// Provides the REST endpoints that list revoked nodes and readmit them to the cluster. To revoke a node, an
/// administrator removes it with the option `revoke`; see `NodeResources`.
public record RevokedNodeResources(NodeRevocationService revocations, Audit audit) {

    public List<Route> routes() {
        return List.of(
                Route.get(
                                ApiProtocol.REVOKED_NODES,
                                "listShutOut",
                                "List the revoked nodes, which can no longer connect to the cluster")
                        .requires(AccessRule.ADMIN)
                        .answersList(
                                ShutOutInfo.class, "the response lists the revoked nodes, most recently revoked first")
                        .handledBy(_ -> ApiCall.items(revocations.present().stream()
                                .map(RevokedNodeResources::info)
                                .toList())),
                Route.delete(
                                ApiProtocol.REVOKED_NODES + "/{node}",
                                "letIn",
                                "Allow a revoked node to connect to the cluster again; specify the node by ID or name")
                        .requires(AccessRule.ADMIN)
                        .answers(
                                200,
                                ShutOutInfo.class,
                                "the node is no longer revoked and can connect to the cluster again")
                        .fails(404, "no revoked node has this name or ID")
                        .fails(
                                409,
                                "several revoked nodes have this name, or you sent the"
                                        + " request to a node without the cluster's private key")
                        .handledBy(this::readmit));
    }

    private Answer readmit(ApiCall apiCall) throws IOException {
        return switch (revocations.readmit(apiCall.pathParameter("node"))) {
            case NodeRevocationService.Answer.Done(var revoked) -> {
                audit.note(apiCall.auditEntry(EventType.NODE_LET_IN)
                        .with("node", revoked.name())
                        .with("id", revoked.node())
                        .withRequest(apiCall.head()));
                yield ApiCall.json(200, info(revoked));
            }
            case NodeRevocationService.Answer.Unknown() ->
                throw apiCall.refuse(
                        404,
                        "no revoked node has this name or ID; see " + ApiProtocol.REVOKED_NODES
                                + " for the revoked nodes");
            case NodeRevocationService.Answer.Impossible(var reason) -> throw apiCall.refuse(409, reason);
        };
    }

    static ShutOutInfo info(RevokedNode revoked) {
        return new ShutOutInfo(revoked.node().value(), revoked.name(), revoked.since());
    }
}
