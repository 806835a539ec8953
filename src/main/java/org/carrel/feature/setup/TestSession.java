package org.carrel.feature.setup;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.carrel.api.ApiClient;
import org.carrel.api.ApiProtocol;
import org.carrel.api.SessionInfo;
import org.carrel.cli.Formatting;
import org.carrel.feature.setup.TestSessionResources.TestSessionInfo;
import org.carrel.feature.setup.TestSessionResources.TestSessionRequest;

/// Starts a session of an app, waits until it is ready, and stops it.
record TestSession(ApiClient client, String app) {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
    /// Longer than an app's default start timeout, which gives a better message.
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    /// @throws IOException with the session's last log lines, if the session does not start
    void run() throws IOException, InterruptedException {
        String id = client.post(TestSessionResources.PATH, new TestSessionRequest(app), TestSessionInfo.class)
                .id();
        String path = ApiProtocol.SESSIONS + "/" + id;
        try {
            SessionInfo session = await(path, Set.of("ready", "ended"));
            if (session.state().equals("ended")) throw new IOException(describeFailure(session));
        } finally {
            client.delete(path, SessionInfo.class);
        }
        await(path, Set.of("ended"));
    }

    private SessionInfo await(String path, Set<String> states) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            Thread.sleep(POLL_INTERVAL);
            SessionInfo session = client.get(path, SessionInfo.class);
            if (states.contains(session.state())) return session;
            if (System.nanoTime() - deadline > 0)
                throw new IOException(
                        "the test session is still " + session.state() + "; run: carrel logs " + session.id());
        }
    }

    private String describeFailure(SessionInfo session) {
        StringBuilder text = new StringBuilder("could not start the app " + app + ": ")
                .append(Formatting.clean(Objects.requireNonNullElse(session.reason(), "no reason was reported")));
        for (String line : Objects.requireNonNullElse(session.log(), List.<String>of()))
            text.append("\n    ").append(Formatting.clean(line));
        return text.toString();
    }
}
