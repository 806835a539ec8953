package org.carrel.tools.demo;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.carrel.api.ApiClient;
import org.carrel.api.ApiException;
import org.carrel.api.ApiProtocol;
import org.carrel.api.SessionInfo;
import org.carrel.api.TokenAnswer;
import org.carrel.api.TokenRequest;
import org.carrel.base.http.client.ServerAddress;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.Owner.Role;
import org.jspecify.annotations.Nullable;

/// Queries the demo's running sessions and open connections, using the administrator's account.
final class DemoSessionMonitor {
    private static final String ALL_SESSIONS = ApiProtocol.SESSIONS + "?all=true";
    private static final String WEBSOCKETS_METRIC = "carrel_websockets ";

    private final ServerAddress address;
    private final String password;
    private @Nullable ApiClient admin;

    DemoSessionMonitor(ServerAddress address, String password) {
        this.address = address;
        this.password = password;
    }

    /// The state of the demo at one moment.
    /// @param processes the process ID of each ready session, by session ID, excluding warm sessions
    /// @param pages the number of open WebSockets, which correspond to open browser pages
    record Snapshot(Map<String, Long> processes, int pages) {
        Snapshot {
            processes = Map.copyOf(processes);
        }
    }

    /// Counts the sessions and pages that survived a restart.
    /// @param sessionsKept the number of sessions that still run in the same process
    record Survival(int sessions, int sessionsKept, int pages, int pagesReconnected) {
        @Override
        public String toString() {
            return sessionsKept + " of " + sessions + " sessions survived without being restarted · " + pagesReconnected
                    + " of " + pages + " open pages reconnected";
        }
    }

    boolean isReady() throws IOException {
        try {
            ApiClient.anonymous(address).text("/health/ready");
            return true;
        } catch (IOException notYet) {
            return false;
        }
    }

    Snapshot snapshot() throws IOException {
        Map<String, Long> processes = new HashMap<>();
        for (SessionInfo session : sessions())
            if (session.state().equals("ready")
                    && session.pid() != null
                    && !Owner.parse(session.owner()).is(Role.WARM)) processes.put(session.id(), session.pid());
        return new Snapshot(processes, openPages());
    }

    /// Waits until the given number of pages are open or the timeout expires, and then takes a snapshot.
    Snapshot awaitPages(int pages, Duration timeout) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (openPages() < pages && System.nanoTime() < deadline) TimeUnit.MILLISECONDS.sleep(50);
        return snapshot();
    }

    static Survival compare(Snapshot before, Snapshot after) {
        int kept = 0;
        for (Map.Entry<String, Long> session : before.processes().entrySet())
            if (session.getValue().equals(after.processes().get(session.getKey()))) kept++;
        return new Survival(before.processes().size(), kept, before.pages(), Math.min(before.pages(), after.pages()));
    }

    private List<SessionInfo> sessions() throws IOException {
        try {
            return client().list(ALL_SESSIONS, SessionInfo.class);
        } catch (ApiException refused) {
            if (refused.status() != 401) throw refused;
            admin = null;
            return client().list(ALL_SESSIONS, SessionInfo.class);
        }
    }

    private ApiClient client() throws IOException {
        ApiClient known = admin;
        if (known != null) return known;
        TokenAnswer token = ApiClient.withPassword(address, "admin", password.toCharArray())
                .post(ApiProtocol.TOKENS, new TokenRequest(List.of("use", "admin"), null, null), TokenAnswer.class);
        return admin = ApiClient.withToken(address, token.token());
    }

    private int openPages() throws IOException {
        for (String line : ApiClient.anonymous(address).text("/metrics").split("\n"))
            if (line.startsWith(WEBSOCKETS_METRIC))
                return (int) Double.parseDouble(line.substring(WEBSOCKETS_METRIC.length()));
        throw new IOException("/metrics does not contain the metric " + WEBSOCKETS_METRIC.strip());
    }
}
