package org.carrel.web.page;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.auth.Auth;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Request;
import org.carrel.cluster.SharingAnswer;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.app.SharingRules;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.sharing.JoinRequest;
import org.carrel.domain.sharing.ShareLink;
import org.carrel.domain.sharing.ShareRole;
import org.carrel.domain.sharing.SharingChange;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.UserId;
import org.carrel.session.sharing.ShareCode;
import org.carrel.web.page.PageFacts.JoinFacts;

/// Serves `/join`, where a user joins another user's session through a sharing link, or requests
/// access. GET requests have no side effects, because email clients prefetch links.
record JoinPages(PageResponses responses, PortalLinks links, SessionLookup lookup, SessionActions actions, Auth auth) {
    Answer show(Request request, Principal principal) {
        String code = request.parameters().getOrDefault("code", "");
        if (code.isEmpty())
            return showAccessRequest(request, principal, request.parameters().getOrDefault("session", ""));
        Optional<ShareCode> read = ShareCode.parse(code);
        Optional<Session> session = read.flatMap(it -> running(it.session()));
        Optional<ShareLink> link = session.flatMap(it -> it.sharing().links().stream()
                .filter(each -> each.digest().equals(read.get().digest()))
                .findFirst());
        // If the link has ended, an existing participant goes straight to the session. If the link is valid, show the
        // join page again, because the link may give a different role.
        Optional<Session> theirs = session.map(Session::id)
                .flatMap(id -> link.isEmpty()
                        ? lookup.findUsableSession(id, principal)
                        : lookup.findOwnSession(id, principal));
        if (theirs.isPresent()) return PageWriter.redirect(302, links.addressOf(theirs.get(), request.head()));
        if (link.isEmpty())
            return cannotJoin(
                    request,
                    Message.of(
                            "share.invalid-link",
                            "This share link is no longer valid. Ask the person who sent it for a new link."));
        if (!mayJoinByLink(principal.person(), session.get()))
            return cannotJoin(request, toSentence(SharingAnswer.NOT_IN_AUDIENCE));
        return page(request, principal, session.get(), code, Optional.of(link.get()));
    }

    private Answer showAccessRequest(Request request, Principal principal, String id) {
        Optional<Session> session = sessionFor(principal, id);
        if (session.isEmpty() && !principal.isAdmin() && !id.isEmpty())
            return responses.refusal(
                    request,
                    403,
                    "needs-link",
                    "You need a share link",
                    Message.plain("Ask the user to click Share in the session and to send you the link."));

        if (session.isEmpty()) return responses.notFound(request);
        if (lookup.findUsableSession(session.get().id(), principal).isPresent())
            return PageWriter.redirect(302, links.addressOf(session.get(), request.head()));
        return page(request, principal, session.get(), "", Optional.empty());
    }

    /// Finds another user's running session. Only administrators and a course's staff may look one up by ID.
    private Optional<Session> sessionFor(Principal principal, String id) {
        return Optional.of(id)
                .filter(SessionId::isWellFormed)
                .flatMap(it -> running(new SessionId(it)))
                .filter(it -> lookup.mayAskToJoin(principal, it));
    }

    private Optional<Session> running(SessionId id) {
        return lookup.findSession(id).filter(it -> it.state() instanceof SessionState.Ready);
    }

    private Answer page(Request request, Principal principal, Session session, String code, Optional<ShareLink> link) {
        List<String> roles = links.sharingRoles(session, request.head());
        if (roles.isEmpty()) return cannotJoin(request, SharingAnswer.NEEDS_OWN_ORIGIN);
        Optional<JoinRequest> asked = session.sharing().requests().stream()
                .filter(it -> it.by().equals(principal.user()))
                .findFirst();
        SharingRules rules = lookup.sharingRules(session);
        JoinFacts facts = new JoinFacts(
                responses.title(),
                session.owner().value(),
                lookup.titleOf(session.app()),
                link.isPresent() ? code : null,
                link.isPresent() ? null : session.id().value(),
                link.map(it -> it.role().word()).orElse(null),
                link.map(ShareLink::until).orElse(null),
                link.isPresent() ? List.of() : roles,
                link.isEmpty() && asked.isPresent(),
                link.isEmpty() && principal.isAdmin() && rules.administrators() && !session.exposesSecrets(),
                link.isEmpty() ? links.addressOf(session, request.head()) : null,
                responses.me(request, principal));
        return responses.page(request, facts);
    }

    /// Handles the submitted join form.
    Answer join(Request request, Principal principal) throws IOException, InterruptedException {
        FormFields form = FormFields.read(request).orElse(new FormFields(Map.of()));
        Optional<Message> objection = auth.csrf().checkForm(request, form.field("csrf"));
        if (objection.isPresent())
            return responses.refusal(request, 403, "refused", "Could not join the session", objection.get());
        if (!(principal.user() instanceof UserId user)) return responses.notFound(request);
        Optional<ShareCode> code = ShareCode.parse(form.field("code"));
        Optional<Session> session =
                code.isPresent() ? running(code.get().session()) : sessionFor(principal, form.field("session"));
        if (session.isEmpty()) return cannotJoin(request, Message.of("share.ended", "The session has ended."));
        if (links.sharingRoles(session.get(), request.head()).isEmpty())
            return cannotJoin(request, SharingAnswer.NEEDS_OWN_ORIGIN);
        if (code.isPresent() && !mayJoinByLink(user, session.get()))
            return cannotJoin(request, toSentence(SharingAnswer.NOT_IN_AUDIENCE));
        SharingChange change = code.<SharingChange>map(it -> new SharingChange.Join(it.digest()))
                .orElseGet(() -> new SharingChange.Ask(
                        ShareRole.of(form.field("role")).orElse(ShareRole.VIEW), principal.isAdmin()));
        return switch (actions.sharing().change(session.get(), user, change, request.head())) {
            case SharingAnswer.Refused(var reason) -> cannotJoin(request, toSentence(reason));
            case SharingAnswer.Done(var now)
            when now.sharing().participant(user).isPresent() ->
                PageWriter.redirect(303, links.addressOf(now, request.head()));
            case SharingAnswer.Done(var now) -> PageWriter.redirect(303, "/join?session=" + now.id());
        };
    }

    /// Returns whether the app's access rules let the user join through a sharing link. The session's node repeats
    /// this check, but may not know the user's groups.
    private boolean mayJoinByLink(UserId user, Session session) {
        return AccessPolicy.mayJoinByLink(user, lookup.rightsOf(session), lookup.users());
    }

    private Answer cannotJoin(Request request, Message reason) {
        return responses.refusal(request, 410, "not-shared", "You cannot join this session", reason);
    }

    private static Message toSentence(Message reason) {
        return reason.withText(
                Character.toUpperCase(reason.text().charAt(0)) + reason.text().substring(1) + ".");
    }
}
