package org.carrel.web.rest;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.api.ApiProtocol;
import org.carrel.api.InvitationAnswer;
import org.carrel.api.InvitationRequest;
import org.carrel.base.audit.Audit;
import org.carrel.base.audit.Audit.EventType;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Request.AuthMethod;
import org.carrel.cluster.JoinTokens;
import org.carrel.cluster.JoinTokens.Invited;
import org.carrel.domain.access.AccessRule;

/// Provides the REST endpoint that creates the tokens with which new nodes join the cluster.
///
/// A node can act on behalf of every user, so a join token gives more rights than a portal administrator has. The
/// endpoint therefore works only on the local socket of an existing node. Callers on that socket can already read the
/// cluster key, so they gain no new rights.
public record JoinTokenResources(JoinTokens invites, Audit audit) {
    private static final long MIN_LIFETIME_SECONDS = 60;
    private static final long MAX_LIFETIME_SECONDS = 86_400;
    private static final long DEFAULT_LIFETIME_SECONDS = 900;

    public List<Route> routes() {
        return List.of(Route.post(
                        ApiProtocol.INVITATIONS,
                        "invite",
                        "Create a token that lets a new node join the cluster. This"
                                + " request must be sent to an existing node's local socket")
                .requires(AccessRule.ADMIN)
                .requestBody(InvitationRequest.class)
                .answers(201, InvitationAnswer.class, "the token was created; the token is shown only in this response")
                .fails(409, "this node cannot issue join tokens")
                .fails(429, "the maximum number of valid join tokens has been reached")
                .handledBy(this::invite));
    }

    private Answer invite(ApiCall apiCall) throws IOException {
        if (apiCall.request().authMethod() != AuthMethod.LOCAL)
            throw apiCall.refuse(
                    403,
                    "join tokens cannot be created over the network. Run `carrel invite`"
                            + " on a node, either as root or as the user that Carrel runs as");
        InvitationRequest request = apiCall.body(InvitationRequest.class);
        Duration lifetime = apiCall.lifetime(
                request.expiresIn(), DEFAULT_LIFETIME_SECONDS, MIN_LIFETIME_SECONDS, MAX_LIFETIME_SECONDS);
        List<String> roles = Optional.ofNullable(request.roles()).orElse(ApiProtocol.ROLES).stream()
                .distinct()
                .sorted()
                .toList();
        if (roles.isEmpty() || !ApiProtocol.ROLES.containsAll(roles))
            throw apiCall.refuse(400, "roles: must be one or both of " + String.join(", ", ApiProtocol.ROLES));
        return switch (invites.invite(lifetime, Set.copyOf(roles))) {
            case Invited.Token token -> {
                audit.note(apiCall.auditEntry(EventType.NODE_INVITED)
                        .with("token", token.id())
                        .with("expires", token.expires())
                        .with("roles", String.join(",", roles))
                        .withRequest(apiCall.head()));
                yield ApiCall.json(201, new InvitationAnswer(token.text(), token.expires(), roles))
                        .with("Cache-Control", "no-store");
            }
            case Invited.TooManyTokens() ->
                throw apiCall.refuse(
                        429,
                        "the maximum number of valid join tokens has been reached; wait until some of them expire");
            case Invited.Impossible(var reason) -> throw apiCall.refuse(409, reason);
        };
    }
}
