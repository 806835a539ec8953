package org.carrel.web.rest;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.carrel.web.api.SessionGone;
import org.carrel.web.api.SessionInfo;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.base.http.Answer.Event;
import org.carrel.base.http.Feed;
import org.carrel.session.Progress;
import org.carrel.cluster.view.Views;
import org.carrel.web.rest.SessionMapper.Viewer;

/// One session's events: as it is, then the stages of its start, then its changes until it has ended.
/// One reader; `close` may come from any thread.
final class SessionEvents implements Feed<Event> {
    private final Feed<Progress> stages;
    private final Feed<Event> changes;
    private final Function<Progress, Event> shown;
    private Optional<Event> first;
    private Optional<SessionInfo> told = Optional.empty();
    private boolean started;

    SessionEvents(
            Event first, Feed<Progress> stages, Views views, Session session, Viewer viewer, SessionMapper folding) {
        this.first = Optional.of(first);
        this.stages = stages;
        SessionId id = session.id();
        this.changes = new ChangeFeed(
                views.follow(),
                view -> news(id, view.session(id).map(it -> folding.fold(it, view, viewer))),
                view -> view.session(id).filter(it -> it.state().isLive()).isEmpty());
        this.shown = stage -> EventStreams.event("progress", folding.fold(stage, session, viewer));
    }

    @Override
    public Optional<Event> next(Duration patience) throws InterruptedException {
        if (first.isPresent()) {
            Optional<Event> now = first;
            first = Optional.empty();
            return now;
        }
        if (started) return changes.next(patience);
        Optional<Progress> stage = stages.next(patience);
        if (stage.isPresent()) return stage.map(shown);
        if (!stages.ended()) return Optional.empty();
        started = true;
        stages.close();
        return changes.next(patience);
    }

    @Override
    public boolean ended() {
        return started && changes.ended();
    }

    @Override
    public void close() {
        stages.close();
        changes.close();
    }

    /// @param now empty when it has left the lists
    private List<Event> news(SessionId id, Optional<SessionInfo> now) {
        if (now.equals(told)) return List.of();
        told = now;
        return List.of(now.map(it -> EventStreams.event("session", it))
                .orElseGet(() -> EventStreams.event("gone", new SessionGone(id.value()))));
    }
}
