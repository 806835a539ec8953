package org.carrel.feature.homes.service;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.carrel.base.Alert;
import org.carrel.base.AlertType;
import org.carrel.base.Threads;
import org.carrel.cluster.Nodes;
import org.carrel.domain.home.HomeLabel;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.Owner;
import org.carrel.feature.homes.service.HomeProblems.Problem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Replicates the former homes that sessions on this node still use. The replica goes to the current home node,
/// because that node stores no other replica for the user (ADR 134).
final class FormerHomeUpdates {
    private static final AlertType FAILED = AlertType.error(
            "files.former-home-unprotected",
            "could not replicate the former home directory of {users} that a session on {node} still uses: {cause}",
            "Carrel will retry. Ask the users to stop the session on {node}. If {home} runs an earlier version of"
                    + " Carrel, upgrade that node");

    private static final Logger log = LoggerFactory.getLogger(FormerHomeUpdates.class);

    private final LocalHomes homes;
    private final String boot;
    private final ReplicaSender sender;
    private final TransferQueue queue;
    private final Duration every;
    private final Nodes nodes;
    private final Map<Owner, Instant> lastAttempt = new ConcurrentHashMap<>();
    private final HomeProblems failures = new HomeProblems();

    FormerHomeUpdates(
            LocalHomes homes, String boot, ReplicaSender sender, TransferQueue queue, Duration every, Nodes nodes) {
        this.homes = homes;
        this.boot = boot;
        this.sender = sender;
        this.queue = queue;
        this.every = every;
        this.nodes = nodes;
    }

    /// @param onDisk all home directories on this node, whether current or not
    void update(Collection<StoredCopy> onDisk, Set<Owner> inUse, Instant now) {
        Set<Owner> former = new HashSet<>();
        for (StoredCopy copy : onDisk) {
            Owner user = copy.user();
            Optional<NodeName> home = homes.registry().of(user).filter(node -> !node.equals(homes.me()));
            if (home.isEmpty() || !inUse.contains(user) || !holdsWork(copy)) continue;
            former.add(user);
            boolean isDue = lastAttempt.getOrDefault(user, Instant.MIN).isBefore(now.minus(every));
            if (isDue) queue.add(user, Threads.untilInterrupted(() -> send(copy, home.orElseThrow(), now)));
        }
        lastAttempt.keySet().retainAll(former);
        failures.retain(former::contains);
    }

    private boolean holdsWork(StoredCopy copy) {
        return copy.content() == StoredCopy.Content.FILES
                && copy.label().lineage().isPresent()
                && homes.registry().owners().owns(copy.user(), copy.label());
    }

    private void send(StoredCopy former, NodeName to, Instant now) throws InterruptedException {
        Owner user = former.user();
        lastAttempt.put(user, now);
        try {
            if (homes.isChanging(user)) return;
            sender.send(former.with(offeredLabel(former)), nodes.at(to).api(ReplicaService.class));
            failures.remove(user);
        } catch (IOException | RuntimeException failed) {
            Problem problem = Problem.of(FAILED, "node", homes.me(), "home", to, "cause", failed.getMessage());
            // The first failure is retried in the next round, because the nodes may just be reconnecting.
            if (failures.put(user, problem)) lastAttempt.remove(user);
            log.warn("could not replicate a former home directory user={} to={} cause={}", user, to, failed.toString());
        }
    }

    /// Returns the label under which a former home is replicated, and later returned. Equal lineages tell the
    /// receiver that the returned directory makes the replica obsolete.
    HomeLabel offeredLabel(StoredCopy former) {
        HomeLabel label = former.label();
        return label.lineage().map(it -> label.with(it.asFormerHome(boot))).orElse(label);
    }

    List<Alert> alerts() {
        return failures.alerts();
    }
}
