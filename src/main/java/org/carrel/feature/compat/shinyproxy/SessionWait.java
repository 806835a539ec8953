package org.carrel.feature.compat.shinyproxy;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.carrel.base.json.Json;
import org.carrel.web.api.Problem;
import org.carrel.web.api.SessionInfo;
import org.carrel.feature.compat.shinyproxy.OwnApi.Refused;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.user.Owner;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Feed;
import org.carrel.base.http.Request;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;

/// Waits for a session that is on its way. Each who waits takes one of the gateway's places for pages, so one user may
/// wait only so often at once.
final class SessionWait {
    /// Nobody waits longer for one answer; they may ask again.
    static final Duration LONGEST = Duration.ofSeconds(60);

    static final int MOST_PER_USER = 64;

    private final OwnApi api;
    private final Views views;
    private final Map<Owner, Integer> waiting = new ConcurrentHashMap<>();

    SessionWait(OwnApi api, Views views) {
        this.api = api;
        this.views = views;
    }

    /// @param request of somebody who was told of this session already
    /// @return the session when it is ready or has ended, or as it is when the time is up
    /// @throws Refused with 429 when this user waits too often already
    SessionInfo await(Request request, String id, Duration patience) throws IOException, InterruptedException, Refused {
        Owner user = request.principal().orElseThrow().user();
        try {
            if (waiting.merge(user, 1, Integer::sum) > MOST_PER_USER) throw tooMany();
            await(new SessionId(id), patience);
        } finally {
            waiting.computeIfPresent(user, (_, count) -> count > 1 ? count - 1 : null);
        }
        return api.session(request, id);
    }

    private static Refused tooMany() {
        String why = "you already have " + MOST_PER_USER
                + " requests waiting for a session; try again when one of these requests has finished";
        Problem problem = new Problem("about:blank", "Too Many Requests", 429, why, null);
        return new Refused(Answer.json(429, Json.bytes(problem)).with("Retry-After", "5"));
    }

    private void await(SessionId session, Duration patience) throws InterruptedException {
        long deadline = System.nanoTime() + patience.toNanos();
        try (Feed<View> changes = views.follow()) {
            while (!changes.ended()) {
                long left = deadline - System.nanoTime();
                if (left <= 0) return;
                Optional<View> view = changes.next(Duration.ofNanos(left));
                if (view.isPresent() && hasSettled(view.get(), session)) return;
            }
        }
    }

    private static boolean hasSettled(View view, SessionId id) {
        return view.session(id)
                .map(session -> session.state() instanceof SessionState.Ready
                        || !session.state().isLive())
                .orElse(true);
    }
}
