package org.carrel.feature.homes.service;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.carrel.base.Alert;
import org.carrel.base.AlertType;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.view.Views;
import org.carrel.domain.home.Lineage;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocations.Entry;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Owner;
import org.carrel.feature.homes.model.HomeCheck;
import org.carrel.feature.homes.model.HomeCheck.Verdict;
import org.carrel.feature.homes.service.HomeProblems.Problem;
import org.carrel.feature.homes.service.HomeService.Answer;
import org.carrel.feature.homes.service.ReplicaService.Replica;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Compares this node's homes with their replicas, and recovers a missing or outdated home from a replica. `HomeCheck`
/// makes the decision. Only the `Replicator`'s thread checks homes.
final class HomeRecovery {
    private static final AlertType RECOVERED = AlertType.warning(
            "files.recovered",
            "the files of {users} were missing or outdated on {node}, and"
                    + " were recovered from the replica on {holder}",
            "This is expected if you replaced the disk of {node} or restored it from a backup."
                    + " Otherwise, check the disk. This notice disappears after a day");
    private static final AlertType FAILED = AlertType.error(
                    "files.recovery-failed",
                    "the files of {users} are missing or outdated on {node}, and could not be"
                            + " recovered from the replica on {holder}: {cause}",
                    "Carrel will retry. If {holder} runs an earlier version of Carrel, upgrade that node")
            .per("users");
    private static final AlertType WAITING = AlertType.error(
            "files.recovery-waiting",
            "the files of {users} are missing on {node}, and a node that may have their replica is not responding",
            "Start the nodes that are not responding. To continue with an empty home directory"
                    + " instead, run `carrel home move USER NODE --without-files`");
    private static final AlertType LOST = AlertType.error(
                    "files.lost",
                    "the files of {users} are missing on {node} and have no replica",
                    "Restore the files from a backup, or accept the loss with `carrel home move {users} {node}"
                            + " --without-files`. Until then, backups can count as incomplete, and a new session starts"
                            + " with an empty home directory")
            .per("users");

    private static final Logger log = LoggerFactory.getLogger(HomeRecovery.class);
    /// How long the notice about a recovery is shown to administrators.
    private static final Duration NOTICE_TIME = Duration.ofDays(1);

    private final LocalHomes homes;
    private final LocalReplicaService localReplicas;
    private final ReplicaSurvey survey;
    private final NodeId me;
    private final Views views;
    private final Nodes nodes;
    private final HomeProblems problems = new HomeProblems();
    private final HomeProblems notices = new HomeProblems();
    private final Map<Owner, Instant> recoveredAt = new HashMap<>();
    /// The nodes whose replicas became home directories during the current round of checks.
    private final Set<NodeName> newHomes = new HashSet<>();

    HomeRecovery(
            LocalHomes homes,
            LocalReplicaService localReplicas,
            ReplicaSurvey survey,
            NodeId me,
            Views views,
            Nodes nodes) {
        this.homes = homes;
        this.localReplicas = localReplicas;
        this.survey = survey;
        this.me = me;
        this.views = views;
        this.nodes = nodes;
    }

    /// @return whether the home may be replicated
    boolean check(StoredCopy home, Entry location, boolean isInUse, Instant now) throws InterruptedException {
        Owner user = home.user();
        boolean isExpected = homes.gate().isNotCreatedYet(home);
        HomeCheck check = new HomeCheck(homes.me(), home, replicas(user), isInUse, survey.allResponded());
        Verdict verdict = check.verdict();
        Optional<Problem> problem = switch (verdict) {
            case Verdict.Good(), Verdict.DoNotReplicate() -> Optional.empty();
            case Verdict.Recover(var holder) -> recover(user, location, holder, check.unfinishedMove(), now);
            case Verdict.Wait() -> isExpected ? Optional.empty() : Optional.of(waiting());
            case Verdict.Lost() -> isExpected ? Optional.empty() : Optional.of(lost());
        };
        problems.set(user, problem);
        Optional<String> blockReason = Optional.empty();
        if (verdict instanceof Verdict.Recover) blockReason = Optional.of(beingRecovered(user));
        else if (verdict instanceof Verdict.Wait && !isExpected)
            blockReason = Optional.of("the home directory of " + user + " is missing on " + homes.me()
                    + ", and a server that may have its replica is not responding; try again later");
        homes.gate().record(user, location, blockReason);
        return verdict instanceof Verdict.Good;
    }

    private List<HomeCheck.Replica> replicas(Owner user) {
        Map<NodeName, Replica> all = survey.replicasOf(user);
        localReplicas.stored().of(user).ifPresent(replica -> all.put(homes.me(), replica));
        List<HomeCheck.Replica> owned = new ArrayList<>();
        all.forEach((holder, replica) -> {
            if (homes.registry().owners().owns(user, replica.label()))
                owned.add(new HomeCheck.Replica(
                        holder, replica.home(), replica.at(), replica.label(), replica.isEmpty()));
        });
        return owned;
    }

    private static String beingRecovered(Owner user) {
        return "the home directory of " + user + " is being recovered from its replica; try again in a minute";
    }

    private Optional<Problem> recover(
            Owner user, Entry location, NodeName holder, Optional<Lineage> unfinishedMove, Instant now)
            throws InterruptedException {
        if (!homes.close(user, Message.plain(beingRecovered(user)))) return Optional.empty();
        try {
            if (homes.inUse(views.current()).contains(user)) return Optional.empty();
            // A move may have ended since the disk was read.
            if (!homes.registry().entry(user).equals(Optional.of(location))) return Optional.empty();
            if (unfinishedMove.isPresent()) {
                localReplicas.takeOver(user, unfinishedMove.get(), () -> {});
                log.info("finished an interrupted move of a home directory user={}", user);
                return Optional.empty();
            }
            Answer<Replica> answer = holder.equals(homes.me())
                    ? localReplicas.promote(user)
                    : nodes.at(holder).api(ReplicaService.class).recover(user, me);
            if (answer instanceof Answer.Refused<Replica>(var reason))
                return Optional.of(failed(holder, reason.text()));
            log.warn("recovered a missing or outdated home directory from its replica user={} node={}", user, holder);
            newHomes.add(holder);
            recoveredAt.put(user, now);
            notices.put(user, recovered(holder));
            return Optional.empty();
        } catch (IOException failed) {
            return Optional.of(failed(holder, String.valueOf(failed.getMessage())));
        } finally {
            homes.reopen(user);
        }
    }

    /// Ends a round of checks.
    /// @return the other nodes that took over a home directory in this round. The caller should fetch the new
    ///     locations from them
    Set<NodeName> finishRound(Instant now) {
        problems.retain(homes.registry()::isHere);
        recoveredAt.values().removeIf(at -> at.plus(NOTICE_TIME).isBefore(now));
        notices.retain(recoveredAt::containsKey);
        Set<NodeName> changed = new HashSet<>(newHomes);
        changed.remove(homes.me());
        newHomes.clear();
        return changed;
    }

    List<Alert> alerts() {
        return Stream.concat(problems.alerts().stream(), notices.alerts().stream())
                .toList();
    }

    private Problem recovered(NodeName holder) {
        return Problem.of(RECOVERED, "node", homes.me(), "holder", holder);
    }

    private Problem failed(NodeName holder, String reason) {
        return Problem.of(FAILED, "node", homes.me(), "holder", holder, "cause", reason);
    }

    private Problem waiting() {
        return Problem.of(WAITING, "node", homes.me());
    }

    private Problem lost() {
        return Problem.of(LOST, "node", homes.me());
    }
}
