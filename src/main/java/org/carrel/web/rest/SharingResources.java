package org.carrel.web.rest;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.carrel.api.JoinAnswer;
import org.carrel.api.JoinRequestInfo;
import org.carrel.api.ShareLinkInfo;
import org.carrel.api.ShareRequest;
import org.carrel.api.SharingInfo;
import org.carrel.base.http.Answer;
import org.carrel.cluster.SharingAnswer;
import org.carrel.cluster.view.Views;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.sharing.ShareRole;
import org.carrel.domain.sharing.Sharing;
import org.carrel.domain.sharing.SharingChange;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.UserId;
import org.carrel.web.rest.SharingService.OfferResult;

/// Provides the REST endpoints for sharing sessions. Administrators also use these endpoints to ask to join a session.
/// Other users join by opening a share link in a browser.
public record SharingResources(SharingService sharingService, Views views, SessionMapper mapper) {
    private static final String SHARING = SessionResources.SESSION_PATH + "/sharing";
    private static final String LINKS = SHARING + "/links";
    private static final String PARTICIPANT = SHARING + "/participants/{user}";
    private static final String REQUESTS = SHARING + "/requests";
    private static final String NOT_FOUND = "the session does not exist or belongs to another user";
    private static final String UPDATED = "the response contains the updated sharing state of the session";
    private static final String REFUSED = "the request was refused; the 'detail' field says why";

    public List<Route> routes() {
        return List.of(
                Route.get(SHARING, "getSharing", "List the users that a session is shared with")
                        .requires(AccessRule.USE)
                        .answers(
                                200,
                                SharingInfo.class,
                                "the response lists the session's participants, its share"
                                        + " links, and pending join requests from administrators")
                        .fails(404, NOT_FOUND)
                        .handledBy(apiCall -> ApiCall.json(200, visibleSharing(apiCall))),
                Route.delete(
                                SHARING,
                                "endSharing",
                                "Stop sharing your session: revoke all share links and remove all participants")
                        .requires(AccessRule.USE)
                        .answers(
                                200,
                                SharingInfo.class,
                                "the session is no longer shared; all participants and share links were removed")
                        .fails(404, NOT_FOUND)
                        .fails(409, REFUSED)
                        .handledBy(apiCall -> change(apiCall, new SharingChange.EndAll())),
                Route.post(
                                LINKS,
                                "makeShareLink",
                                "Create a link that invites other users into your session; the link is shown only once")
                        .requires(AccessRule.USE)
                        .requestBody(ShareRequest.class)
                        .answers(201, ShareLinkInfo.class, "the share link")
                        .fails(404, NOT_FOUND)
                        .fails(409, REFUSED)
                        .handledBy(this::createLink),
                Route.delete(
                                LINKS + "/{link}",
                                "endShareLink",
                                "Revoke a share link; participants who already joined keep their access")
                        .requires(AccessRule.USE)
                        .answers(200, SharingInfo.class, UPDATED)
                        .fails(404, NOT_FOUND)
                        .fails(409, REFUSED)
                        .handledBy(
                                apiCall -> change(apiCall, new SharingChange.Withdraw(apiCall.pathParameter("link")))),
                Route.delete(
                                PARTICIPANT,
                                "endStay",
                                "Remove a participant from a session; the participant cannot rejoin with the same link")
                        .requires(AccessRule.USE)
                        .answers(200, SharingInfo.class, UPDATED)
                        .fails(404, NOT_FOUND)
                        .fails(409, REFUSED)
                        .handledBy(apiCall -> change(apiCall, new SharingChange.Dismiss(apiCall.pathUser()))),
                Route.post(REQUESTS, "askToJoin", "Ask a session's owner for permission to join the session")
                        .requires(AccessRule.ADMIN)
                        .requestBody(JoinRequestInfo.class)
                        .answers(
                                200,
                                SharingInfo.class,
                                "your request was sent to the session's owner, or you joined"
                                        + " immediately because the app does not require approval")
                        .fails(404, NOT_FOUND)
                        .fails(409, REFUSED)
                        .handledBy(this::requestToJoin),
                Route.post(
                                REQUESTS + "/{user}",
                                "answerJoinRequest",
                                "Accept or decline a request to join your session")
                        .requires(AccessRule.USE)
                        .requestBody(JoinAnswer.class)
                        .answers(200, SharingInfo.class, UPDATED)
                        .fails(404, NOT_FOUND)
                        .fails(409, REFUSED)
                        .handledBy(apiCall -> change(
                                apiCall,
                                new SharingChange.Answer(
                                        apiCall.pathUser(),
                                        apiCall.body(JoinAnswer.class).yes()))));
    }

