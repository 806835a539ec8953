package org.carrel.session.agent.monitor;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.carrel.cluster.view.Guest;
import org.carrel.domain.app.App;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.node.Guests;
import org.carrel.domain.node.NodeEvent;
import org.carrel.domain.user.Owner;
import org.carrel.launch.GuestSessions;
import org.carrel.launch.LocalProcesses.Activity;
import org.carrel.session.agent.state.AgentContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tracks guests. A guest is a user who signed in directly to an attached app's server, such as RStudio Server, without
/// going through Carrel.
///
/// Carrel measures the guests' resource usage periodically, and counts it toward the node's capacity. Carrel never
/// interferes with their processes.
public final class GuestMonitor {
    private static final Logger log = LoggerFactory.getLogger(GuestMonitor.class);
    /// When a guest requests a Carrel session, the guest's R process becomes that session. This is the time allowed
    /// for the transition, during which the process does not count as guest usage.
    private static final long EXPECTED_NANOS = Duration.ofSeconds(30).toNanos();
    /// The number of millicores in one percent of a core.
    private static final int MILLICORES_PER_PERCENT = 10;

    private final AgentContext agentContext;
    /// The usage history for each guest key. Only the session monitor's thread accesses this map.
    private Map<String, UsageHistory> histories = new HashMap<>();
    /// For each guest who is requesting a Carrel session on this node, the time of the latest request. The key is
    /// the guest's account name.
    private final Map<String, Long> expected = new ConcurrentHashMap<>();
    private volatile List<Guest> current = List.of();

    public GuestMonitor(AgentContext agentContext) {
        this.agentContext = agentContext;
    }

    public List<Guest> current() {
        return current;
    }

    /// Measures all guests. The session monitor calls this method with every sample.
    void sample() throws InterruptedException {
        List<Guest> found = new ArrayList<>();
        Map<String, UsageHistory> next = new HashMap<>();
        for (GuestSessions server : agentContext.capabilities(GuestSessions.class))
            for (GuestSessions.Guest one : guests(server)) {
                UsageHistory usageHistory = histories.getOrDefault(one.key(), new UsageHistory());
                usageHistory.add(one.usage(), System.nanoTime());
                next.put(one.key(), usageHistory);
                found.add(new Guest(
                        one.account(),
                        usageHistory.cpuPercent(),
                        one.usage().pssBytes(),
                        one.since(),
                        one.activity().filter(Activity::working).isPresent(),
                        one.activity().flatMap(Activity::project)));
            }
        histories = next;
        expected.values().removeIf(since -> System.nanoTime() - since > EXPECTED_NANOS);
        boolean shouldReport = !found.isEmpty() || !current.isEmpty();
        current = List.copyOf(found);
        if (shouldReport) reportUsage();
    }

    /// Records that the user is requesting a session on this node. The user may already have an R process from
    /// signing in directly to the app's server. That process will become the session, so its resources must not
    /// also count as guest usage.
    public void expect(Owner user, App app) throws InterruptedException {
        var account = app.attachment().flatMap(attached -> attached.accountOf(user));
        if (account.isEmpty()
                || current.stream().noneMatch(guest -> guest.account().equals(account.get()))) return;
        if (expected.put(account.get(), System.nanoTime()) == null) reportUsage();
    }

    private void reportUsage() throws InterruptedException {
        int count = 0;
        Resources used = Resources.NONE;
        for (Guest guest : current) {
            if (expected.containsKey(guest.account())) continue;
            count++;
            used = used.plus(
                    new Resources((int) Math.round(guest.cpuPercent() * MILLICORES_PER_PERCENT), guest.memoryBytes()));
        }
        agentContext.send(new NodeEvent.GuestsMeasured(new Guests(count, used)));
    }

    private static List<GuestSessions.Guest> guests(GuestSessions server) {
        try {
            return server.guests();
        } catch (IOException failure) {
            log.warn(
                    "could not list the users who signed in to an app directly" + " instead of through Carrel cause={}",
                    failure.toString());
            return List.of();
        }
    }
}
