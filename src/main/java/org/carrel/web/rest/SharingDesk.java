package org.carrel.web.rest;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.carrel.web.api.ShareLinkInfo;
import org.carrel.web.api.ShareRequest;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.sharing.ShareLink;
import org.carrel.domain.sharing.ShareRole;
import org.carrel.domain.sharing.Sharing;
import org.carrel.domain.sharing.SharingChange;
import org.carrel.domain.user.UserId;
import org.carrel.base.http.RequestHead;
import org.carrel.base.audit.Audit;
import org.carrel.base.audit.Audit.Entry;
import org.carrel.base.audit.Audit.What;
import org.carrel.session.Sessions;
import org.carrel.session.sharing.ShareCode;
import org.carrel.session.sharing.SharingAnswer;
import org.carrel.cluster.view.View;
import org.jspecify.annotations.Nullable;

/// Changes who may use a session beside its user, for the interface and the pages alike, and has it written down.
public final class SharingDesk {
    private final Sessions sessions;
    private final Audit audit;

    public SharingDesk(Sessions sessions, Audit audit) {
        this.sessions = sessions;
        this.audit = audit;
    }

    public sealed interface Offered {
        record Link(ShareLinkInfo info) implements Offered {}

        /// @param why a sentence with the next step
        record Refused(String why) implements Offered {}
    }

    /// Makes a link.
    /// @param portal its address, without a last `/`
    /// @throws IllegalArgumentException when such a link can't be, with a sentence
    public Offered offer(Session session, UserId by, ShareRequest wanted, String portal, RequestHead head)
            throws InterruptedException {
        ShareCode code = ShareCode.to(session.id());
        return switch (change(session, by, offer(wanted, code), head)) {
            case SharingAnswer.Refused(var why) -> new Offered.Refused(why);
            case SharingAnswer.Done(var now) ->
                now.sharing().links().stream()
                        .filter(link -> link.digest().equals(code.digest()))
                        .findFirst()
                        .<Offered>map(link ->
                                new Offered.Link(ShareLinkInfo.of(link).at(portal + "/join?code=" + code.text())))
                        .orElseGet(() -> new Offered.Refused(
                                "the share link was revoked immediately after it was created; create a new link"));
        };
    }

    private static SharingChange offer(ShareRequest wanted, ShareCode code) {
        ShareRole role = role(wanted.role(), ShareRole.WORK);
        Duration life = wanted.minutes() == null ? Sharing.USUAL : Duration.ofMinutes(wanted.minutes());
        if (life.toMinutes() < 1 || life.compareTo(Sharing.LONGEST) > 0)
            throw new IllegalArgumentException("minutes: must be from 1 to " + Sharing.LONGEST.toMinutes());
        int people = wanted.people() == null ? 1 : wanted.people();
        if (people < 1 || people > ShareLink.PLACES_MOST)
            throw new IllegalArgumentException("people: must be from 1 to " + ShareLink.PLACES_MOST);
        return new SharingChange.Offer(code.digest(), role, life, people);
    }

    /// @throws IllegalArgumentException with a sentence
    public static ShareRole role(@Nullable String word, ShareRole otherwise) {
        if (word == null) return otherwise;
        return ShareRole.of(word).orElseThrow(() -> new IllegalArgumentException("role: must be `view` or `work`"));
    }

    public SharingAnswer change(Session session, UserId by, SharingChange change, RequestHead head)
            throws InterruptedException {
        SharingAnswer answer = sessions.share(session.id(), by, change);
        String outcome = answer instanceof SharingAnswer.Refused(var why) ? why : Entry.OK;
        Entry entry = Entry.of(what(change), by, outcome)
                .with("session", session.id())
                .with("app", session.app())
                .with("owner", session.owner());
        audit.note(
                about(change).map(it -> entry.with("about", it)).orElse(entry).asked(head));
        return answer;
    }

    /// Who signs out leaves others' sessions. Nobody waits for a silent machine with that.
    public void leaveAll(UserId user, View view, RequestHead head) throws InterruptedException {
        List<Session> entered = view.withinReach()
                .filter(session -> session.state() instanceof SessionState.Ready
                        && session.sharing().participant(user).isPresent())
                .toList();
        for (Session session : entered) change(session, user, new SharingChange.Dismiss(user), head);
    }

    private static What what(SharingChange change) {
        return switch (change) {
            case SharingChange.Offer _ -> What.SHARE_MADE;
            case SharingChange.Join _ -> What.SHARE_JOINED;
            case SharingChange.Ask _ -> What.JOIN_ASKED;
            case SharingChange.Answer _ -> What.JOIN_ANSWERED;
            case SharingChange.Dismiss _, SharingChange.Withdraw _, SharingChange.EndAll _ -> What.SHARE_ENDED;
        };
    }

    /// in what role, or whom it is about
    private static Optional<String> about(SharingChange change) {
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
