package org.carrel.web.rest;

import java.io.IOException;
import java.util.List;
import org.carrel.web.api.ApiWords;
import org.carrel.base.json.Items;
import org.carrel.web.api.ShutOutInfo;
import org.carrel.domain.access.AccessRule;
import org.carrel.base.http.Answer;
import org.carrel.base.audit.Audit;
import org.carrel.base.audit.Audit.Entry;
import org.carrel.base.audit.Audit.What;
import org.carrel.cluster.ShutOuts;
import org.carrel.cluster.ShutOuts.One;
import org.carrel.web.rest.Route.Shape;

/// Machines that are shut out: which they are, and letting one in again. Shutting out is a way to forget one
/// (`NodeResources`).
public final class ShutOutResources {
    private final ShutOuts shutOuts;
    private final Audit audit;

    public ShutOutResources(ShutOuts shutOuts, Audit audit) {
        this.shutOuts = shutOuts;
        this.audit = audit;
    }

    public List<Route> routes() {
        return List.of(
                Route.get(
                                ApiWords.SHUT_OUT,
                                "listShutOut",
                                "List the revoked nodes, which can no longer connect to the cluster")
                        .to(AccessRule.ADMIN)
                        .answers(
                                200,
                                new Shape.ListOf(ShutOutInfo.class),
                                "the response lists the revoked nodes, most recently revoked first")
                        .by(_ -> ApiCall.json(
                                200,
                                new Items<>(shutOuts.present().stream()
                                        .map(ShutOutResources::info)
                                        .toList()))),
                Route.delete(
                                ApiWords.SHUT_OUT + "/{node}",
                                "letIn",
                                "Allow a revoked node to connect to the cluster again; specify the node by ID or name")
                        .to(AccessRule.ADMIN)
                        .answers(
                                200,
                                new Shape.Record(ShutOutInfo.class),
                                "the node is no longer revoked and can connect to the cluster again")
                        .fails(404, "no revoked node has this name or ID")
                        .fails(
                                409,
                                "several revoked nodes have this name, or you sent the"
                                        + " request to a node without the cluster's private key")
                        .by(this::letIn));
    }

    private Answer letIn(ApiCall apiCall) throws IOException {
        return switch (shutOuts.letIn(apiCall.name("node"))) {
            case ShutOuts.Answer.Done(var one) -> {
                audit.note(Entry.of(What.NODE_LET_IN, apiCall.asker().user(), Entry.OK)
                        .with("node", one.name())
                        .with("id", one.node())
                        .asked(apiCall.head()));
                yield ApiCall.json(200, info(one));
            }
            case ShutOuts.Answer.Unknown() ->
                throw apiCall.refuse(
                        404,
                        "no revoked node has this name or ID; see " + ApiWords.SHUT_OUT + " for the revoked nodes");
            case ShutOuts.Answer.Impossible(var why) -> throw apiCall.refuse(409, why);
        };
    }

    static ShutOutInfo info(One one) {
        return new ShutOutInfo(one.node().value(), one.name(), one.since());
    }
}
