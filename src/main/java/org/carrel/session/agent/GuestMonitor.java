package org.carrel.session.agent;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.carrel.domain.app.App;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.node.Guests;
import org.carrel.domain.node.NodeEvent;
import org.carrel.domain.user.Owner;
import org.carrel.launch.Launcher;
import org.carrel.launch.Launcher.Activity;
import org.carrel.cluster.view.Guest;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Who works on this node beside its sessions, in a server that we attach to: measured with every sample, told to
/// whoever decides about room, and otherwise left alone.
final class GuestMonitor {
    private static final Logger log = LoggerFactory.getLogger(GuestMonitor.class);
    /// from the question for room until the session has its program
    private static final long EXPECTED_NANOS = Duration.ofSeconds(30).toNanos();
    /// of a core
    private static final int MILLIS_A_PERCENT = 10;

    private final AgentParts agentParts;
    /// by their keys; the observer's alone
    private Map<String, UsageHistory> histories = new HashMap<>();
    /// accounts whose users ask for a session here, and when they did
    private final Map<String, Long> expected = new ConcurrentHashMap<>();
    private volatile List<Guest> present = List.of();

    GuestMonitor(AgentParts agentParts) {
        this.agentParts = agentParts;
    }

    List<Guest> present() {
        return present;
    }

    /// With every sample, by the observer.
    void look() throws InterruptedException {
        List<Guest> found = new ArrayList<>();
        Map<String, UsageHistory> next = new HashMap<>();
        for (Launcher launcher : agentParts.launchers())
            for (Launcher.Guest one : guests(launcher)) {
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
        boolean news = !found.isEmpty() || !present.isEmpty();
        present = List.copyOf(found);
        if (news) tell();
    }

    /// This user asks for a session here. Where their R runs already that one will be it, so it isn't counted beside
    /// it.
    void expect(Owner user, App app) throws InterruptedException {
        var account = app.attachment().flatMap(attached -> attached.accountOf(user));
        if (account.isEmpty()
                || present.stream().noneMatch(guest -> guest.account().equals(account.get()))) return;
        if (expected.put(account.get(), System.nanoTime()) == null) tell();
    }

    private void tell() throws InterruptedException {
        int number = 0;
        Resources take = Resources.NONE;
        for (Guest guest : present) {
            if (expected.containsKey(guest.account())) continue;
            number++;
            take = take.plus(
                    new Resources((int) Math.round(guest.cpuPercent() * MILLIS_A_PERCENT), guest.memoryBytes()));
        }
        agentParts.reports().tell(new NodeEvent.Measured(new Guests(number, take)));
    }

    private static List<Launcher.Guest> guests(Launcher launcher) {
        try {
            return launcher.guests();
        } catch (IOException unseen) {
            log.warn(
                    "could not list the users who signed in to an app directly"
                            + " instead of through Carrel launcher={} cause={}",
                    launcher.name(),
                    unseen.toString());
            return List.of();
        }
    }
}
