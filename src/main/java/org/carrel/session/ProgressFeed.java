package org.carrel.session;

import java.time.Duration;
import java.util.Optional;
import org.carrel.base.http.Feed;
import org.carrel.cluster.view.View;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionState.Draining;
import org.carrel.domain.session.SessionState.Ended;
import org.carrel.domain.session.SessionState.Ready;
import org.carrel.domain.session.SessionState.Reserved;
import org.carrel.domain.session.SessionState.Starting;
import org.carrel.domain.text.Message;
import org.carrel.session.Progress.Stage;

/// Reports the progress of one starting session, which it derives from successive cluster views. The feed supports a
/// single reader, and ends after the stage READY or FAILED.
public final class ProgressFeed implements Feed<Progress> {
    private final Feed<View> views;
    private final SessionId id;
    private Optional<Progress> last = Optional.empty();
    private boolean finished;

    public ProgressFeed(Feed<View> views, SessionId id) {
        this.views = views;
        this.id = id;
    }

    @Override
    public Optional<Progress> next(Duration timeout) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (!finished) {
            Optional<View> view = views.next(Duration.ofNanos(Math.max(0, deadline - System.nanoTime())));
            if (view.isEmpty()) return Optional.empty();
            Progress now = view.get()
                    .session(id)
                    .map(ProgressFeed::of)
                    .orElse(failed(End.Lost.because(Message.of("end.no-record", "session not found"))));
            if (last.isPresent() && last.get().equals(now)) continue;
            last = Optional.of(now);
            if (now.stage() == Stage.READY || now.stage() == Stage.FAILED) {
                finished = true;
                views.close();
            }
            return last;
        }
        return Optional.empty();
    }

    public static Progress of(Session session) {
        return switch (session.state()) {
            case Reserved(var expires, var ahead) -> new Progress(Stage.QUEUED, ahead, Optional.empty());
            case Starting starting
            when starting.queue().isPresent() -> new Progress(Stage.WAITING, 0, 0, Optional.empty(), starting.queue());
            case Starting(var deadline, var workload, var fetched, var _) ->
                fetched.isPresent()
                        ? new Progress(Stage.FETCHING, 0, fetched.getAsInt(), Optional.empty())
                        : Progress.at(workload.isPresent() ? Stage.ANSWERING : Stage.STARTING);
            case Ready ready -> Progress.at(Stage.READY);
            case Draining(var workload, var deadline, var reason) -> failed(reason);
            case Ended(var end, var at) -> failed(end);
        };
    }

    private static Progress failed(End end) {
        return new Progress(Stage.FAILED, 0, Optional.of(end));
    }

    @Override
    public boolean ended() {
        return finished || views.ended();
    }

    @Override
    public void close() {
        views.close();
    }
}
