package org.carrel.feature.compat.shinyproxy;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.carrel.api.Problem;
import org.carrel.api.SessionInfo;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Feed;
import org.carrel.base.http.Request;
import org.carrel.base.json.Json;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Owner;
import org.carrel.feature.compat.shinyproxy.InProcessApiClient.Refused;

/// Blocks an HTTP request until a session is ready or has ended. A blocked request occupies one of the gateway's
/// limited slots for page requests. Each user may therefore have at most `MAX_WAITING_PER_USER` blocked requests.
final class SessionStateWaiter {
    /// The maximum time that one request waits. Clients can retry afterward.
    static final Duration MAX_WAIT = Duration.ofSeconds(60);

    static final int MAX_WAITING_PER_USER = 64;

    private final InProcessApiClient api;
    private final Views views;
    private final Map<Owner, Integer> waiting = new ConcurrentHashMap<>();

    SessionStateWaiter(InProcessApiClient api, Views views) {
        this.api = api;
        this.views = views;
    }

    /// Waits for a session.
    /// @param request a request whose user has already been allowed to see this session
    /// @return the session once it is ready or has ended, or its current state when the timeout expires
    /// @throws Refused with status 429 if the user already has too many waiting requests
    SessionInfo await(Request request, String id, Duration timeout) throws IOException, InterruptedException, Refused {
        Owner user = request.principal().orElseThrow().user();
        try {
            if (waiting.merge(user, 1, Integer::sum) > MAX_WAITING_PER_USER) throw tooMany();
            await(new SessionId(id), timeout);
        } finally {
            waiting.computeIfPresent(user, (_, count) -> count > 1 ? count - 1 : null);
        }
        return api.session(request, id);
    }

    private static Refused tooMany() {
        String message = "you already have " + MAX_WAITING_PER_USER
                + " requests waiting for a session; try again when one of these requests has finished";
        Problem problem = new Problem("about:blank", "Too Many Requests", 429, Message.plain(message), null);
        return new Refused(Answer.json(429, Json.bytes(problem)).with("Retry-After", "5"));
    }

    private void await(SessionId session, Duration timeout) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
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
