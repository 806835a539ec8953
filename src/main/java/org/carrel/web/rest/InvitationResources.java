package org.carrel.web.rest;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.web.api.ApiWords;
import org.carrel.web.api.InvitationAnswer;
import org.carrel.web.api.InvitationRequest;
import org.carrel.domain.access.AccessRule;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Request.Proof;
import org.carrel.base.audit.Audit;
import org.carrel.base.audit.Audit.Entry;
import org.carrel.base.audit.Audit.What;
import org.carrel.cluster.Invites;
import org.carrel.cluster.Invites.Invited;
import org.carrel.web.rest.Route.Shape;

/// Tokens by which machines join the cluster. A machine that joined can act for every user, which is more than an
/// administrator of the portal can: so only who could read the cluster's key anyway may invite, through the node's own
/// socket.
public final class InvitationResources {
    private static final long LEAST_SECONDS = 60;
    private static final long MOST_SECONDS = 86_400;
    private static final long USUAL_SECONDS = 900;

    private final Invites invites;
    private final Audit audit;

    public InvitationResources(Invites invites, Audit audit) {
        this.invites = invites;
        this.audit = audit;
    }

    public List<Route> routes() {
        return List.of(Route.post(
                        ApiWords.INVITATIONS,
                        "invite",
                        "Create a token that lets a new node join the cluster. This"
                                + " request must be sent to an existing node's local socket")
                .to(AccessRule.ADMIN)
                .takes(InvitationRequest.class)
                .answers(
                        201,
                        new Shape.Record(InvitationAnswer.class),
                        "the token was created; the token is shown only in this response")
                .fails(409, "this node cannot issue join tokens")
                .fails(429, "the maximum number of valid join tokens has been reached")
                .by(this::invite));
    }

    private Answer invite(ApiCall apiCall) throws IOException {
        if (apiCall.request().proof() != Proof.LOCAL)
            throw apiCall.refuse(
                    403,
                    "join tokens cannot be created over the network. Run `carrel invite`"
                            + " on a node, either as root or as the user that Carrel runs as");
        InvitationRequest wanted = apiCall.body(InvitationRequest.class);
        long seconds = Optional.ofNullable(wanted.expiresIn()).orElse(USUAL_SECONDS);
        if (seconds < LEAST_SECONDS || seconds > MOST_SECONDS)
            throw apiCall.refuse(400, "expiresIn: must be from " + LEAST_SECONDS + " to " + MOST_SECONDS + " seconds");
        List<String> roles = Optional.ofNullable(wanted.roles()).orElse(ApiWords.ROLES).stream()
                .distinct()
                .sorted()
                .toList();
        if (roles.isEmpty() || !ApiWords.ROLES.containsAll(roles))
            throw apiCall.refuse(400, "roles: must be one or both of " + String.join(", ", ApiWords.ROLES));
        return switch (invites.invite(Duration.ofSeconds(seconds), Set.copyOf(roles))) {
            case Invited.Token token -> {
                audit.note(Entry.of(What.NODE_INVITED, apiCall.asker().user(), Entry.OK)
                        .with("token", token.id())
                        .with("expires", token.expires())
                        .with("roles", String.join(",", roles))
                        .asked(apiCall.head()));
                yield ApiCall.json(201, new InvitationAnswer(token.text(), token.expires(), roles))
                        .with("Cache-Control", "no-store");
            }
            case Invited.Crowded() ->
                throw apiCall.refuse(
                        429,
                        "the maximum number of valid join tokens has been reached; wait until some of them expire");
            case Invited.Impossible(var why) -> throw apiCall.refuse(409, why);
        };
    }
}
