package org.carrel.web.page;

import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.carrel.base.http.RequestHead;
import org.carrel.base.json.Json;
import org.carrel.cluster.view.Sample;
import org.carrel.cluster.view.View;
import org.carrel.domain.app.SharingRules;
import org.carrel.domain.idle.IdleVerdict;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.sharing.Participant;
import org.carrel.domain.sharing.Sharing;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.domain.user.Visitor;
import org.carrel.session.ProgressFeed;
import org.carrel.web.api.SharingInfo;
import org.carrel.web.page.PageFacts.ToolbarState;
import org.carrel.web.rest.Banners;

/// Builds the state that is sent to a session's toolbar.
record ToolbarStateBuilder(PortalLinks links, SessionLookup lookup, Banners banners) {

    /// @param viewer the user who is viewing the page
    String json(Session session, View view, RequestHead head, Owner viewer) {
        return Json.text(state(session, view, head, viewer));
    }

    private ToolbarState state(Session session, View view, RequestHead head, Owner viewer) {
        boolean own = session.owner().equals(viewer);
        Optional<Participant> participant = session.sharing().participant(viewer);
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
        String portal = links.portalOrigin(head);
        OptionalInt percent = VisitorPages.percent(ProgressFeed.of(session));
        return new ToolbarState(
                session.id().value(),
                session.app().value(),
                lookup.titleOf(session.app()),
                session.key().name(),
                viewer.value(),
                own ? null : session.owner().value(),
                participant.map(it -> it.role().word()).orElse(null),
                own || participant.isPresent() ? session.state().word() : "left",
                isStarting(session) ? VisitorPages.stageKey(ProgressFeed.of(session)) : null,
                percent.isPresent() ? (Integer) percent.getAsInt() : null,
                session.owner() instanceof Visitor,
                verdict.map(ToolbarStateBuilder::verdictName).orElse(null),
                reason.orElse(null),
                verdict.flatMap(ToolbarStateBuilder::stopsAt).orElse(null),
                verdict.filter(IdleVerdict::stopsAnyway).isPresent(),
                session.state().isLive() ? view.unreachableSince(session).orElse(null) : null,
                portal + "/",
                portal
                        + (session.state().isLive() || !own
                                ? PortalLinks.startPath(session.key())
                                : links.restartPath(session, head)),
                own ? roles(session, head) : List.of(),
                rules(session).administrators(),
                own && !session.sharing().equals(Sharing.NONE) ? SharingInfo.of(session.sharing()) : null,
                banners.banners(),
                session.kind().value(),
                lookup.catalog()
                        .versionOf(session)
                        .map(it -> it.status().name().toLowerCase(Locale.ROOT))
                        .orElse(null),
                lookup.users()
                        .realNamesOf(
                                own
                                        ? session.sharing().participants().stream()
                                                .map(Participant::user)
                                        : Stream.of(session.owner())));
    }

    private SharingRules rules(Session session) {
        return lookup.catalog()
                .find(session.app())
                .map(entry -> entry.app().audience().sharing())
                .orElse(SharingRules.DEFAULT);
    }

    private List<String> roles(Session session, RequestHead head) {
        if (!(session.owner() instanceof UserId) || !rules(session).links()) return List.of();
        return links.sharingRoles(session, head);
    }

    private static boolean isStarting(Session session) {
        return session.state() instanceof SessionState.Reserved || session.state() instanceof SessionState.Starting;
    }

    private static String verdictName(IdleVerdict verdict) {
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
