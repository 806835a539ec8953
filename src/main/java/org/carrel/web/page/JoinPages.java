package org.carrel.web.page;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.app.SharingRules;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.sharing.JoinRequest;
import org.carrel.domain.sharing.ShareLink;
import org.carrel.domain.sharing.ShareRole;
import org.carrel.domain.sharing.SharingChange;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.UserId;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Request;
import org.carrel.web.page.PageFacts.JoinFacts;
import org.carrel.session.sharing.ShareCode;
import org.carrel.session.sharing.SharingAnswer;

/// `/join`: into somebody else's session, by a link that its user made, or for administrators by asking that user.
/// A GET changes nothing: mail programs open links to look at them.
final class JoinPages {
    private static final String EXPOSED =
            "At this address, the app's pages could act in the portal with your permissions. An"
                    + " administrator can prevent this by giving each session its own host name"
                    + " (sessions.domain).";

    private final PageContext means;

    JoinPages(PageContext means) {
        this.means = means;
    }

    Answer show(Request request, Principal who) {
        String code = request.parameters().getOrDefault("code", "");
        if (code.isEmpty()) return ask(request, who, request.parameters().getOrDefault("session", ""));
        Optional<ShareCode> read = ShareCode.read(code);
        Optional<Session> session = read.flatMap(it -> running(it.session()));
        Optional<ShareLink> link = session.flatMap(it -> it.sharing().links().stream()
                .filter(each -> each.digest().equals(read.get().digest()))
                .findFirst());
        // who came by a link that has ended may stay; one that holds may give them another role
        Optional<Session> theirs =
                session.map(Session::id).flatMap(id -> link.isEmpty() ? means.mayUse(id, who) : means.own(id, who));
        if (theirs.isPresent()) return PageWriter.redirect(302, means.addressOf(theirs.get(), request.head()));
        if (link.isEmpty())
            return over(request, "This share link is no longer valid. Ask the person who sent it for a new link.");
        if (!mayJoinByLink(who.person(), session.get())) return over(request, sentence(SharingAnswer.NOT_IN_AUDIENCE));
        return page(request, who, session.get(), code, Optional.of(link.get()));
    }

    private Answer ask(Request request, Principal who, String id) {
        if (!who.isAdmin() && !id.isEmpty())
            return means.refusal(
                    request,
                    403,
                    "needs-link",
                    "You need a share link",
                    "Ask the user to click Share in the session and to send you the link.");
        Optional<Session> session = sessionFor(who, id);
        if (session.isEmpty()) return means.absent(request);
        if (means.mayUse(session.get().id(), who).isPresent())
            return PageWriter.redirect(302, means.addressOf(session.get(), request.head()));
        return page(request, who, session.get(), "", Optional.empty());
    }

    /// Others' sessions are there for administrators only.
    private Optional<Session> sessionFor(Principal who, String id) {
        return Optional.of(id)
                .filter(it -> who.isAdmin() && SessionId.isWellFormed(it))
                .flatMap(it -> running(new SessionId(it)))
                .filter(it -> it.owner() instanceof UserId);
    }

    private Optional<Session> running(SessionId id) {
        return means.views().current().session(id).filter(it -> it.state() instanceof SessionState.Ready);
    }

    private Answer page(Request request, Principal who, Session session, String code, Optional<ShareLink> link) {
        List<String> roles = means.roles(session, request.head());
        if (roles.isEmpty()) return over(request, EXPOSED);
        Optional<JoinRequest> asked = session.sharing().requests().stream()
                .filter(it -> it.by().equals(who.user()))
                .findFirst();
        SharingRules rules = means.catalogue()
                .find(session.app())
                .map(entry -> entry.app().audience().sharing())
                .orElse(SharingRules.USUAL);
        JoinFacts facts = new JoinFacts(
                means.title(),
                session.owner().value(),
                means.titleOf(session.app()),
                link.isPresent() ? code : null,
                link.isPresent() ? null : session.id().value(),
                link.map(it -> it.role().word()).orElse(null),
                link.map(ShareLink::until).orElse(null),
                link.isPresent() ? List.of() : roles,
                link.isEmpty() && asked.isPresent(),
                link.isEmpty() && rules.administrators(),
                link.isEmpty() ? means.addressOf(session, request.head()) : null,
                means.me(request, who));
        return means.writer().page(request.head(), 200, facts);
    }

    /// the page's button
    Answer join(Request request, Principal who) throws IOException, InterruptedException {
        FormFields form = FormFields.read(request).orElse(new FormFields(Map.of()));
        Optional<String> objection = means.auth().csrf().objectionToForm(request, form.field("csrf"));
        if (objection.isPresent())
            return means.refusal(request, 403, "refused", "Could not join the session", objection.get());
        if (!(who.user() instanceof UserId user)) return means.absent(request);
        Optional<ShareCode> code = ShareCode.read(form.field("code"));
        Optional<Session> session =
                code.isPresent() ? running(code.get().session()) : sessionFor(who, form.field("session"));
        if (session.isEmpty()) return over(request, "The session has ended.");
        if (means.roles(session.get(), request.head()).isEmpty()) return over(request, EXPOSED);
        if (code.isPresent() && !mayJoinByLink(user, session.get()))
            return over(request, sentence(SharingAnswer.NOT_IN_AUDIENCE));
        SharingChange change = code.<SharingChange>map(it -> new SharingChange.Join(it.digest()))
                .orElseGet(() ->
                        new SharingChange.Ask(ShareRole.of(form.field("role")).orElse(ShareRole.VIEW), false));
        return switch (means.sharing().change(session.get(), user, change, request.head())) {
            case SharingAnswer.Refused(var why) -> over(request, sentence(why));
            case SharingAnswer.Done(var now)
            when now.sharing().participant(user).isPresent() ->
                PageWriter.redirect(303, means.addressOf(now, request.head()));
            case SharingAnswer.Done(var now) -> PageWriter.redirect(303, "/join?session=" + now.id());
        };
    }

    /// The session's node decides this too, but it may not know the user's groups.
    private boolean mayJoinByLink(UserId user, Session session) {
        return AccessPolicy.mayJoinByLink(user, means.appOf(session), means.users());
    }

    private Answer over(Request request, String why) {
        return means.refusal(request, 410, "not-shared", "You cannot join this session", why);
    }

    private static String sentence(String why) {
        return Character.toUpperCase(why.charAt(0)) + why.substring(1) + ".";
    }
}
