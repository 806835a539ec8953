package org.carrel.web.page;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.carrel.api.OutOfMemoryInfo;
import org.carrel.api.SharingInfo;
import org.carrel.base.http.RequestHead;
import org.carrel.base.json.Json;
import org.carrel.cluster.view.Sample;
import org.carrel.cluster.view.View;
import org.carrel.domain.app.App;
import org.carrel.domain.idle.IdleVerdict;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.sharing.Participant;
import org.carrel.domain.sharing.Sharing;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.domain.user.Visitor;
import org.carrel.session.ProgressFeed;
import org.carrel.web.page.PageFacts.MemoryGauge;
import org.carrel.web.page.PageFacts.ToolbarState;
import org.carrel.web.rest.Banners;
import org.carrel.web.rest.SessionMapper;

/// Builds the state that is sent to a session's toolbar.
record ToolbarStateBuilder(
        PortalLinks links, SessionLookup lookup, SessionActions actions, Banners banners, BrandedFiles files) {

    /// @param viewer the user who is viewing the page
    String json(Session session, View view, RequestHead head, Owner viewer) {
        return Json.text(state(session, view, head, viewer));
    }

    private ToolbarState state(Session session, View view, RequestHead head, Owner viewer) {
        boolean own = session.owner().equals(viewer);
        Optional<Participant> participant = session.sharing().participant(viewer);
        Optional<IdleVerdict> verdict =
                session.state() instanceof SessionState.Ready && (own || participant.isPresent())
                        ? view.sample(session.id()).map(Sample::verdict)
                        : Optional.empty();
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
                verdict.map(SessionMapper::verdictName).orElse(null),
                SessionMapper.reason(session, verdict).orElse(null),
                SessionMapper.reasonMessage(session),
                verdict.flatMap(SessionMapper::stopsAt).orElse(null),
                verdict.filter(IdleVerdict::stopsAnyway).isPresent(),
                session.state().isLive() ? view.unreachableSince(session).orElse(null) : null,
                portal + "/",
                portal
                        + (session.state().isLive() || !own
                                ? PortalLinks.startPath(session.key())
                                : links.restartPath(session, head)),
                links.safeStartPath(session, head)
                        .filter(_ -> own)
                        .map(portal::concat)
                        .orElse(null),
                view.sample(session.id())
                        .filter(_ -> own)
                        .flatMap(Sample::safeStart)
                        .orElse(null),
                own ? roles(session, head) : List.of(),
                lookup.sharingRules(session).administrators() && !session.exposesSecrets(),
                own && session.exposesSecrets(),
                own && !session.sharing().equals(Sharing.NONE) ? SharingInfo.of(session) : null,
                banners.forUser(viewer).banners(),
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
                                        : Stream.of(session.owner())),
                lookup.appOf(session).filter(App::runsOnEngine).isPresent(),
                session.memoryKill()
                        .filter(_ -> own || participant.isPresent())
                        .map(OutOfMemoryInfo::of)
                        .orElse(null),
                SessionMapper.workspace(session, view).orElse(null),
                own
                        && verdict.isPresent()
                        && view.sample(session.id()).filter(Sample::isOutdated).isPresent(),
                lookup.catalog().apiPathOf(session).map(portal::concat).orElse(null),
                own && session.state() instanceof SessionState.Ready && !actions.isCurrent(session),
                verdict.flatMap(_ -> memoryGauge(session, view)).orElse(null),
                files.version().orElse(null));
    }

    /// RStudio has its own gauge. Whole percentages keep small changes from causing an event.
    private Optional<MemoryGauge> memoryGauge(Session session, View view) {
        long limit = lookup.appOf(session)
                .filter(app -> DeepLink.isEditor(app) && !app.kind().value().equals("rstudio"))
                .filter(app ->
                        app.choices().validationError(session.spec().chosen()).isEmpty())
                .map(app -> app.withSelection(session.spec().chosen()).limits().memoryBytes())
                .orElse(0L);
        if (limit <= 0) return Optional.empty();
        return view.sample(session.id()).map(sample -> new MemoryGauge(sample.memoryBytes() * 100 / limit, limit));
    }

    private List<String> roles(Session session, RequestHead head) {
        if (!(session.owner() instanceof UserId)
                || !lookup.sharingRules(session).links()) return List.of();
        return links.sharingRoles(session, head);
    }

    private static boolean isStarting(Session session) {
        return session.state() instanceof SessionState.Reserved || session.state() instanceof SessionState.Starting;
    }
}
