package org.carrel.web.rest;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.carrel.api.SessionGone;
import org.carrel.api.SessionInfo;
import org.carrel.base.http.Answer.Event;
import org.carrel.base.http.Feed;
import org.carrel.cluster.view.Views;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.session.Progress;
import org.carrel.web.rest.SessionMapper.Viewer;

/// Streams the events of one session: the current state, then the startup stages, then every change until the session
/// ends. The feed supports a single reader, but any thread may call `close`.
final class SessionEvents implements Feed<Event> {
    private final Feed<Progress> stages;
    private final Feed<Event> changes;
    private final Function<Progress, Event> toEvent;
    private Optional<Event> first;
    private Optional<SessionInfo> lastSent = Optional.empty();
    private boolean started;

    SessionEvents(
            Event first, Feed<Progress> stages, Views views, Session session, Viewer viewer, SessionMapper mapper) {
        this.first = Optional.of(first);
        this.stages = stages;
        SessionId id = session.id();
        this.changes = new ChangeFeed(
                views.follow(),
                view -> newEvents(id, view.session(id).map(it -> mapper.toInfo(it, view, viewer))),
                view -> view.session(id).filter(it -> it.state().isLive()).isEmpty());
        this.toEvent = stage -> EventStreams.event("progress", mapper.toInfo(stage, session, viewer));
    }

    @Override
    public Optional<Event> next(Duration timeout) throws InterruptedException {
        if (first.isPresent()) {
            Optional<Event> current = first;
            first = Optional.empty();
            return current;
        }
        if (started) return changes.next(timeout);
        Optional<Progress> stage = stages.next(timeout);
        if (stage.isPresent()) return stage.map(toEvent);
        if (!stages.ended()) return Optional.empty();
        started = true;
        stages.close();
        return changes.next(timeout);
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

    /// @param current the current state, or empty if the session is no longer listed
    private List<Event> newEvents(SessionId id, Optional<SessionInfo> current) {
        if (current.equals(lastSent)) return List.of();
        lastSent = current;
        return List.of(current.map(it -> EventStreams.event("session", it))
                .orElseGet(() -> EventStreams.event("gone", new SessionGone(id.value()))));
    }
}
