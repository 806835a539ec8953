package org.carrel.feature.users;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.carrel.api.ApiProtocol;
import org.carrel.auth.identity.Possessions;
import org.carrel.auth.identity.Possessions.Leaver;
import org.carrel.auth.registry.UserService;
import org.carrel.base.audit.Audit;
import org.carrel.base.audit.Audit.Entry;
import org.carrel.base.audit.Audit.EventType;
import org.carrel.base.http.Answer;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.UserId;
import org.carrel.web.rest.ApiCall;
import org.carrel.web.rest.Route;

/// Provides the REST endpoints that give what a removed user owned to another user (docs/adr/0136).
/// @param oldNodes the nodes that may also give the recipient what others shared with the removed user
public record HandOverResources(
        UserService users, Supplier<List<Possessions>> features, Supplier<List<NodeName>> oldNodes, Audit audit) {
    private static final String PATH = ApiProtocol.USERS + "/{user}/hand-over";
    private static final String REFUSED =
            "no removed user has this name, the new owner does not exist, or a node must be upgraded first";

    public List<Route> routes() {
        return List.of(
                Route.get(PATH, "previewHandOver", "List what a hand-over from a removed user would transfer")
                        .requires(AccessRule.ADMIN)
                        .parameter("to", Route.Parameter.Type.TEXT, "also check that this recipient exists")
                        .answersList(HandOverChange.class, "what the user owned, and what others shared with the user")
                        .fails(409, REFUSED)
                        .handledBy(this::preview),
                Route.post(PATH, "handOverUser", "Give a removed user's files and published apps to another user")
                        .requires(AccessRule.ADMIN_PASSWORD)
                        .requestBody(HandOverRequest.class)
                        .answersNoContent("the files and apps now belong to the other user")
                        .fails(409, REFUSED)
                        .handledBy(this::handOver));
    }

    private Answer preview(ApiCall apiCall) {
        UserId removed = apiCall.parseUser(apiCall.pathParameter("user"));
        Optional<UserId> recipient = apiCall.parameter("to").map(apiCall::parseUser);
        List<HandOverChange> changes = new ArrayList<>(changes(removed, check(apiCall, removed, recipient)));
        // Sessions are stored under the user's name, so only a namesake can get them.
        if (recipient.equals(Optional.of(removed)))
            changes.add(new HandOverChange("sessions", "history and job logs of " + removed, "owner", true));
        return ApiCall.items(changes);
    }

    private Answer handOver(ApiCall apiCall) throws IOException {
        UserId removed = apiCall.parseUser(apiCall.pathParameter("user"));
        UserId newOwner = apiCall.parseUser(
                Objects.requireNonNullElse(apiCall.body(HandOverRequest.class).to(), ""));
        Leaver leaver = check(apiCall, removed, Optional.of(newOwner));
        // The hand-over is recorded last, so that it can be repeated if a feature fails.
        for (Possessions feature : features.get()) feature.transfer(leaver, newOwner);
        Optional<String> refusal = users.handOver(removed, newOwner);
        if (refusal.isPresent()) throw apiCall.refuse(409, refusal.get());
        audit.note(Entry.of(EventType.USER_CHANGED, apiCall.caller().user(), "handed over")
                .with("user", newOwner)
                .with("from", removed)
                .withRequest(apiCall.head()));
        return Answer.empty(204);
    }

    /// Returns the removed user, or refuses the call if the hand-over is not possible.
    private Leaver check(ApiCall apiCall, UserId removed, Optional<UserId> recipient) {
        Optional<String> problem = recipient.flatMap(users::recipientProblem);
        if (problem.isPresent()) throw apiCall.refuse(409, problem.get());
        Leaver leaver =
                users.leaver(removed).orElseThrow(() -> apiCall.refuse(409, UserService.nothingToHandOver(removed)));
        // COMPAT(0.17.0): Older nodes ignore `ownedOnly`, and would also hand over what others have shared.
        List<NodeName> old = oldNodes.get();
        if (!old.isEmpty() && !changes(removed, leaver).stream().allMatch(HandOverChange::transferred))
            throw apiCall.refuse(
                    409,
                    "others have shared items with " + removed + ", and nodes before version 0.18 would give these"
                            + " items to the recipient too. First start or upgrade these nodes: " + old);
        return leaver;
    }

    private List<HandOverChange> changes(UserId removed, Leaver leaver) {
        Stream<HandOverChange> items = features.get().stream()
                .flatMap(feature -> feature.of(leaver).stream())
                .map(it -> new HandOverChange(it.kind(), it.name(), it.role(), it.isTransferred()));
        return Stream.concat(Stream.of(new HandOverChange("files", "home of " + removed, "owner", true)), items)
                .toList();
    }
}
