package org.carrel.web.page;

import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.carrel.base.json.Json;
import org.carrel.feature.notices.NoticeInfo;
import org.carrel.web.api.SharingInfo;
import org.carrel.domain.app.SharingRules;
import org.carrel.domain.idle.IdleVerdict;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.sharing.Participant;
import org.carrel.domain.sharing.Sharing;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.domain.user.Visitor;
import org.carrel.base.http.RequestHead;
import org.carrel.web.page.PageFacts.BesideState;
import org.carrel.session.ProgressFeed;
import org.carrel.cluster.view.Sample;
import org.carrel.cluster.view.View;

/// What the bar beside a session is told.
final class SessionBarStates {
    private final PageContext means;

    SessionBarStates(PageContext means) {
        this.means = means;
    }

    /// @param who looks at the page
    String json(Session session, View view, RequestHead head, Owner who) {
        return Json.text(state(session, view, head, who));
    }

    private BesideState state(Session session, View view, RequestHead head, Owner who) {
        boolean own = session.owner().equals(who);
        Optional<Participant> participant = session.sharing().participant(who);
        Optional<IdleVerdict> verdict = session.state() instanceof SessionState.Ready
                ? view.sample(session.id()).map(Sample::verdict)
                : Optional.empty();
        Optional<String> reason = switch (session.state()) {
            case SessionState.Ended ended -> Optional.of(ended.end().sentence());
            case SessionState.Draining draining ->
                Optional.of(draining.because().sentence());
            case SessionState.Reserved _, SessionState.Starting _, SessionState.Ready _ ->
                verdict.map(IdleVerdict::reason);
        };
        String portal = means.portal(head);
        OptionalInt percent = VisitorPages.percent(ProgressFeed.of(session));
        return new BesideState(
                session.id().value(),
                session.app().value(),
                means.titleOf(session.app()),
                session.key().name(),
                who.value(),
                own ? null : session.owner().value(),
                participant.map(it -> it.role().word()).orElse(null),
                own || participant.isPresent() ? session.state().word() : "left",
                isStarting(session) ? VisitorPages.word(ProgressFeed.of(session)) : null,
                percent.isPresent() ? (Integer) percent.getAsInt() : null,
                session.owner() instanceof Visitor,
                verdict.map(SessionBarStates::word).orElse(null),
                reason.orElse(null),
                verdict.flatMap(SessionBarStates::stopsAt).orElse(null),
                verdict.filter(IdleVerdict::stopsAnyway).isPresent(),
                session.state().isLive() ? view.silentSince(session).orElse(null) : null,
                portal + "/",
                portal
                        + (session.state().isLive() || !own
                                ? PageContext.startPath(session.key())
                                : means.restartPath(session, head)),
                own ? roles(session, head) : List.of(),
                rules(session).administrators(),
                own && !session.sharing().equals(Sharing.NONE) ? SharingInfo.of(session.sharing()) : null,
                means.settings().notices().shown().stream().map(NoticeInfo::of).toList(),
                session.kind().value(),
                means.catalogue()
                        .versionOf(session)
                        .map(it -> it.status().name().toLowerCase(Locale.ROOT))
                        .orElse(null),
                means.users()
                        .realNamesOf(
                                own
                                        ? session.sharing().participants().stream()
                                                .map(Participant::user)
                                        : Stream.of(session.owner())));
    }

    private SharingRules rules(Session session) {
        return means.catalogue()
                .find(session.app())
                .map(entry -> entry.app().audience().sharing())
                .orElse(SharingRules.USUAL);
    }

    private List<String> roles(Session session, RequestHead head) {
        if (!(session.owner() instanceof UserId) || !rules(session).links()) return List.of();
        return means.roles(session, head);
    }

    private static boolean isStarting(Session session) {
        return session.state() instanceof SessionState.Reserved || session.state() instanceof SessionState.Starting;
    }

    private static String word(IdleVerdict verdict) {
        return switch (verdict) {
            case IdleVerdict.Keep _ -> "keep";
            case IdleVerdict.Warn _ -> "warn";
            case IdleVerdict.Stop _ -> "stop";
        };
    }

    private static Optional<Instant> stopsAt(IdleVerdict verdict) {
        return switch (verdict) {
            case IdleVerdict.Keep keep -> Optional.of(keep.stopsAt()).filter(it -> it.isBefore(Instant.MAX));
            case IdleVerdict.Warn warn -> Optional.of(warn.stopsAt()).filter(it -> it.isBefore(Instant.MAX));
            case IdleVerdict.Stop _ -> Optional.empty();
        };
    }
}
