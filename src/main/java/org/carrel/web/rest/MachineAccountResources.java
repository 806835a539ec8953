package org.carrel.web.rest;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.carrel.api.ApiProtocol;
import org.carrel.api.MachineAccountInfo;
import org.carrel.base.http.Answer;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.view.Views;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.user.UserId;

/// Provides the REST endpoint that shows which system account would run a user's sessions on each node. The endpoint
/// also works for a user who has never signed in. It waits up to `TIMEOUT` for the nodes to respond.
public record MachineAccountResources(Views views, Nodes nodes) {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final String ACCOUNTS_PATH = ApiProtocol.USERS + "/{user}/accounts";

    public List<Route> routes() {
        return List.of(Route.get(
                        ACCOUNTS_PATH,
                        "listMachineAccounts",
                        "Show which Linux account would run a user's sessions on each node")
                .requires(AccessRule.ADMIN)
                .answersList(MachineAccountInfo.class, "the response lists the user's Linux account on each node")
                .fails(400, "the user name is invalid")
                .handledBy(this::list));
    }

    private Answer list(ApiCall apiCall) throws InterruptedException {
        UserId user = apiCall.parseUser(apiCall.pathParameter("user"));
        Nodes.Responses<String> responses = nodes.all(views.current(), TIMEOUT, node -> node.account(user));
        List<MachineAccountInfo> all = new ArrayList<>();
        responses.answers().forEach((node, account) -> all.add(new MachineAccountInfo(node.value(), account)));
        responses
                .unreachable()
                .forEach(node -> all.add(new MachineAccountInfo(node.value(), "unknown (the node is not responding)")));
        return ApiCall.items(all);
    }
}
