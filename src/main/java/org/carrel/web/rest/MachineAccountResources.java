package org.carrel.web.rest;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.carrel.base.http.Answer;
import org.carrel.base.json.Items;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.view.Views;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.user.UserId;
import org.carrel.feature.users.UserResources;
import org.carrel.web.api.ApiWords;
import org.carrel.web.api.MachineAccountInfo;
import org.carrel.web.rest.Route.Shape;

/// As which account somebody would work on each machine, also before their first sign-in. Machines have `PATIENCE`
/// to tell.
public record MachineAccountResources(Views views, Nodes nodes) {
    private static final Duration PATIENCE = Duration.ofSeconds(5);
    private static final String ALL = ApiWords.USERS + "/{user}/accounts";

    public List<Route> routes() {
        return List.of(Route.get(
                        ALL, "listMachineAccounts", "Show which Linux account would run a user's sessions on each node")
                .to(AccessRule.ADMIN)
                .answers(
                        200,
                        new Shape.ListOf(MachineAccountInfo.class),
                        "the response lists the user's Linux account on each node")
                .fails(400, "the user name is invalid")
                .by(this::list));
    }

    private Answer list(ApiCall apiCall) throws InterruptedException {
        UserId user = UserResources.user(apiCall, apiCall.name("user"));
        Nodes.Heard<String> heard = nodes.all(views.current(), PATIENCE, node -> node.account(user));
        List<MachineAccountInfo> all = new ArrayList<>();
        heard.answers().forEach((node, account) -> all.add(new MachineAccountInfo(node.value(), account)));
        heard.silent()
                .forEach(node -> all.add(new MachineAccountInfo(node.value(), "unknown (the node is not responding)")));
        return ApiCall.json(200, new Items<>(all));
    }
}
