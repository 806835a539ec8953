package org.carrel.web.rest;

import java.io.IOException;
import java.util.List;
import org.carrel.web.api.JoinAnswer;
import org.carrel.web.api.JoinRequestInfo;
import org.carrel.web.api.ShareLinkInfo;
import org.carrel.web.api.ShareRequest;
import org.carrel.web.api.SharingInfo;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.session.Session;
import org.carrel.domain.sharing.ShareRole;
import org.carrel.domain.sharing.SharingChange;
import org.carrel.domain.user.UserId;
import org.carrel.base.http.Answer;
import org.carrel.session.sharing.SharingAnswer;
import org.carrel.cluster.view.Views;
import org.carrel.web.rest.Route.Shape;
import org.carrel.web.rest.SharingDesk.Offered;

/// Who may use a session beside its user. People come in by a link, on a page; administrators ask here.
public final class SharingResources {
    private static final String SHARING = SessionResources.ONE + "/sharing";
    private static final String LINKS = SHARING + "/links";
    private static final String PARTICIPANT = SHARING + "/participants/{user}";
    private static final String REQUESTS = SHARING + "/requests";
    private static final String ABSENT = "the session does not exist or belongs to another user";
    private static final String REFUSED = "the request was refused; the 'detail' field says why";

    private final SharingDesk desk;
    private final Views views;
    private final SessionMapper folding;

    public SharingResources(SharingDesk desk, Views views, SessionMapper folding) {
        this.desk = desk;
        this.views = views;
        this.folding = folding;
    }

    public List<Route> routes() {
        Shape sharing = new Shape.Record(SharingInfo.class);
        return List.of(
                Route.get(SHARING, "getSharing", "List the users that a session is shared with")
                        .to(AccessRule.USE)
                        .answers(
                                200,
                                sharing,
                                "the response lists the session's participants, its share"
                                        + " links, and pending join requests from administrators")
                        .fails(404, ABSENT)
                        .by(apiCall -> ApiCall.json(
                                200, SharingInfo.of(session(apiCall).sharing()))),
                Route.delete(
                                SHARING,
                                "endSharing",
                                "Stop sharing your session: revoke all share links and remove all participants")
                        .to(AccessRule.USE)
                        .answers(
                                200,
                                sharing,
                                "the session is no longer shared; all participants and share links were removed")
                        .fails(404, ABSENT)
                        .fails(409, REFUSED)
                        .by(apiCall -> change(apiCall, new SharingChange.EndAll())),
                Route.post(
                                LINKS,
                                "makeShareLink",
                                "Create a link that invites other users into your session; the link is shown only once")
                        .to(AccessRule.USE)
                        .takes(ShareRequest.class)
                        .answers(201, new Shape.Record(ShareLinkInfo.class), "the share link")
                        .fails(404, ABSENT)
                        .fails(409, REFUSED)
                        .by(this::offer),
                Route.delete(
                                LINKS + "/{link}",
                                "endShareLink",
                                "Revoke a share link; participants who already joined keep their access")
                        .to(AccessRule.USE)
                        .answers(200, sharing, "the response contains the updated sharing state of the session")
                        .fails(404, ABSENT)
                        .fails(409, REFUSED)
                        .by(apiCall -> change(apiCall, new SharingChange.Withdraw(apiCall.name("link")))),
                Route.delete(
                                PARTICIPANT,
                                "endStay",
                                "Remove a participant from a session; the participant cannot rejoin with the same link")
                        .to(AccessRule.USE)
                        .answers(200, sharing, "the response contains the updated sharing state of the session")
                        .fails(404, ABSENT)
                        .fails(409, REFUSED)
                        .by(apiCall -> change(apiCall, new SharingChange.Dismiss(user(apiCall)))),
                Route.post(REQUESTS, "askToJoin", "Ask a session's owner for permission to join the session")
                        .to(AccessRule.ADMIN)
                        .takes(JoinRequestInfo.class)
                        .answers(
                                200,
                                sharing,
                                "your request was sent to the session's owner, or you joined"
                                        + " immediately because the app does not require approval")
                        .fails(404, ABSENT)
                        .fails(409, REFUSED)
                        .by(this::ask),
                Route.post(
                                REQUESTS + "/{user}",
                                "answerJoinRequest",
                                "Accept or decline an administrator's request to join your session")
                        .to(AccessRule.USE)
                        .takes(JoinAnswer.class)
                        .answers(200, sharing, "the response contains the updated sharing state of the session")
                        .fails(404, ABSENT)
                        .fails(409, REFUSED)
                        .by(apiCall -> change(
                                apiCall,
                                new SharingChange.Answer(
                                        user(apiCall),
                                        apiCall.body(JoinAnswer.class).yes()))));
    }

    private Answer offer(ApiCall apiCall) throws IOException, InterruptedException {
        Session session = session(apiCall);
        PortalAddress portal = folding.portalOf(apiCall.request());
        ShareRequest wanted = apiCall.body(ShareRequest.class);
        try {
            String address = portal.scheme() + "://" + portal.authority();
            return switch (desk.offer(session, asker(apiCall), wanted, address, apiCall.head())) {
                case Offered.Link(var info) -> ApiCall.json(201, info);
                case Offered.Refused(var why) -> throw refused(apiCall, why);
            };
        } catch (IllegalArgumentException wrong) {
            throw apiCall.refuse(400, String.valueOf(wrong.getMessage()));
        }
    }

    private Answer ask(ApiCall apiCall) throws IOException, InterruptedException {
        try {
            ShareRole role =
                    SharingDesk.role(apiCall.body(JoinRequestInfo.class).role(), ShareRole.VIEW);
            return change(apiCall, new SharingChange.Ask(role, false));
        } catch (IllegalArgumentException wrong) {
            throw apiCall.refuse(400, String.valueOf(wrong.getMessage()));
        }
    }

    private Answer change(ApiCall apiCall, SharingChange change) throws InterruptedException {
        return switch (desk.change(session(apiCall), asker(apiCall), change, apiCall.head())) {
            case SharingAnswer.Done(var session) -> ApiCall.json(200, SharingInfo.of(session.sharing()));
            case SharingAnswer.Refused(var why) -> throw refused(apiCall, why);
        };
    }

    private static Refusal refused(ApiCall apiCall, String why) {
        return new Refusal(Problems.named(apiCall.head(), 409, "not-shared", why));
    }

    private Session session(ApiCall apiCall) {
        return SessionResources.sessionFor(apiCall, views);
    }

    private static UserId asker(ApiCall apiCall) {
        if (apiCall.asker().user() instanceof UserId user) return user;
        throw apiCall.refuse(
                403,
                "the node's local socket does not tell Carrel which" + " user you are; send a token with this request");
    }

    private static UserId user(ApiCall apiCall) {
        String name = apiCall.name("user");
        return UserId.ofTyped(name).orElseThrow(() -> apiCall.refuse(404, "invalid user name"));
    }
}
