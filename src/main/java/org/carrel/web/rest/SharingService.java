package org.carrel.web.rest;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.carrel.api.ShareLinkInfo;
import org.carrel.api.ShareRequest;
import org.carrel.base.audit.Audit;
import org.carrel.base.audit.Audit.Entry;
import org.carrel.base.audit.Audit.EventType;
import org.carrel.base.http.RequestHead;
import org.carrel.cluster.SharingAnswer;
import org.carrel.cluster.view.View;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.sharing.ShareLink;
import org.carrel.domain.sharing.ShareRole;
import org.carrel.domain.sharing.Sharing;
import org.carrel.domain.sharing.SharingChange;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.UserId;
import org.carrel.session.Sessions;
import org.carrel.session.sharing.ShareCode;
import org.jspecify.annotations.Nullable;

/// Changes who may use a session in addition to its owner, and records each change in the audit log. Both the REST API
/// and the pages use this service.
public record SharingService(Sessions sessions, Audit audit) {
    public sealed interface OfferResult {
        record Link(ShareLinkInfo info) implements OfferResult {}

        /// @param reason a message that tells the user what to do
        record Refused(Message reason) implements OfferResult {}
    }

    /// Creates a share link.
    /// @param portal the portal's URL, without a trailing `/`
    /// @throws IllegalArgumentException if the request is invalid; the message can be shown to the user
    public OfferResult offer(Session session, UserId by, ShareRequest request, String portal, RequestHead head)
            throws InterruptedException {
        ShareCode code = ShareCode.generate(session.id());
        return switch (change(session, by, offer(request, code), head)) {
            case SharingAnswer.Refused(var reason) -> new OfferResult.Refused(reason);
            case SharingAnswer.Done(var now) ->
                now.sharing().links().stream()
                        .filter(link -> link.digest().equals(code.digest()))
                        .findFirst()
                        .<OfferResult>map(link -> new OfferResult.Link(
                                ShareLinkInfo.of(link).withUrl(portal + "/join?code=" + code.text())))
                        .orElseGet(() -> new OfferResult.Refused(Message.of(
                                "share.revoked",
                                "the share link was revoked immediately after it was created; create a new link")));
        };
    }

    private static SharingChange offer(ShareRequest request, ShareCode code) {
        ShareRole role = parseRole(request.role(), ShareRole.WORK);
        Duration lifetime =
                request.minutes() == null ? Sharing.DEFAULT_DURATION : Duration.ofMinutes(request.minutes());
        if (lifetime.toMinutes() < 1 || lifetime.compareTo(Sharing.MAX_DURATION) > 0)
            throw new IllegalArgumentException("minutes: must be from 1 to " + Sharing.MAX_DURATION.toMinutes());
        int people = request.people() == null ? 1 : request.people();
        if (people < 1 || people > ShareLink.MAX_USERS)
            throw new IllegalArgumentException("people: must be from 1 to " + ShareLink.MAX_USERS);
        return new SharingChange.Offer(code.digest(), role, lifetime, people);
    }

    /// @throws IllegalArgumentException if the role is unknown; the message can be shown to the user
    public static ShareRole parseRole(@Nullable String name, ShareRole defaultRole) {
        if (name == null) return defaultRole;
        return ShareRole.of(name).orElseThrow(() -> new IllegalArgumentException("role: must be `view` or `work`"));
    }

    public SharingAnswer change(Session session, UserId by, SharingChange change, RequestHead head)
            throws InterruptedException {
        SharingAnswer answer = sessions.share(session.id(), by, change);
        Message outcome = answer instanceof SharingAnswer.Refused(var reason) ? reason : Message.plain(Entry.OK);
        Entry entry = Entry.of(auditEventType(change), by, outcome)
                .with("session", session.id())
                .with("app", session.app())
                .with("owner", session.owner());
        audit.note(auditDetail(change)
                .map(it -> entry.with("about", it))
                .orElse(entry)
                .withRequest(head));
        return answer;
    }

    /// Removes the user from all sessions that the user has joined as a participant. This runs when the user signs
    /// out. Sessions on unreachable nodes are skipped, so that they do not delay the sign-out.
    public void leaveAll(UserId user, View view, RequestHead head) throws InterruptedException {
        List<Session> joined = view.reachableSessions()
                .filter(session -> session.state() instanceof SessionState.Ready
                        && session.sharing().participant(user).isPresent())
                .toList();
        for (Session session : joined) change(session, user, new SharingChange.Dismiss(user), head);
    }

    private static EventType auditEventType(SharingChange change) {
        return switch (change) {
            case SharingChange.Offer _ -> EventType.SHARE_MADE;
            case SharingChange.Join _ -> EventType.SHARE_JOINED;
            case SharingChange.Ask _ -> EventType.JOIN_ASKED;
            case SharingChange.Answer _ -> EventType.JOIN_ANSWERED;
            case SharingChange.Dismiss _, SharingChange.Withdraw _, SharingChange.EndAll _ -> EventType.SHARE_ENDED;
        };
    }

    /// Returns the role, user or link that the change refers to, for the audit log.
    private static Optional<String> auditDetail(SharingChange change) {
        return switch (change) {
            case SharingChange.Offer offer -> Optional.of(offer.role().word());
            case SharingChange.Ask(var role, var _) -> Optional.of(role.word());
            case SharingChange.Answer(var to, var yes) -> Optional.of(to + (yes ? " let in" : " not let in"));
            case SharingChange.Dismiss(var who) -> Optional.of(who.value());
            case SharingChange.Withdraw(var link) -> Optional.of(link);
            case SharingChange.Join _, SharingChange.EndAll _ -> Optional.empty();
        };
    }
}