    private Answer createLink(ApiCall apiCall) throws IOException, InterruptedException {
        Session session = session(apiCall);
        requireJoinable(session, apiCall);
        PortalAddress portal = mapper.portalOf(apiCall.request());
        ShareRequest request = apiCall.body(ShareRequest.class);
        try {
            String address = portal.scheme() + "://" + portal.authority();
            return switch (sharingService.offer(session, caller(apiCall), request, address, apiCall.head())) {
                case OfferResult.Link(var info) -> ApiCall.json(201, info);
                case OfferResult.Refused(var reason) -> throw refused(apiCall, reason);
            };
        } catch (IllegalArgumentException wrong) {
            throw apiCall.refuse(400, String.valueOf(wrong.getMessage()));
        }
    }

    private Answer requestToJoin(ApiCall apiCall) throws IOException, InterruptedException {
        requireJoinable(session(apiCall), apiCall);
        try {
            ShareRole role =
                    SharingService.parseRole(apiCall.body(JoinRequestInfo.class).role(), ShareRole.VIEW);
            return change(apiCall, new SharingChange.Ask(role, apiCall.caller().isAdmin()));
        } catch (IllegalArgumentException wrong) {
            throw apiCall.refuse(400, String.valueOf(wrong.getMessage()));
        }
    }

    /// The proxy would refuse the participant. Only the settings count here, because a script may call by IP
    /// address for a browser that uses the host name.
    private void requireJoinable(Session session, ApiCall apiCall) {
        if (mapper.addresses().get().contentDomain().isEmpty()
                && !mapper.rules().apply(session.kind()).allowsJoiningInPathMode())
            throw refused(apiCall, SharingAnswer.NEEDS_OWN_ORIGIN);
    }

    private Answer change(ApiCall apiCall, SharingChange change) throws InterruptedException {
        return switch (sharingService.change(session(apiCall), caller(apiCall), change, apiCall.head())) {
            case SharingAnswer.Done(var session) -> ApiCall.json(200, SharingInfo.of(session));
            case SharingAnswer.Refused(var reason) -> throw refused(apiCall, reason);
        };
    }

    private static ApiRefusal refused(ApiCall apiCall, Message reason) {
        return apiCall.refuse(409, "not-shared", reason);
    }

    /// A user who has asked to join a session, but may not manage it, sees only the state of that request.
    private SharingInfo visibleSharing(ApiCall apiCall) {
        return Optional.of(apiCall.pathParameter("id"))
                .filter(SessionId::isWellFormed)
                .flatMap(id -> views.current().session(new SessionId(id)))
                .filter(session -> !apiCall.mayManage(session))
                .map(session -> session.sharing().requestedBy(apiCall.caller().user()))
                .filter(own -> !own.equals(Sharing.NONE))
                .map(own -> SharingInfo.of(own, false))
                .orElseGet(() -> SharingInfo.of(session(apiCall)));
    }

    private Session session(ApiCall apiCall) {
        return SessionResources.sessionFor(apiCall, views);
    }

    private static UserId caller(ApiCall apiCall) {
        if (apiCall.caller().user() instanceof UserId user) return user;
        throw apiCall.refuse(
                403,
                "the node's local socket does not tell Carrel which" + " user you are; send a token with this request");
    }
}
