package org.carrel.feature.homes.service;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.carrel.base.Alert;
import org.carrel.base.AlertType;
import org.carrel.base.Loop;
import org.carrel.base.Threads;
import org.carrel.cluster.view.OtherNode;
import org.carrel.domain.home.HomeLabel;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.Owner;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Gives users back the home directories and replicas that Carrel has set aside.
///
/// If the user has no home directory, the former one is reinstated. Otherwise, the files that differ go into a folder
/// in the current home directory. Only the user knows which version of a file is correct.
final class HeldCopies {
    private static final AlertType NOT_RETURNED = AlertType.warning(
            "files.return-failed",
            "could not return the files of {users} that are set aside on {node}: {cause}",
            "Carrel will retry. The files are in `.aside.USER.TIME`, next to the home directories on {node}");

    private static final Logger log = LoggerFactory.getLogger(HeldCopies.class);
    private static final Duration MAX_RETRY_DELAY = Duration.ofMinutes(10);
    /// If returning a user's files keeps failing for this long, administrators are alerted. Brief failures are
    /// normal while a node starts, or while another transfer for the user is running.
    private static final Duration REPORT_AFTER = Duration.ofMinutes(1);

    private final HomeReconciler.Parts parts;
    private final HomeOwners owners;
    private final HomeProblems failures = new HomeProblems();
    private final Map<Owner, Failing> failing = new ConcurrentHashMap<>();

    private record Failing(Instant since, Instant last) {
        /// Returns when to try again. The delay is half as long as the failures have lasted, up to
        /// `MAX_RETRY_DELAY`.
        Instant retryAt() {
            Duration delay = Duration.between(since, last).dividedBy(2);
            return last.plus(delay.compareTo(MAX_RETRY_DELAY) < 0 ? delay : MAX_RETRY_DELAY);
        }
    }

    HeldCopies(HomeReconciler.Parts parts) {
        this.parts = parts;
        this.owners = new HomeOwners(parts.accounts());
    }

    void returnAll(List<StoredCopy> all) throws IOException, InterruptedException {
        Set<Owner> recipients = new HashSet<>();
        for (StoredCopy held : all) {
            // An administrator has deleted the directory.
            if (!held.exists()) parts.copies().relabel(held, HomeLabel.NONE);
            Optional<Owner> recipient =
                    owners.recipientOf(held).filter(_ -> held.exists() && !isLocalSnapshot(held.label(), parts.me()));
            if (recipient.isEmpty()) continue;
            recipients.add(recipient.get());
            Failing earlier = failing.get(recipient.get());
            if (earlier == null || !parts.time().instant().isBefore(earlier.retryAt()))
                attempt(recipient.get(), () -> returnCopy(held, recipient.get()));
        }
        failures.retain(recipients::contains);
        failing.keySet().retainAll(recipients);
    }

    /// A copy from `LocalSnapshots` is only an earlier version of a home directory that is returned itself.
    static boolean isLocalSnapshot(HomeLabel label, NodeName me) {
        return label.lineage().isEmpty()
                && label.transfer().filter(it -> it.from().equals(me)).isPresent();
    }

    private void returnCopy(StoredCopy held, Owner recipient) throws IOException, InterruptedException {
        if (parts.local().isEmpty()) {
            restoreLocally(held, recipient);
            return;
        }
        LocalHomes homes = parts.local().get();
        if (homes.isChanging(recipient)) return;
        Optional<NodeName> home = homes.registry().of(recipient);
        Optional<Replicator> replicator = parts.replicator().filter(Replicator::canSend);
        // A held replica does not become the home, because the former home is probably held on another node and is more
        // recent.
        boolean wasHome =
                held.label().lineage().isPresent() && held.label().transfer().isEmpty();
        if (home.isEmpty()) {
            if (wasHome) homes.replaceDirectory(recipient, parts.copies(), () -> restoreLocally(held, recipient));
        } else if (homes.registry().isHere(recipient)
                && !parts.copies().find(recipient, StoredCopy.Kind.HOME).exists()) {
            if (wasHome) restoreLocally(held, recipient);
        } else if (replicator.isPresent()) {
            if (isReachable(home.get())) queue(replicator.get(), held, recipient, home.get());
        } else if (homes.registry().isHere(recipient)) restoreLocally(held, recipient);
        else
            throw new IOException(
                    "this node does not replicate home directories, so it cannot send files to " + home.get());
    }

    private boolean isReachable(NodeName node) {
        OtherNode other = parts.views().current().others().get(node);
        return node.equals(parts.me()) || other != null && other.state() != OtherNode.State.UNREACHABLE;
    }

    private void restoreLocally(StoredCopy held, Owner recipient) throws IOException, InterruptedException {
        String name = DivergedCopyReceiver.folderName(parts.me(), parts.time().instant());
        Optional<String> folder = parts.additions()
                .add(
                        recipient,
                        () -> parts.copies()
                                .returnToUser(held, recipient, owners.requireOwner(recipient, held.label()), name));
        failures.remove(recipient);
        log.info(
                "moved files back into a home directory after they had"
                        + " been set aside user={} former_name={} folder=\"{}\"",
                recipient,
                held.user(),
                folder.orElse(""));
    }

    private void queue(Replicator replicator, StoredCopy held, Owner recipient, NodeName home) {
        Loop.Task sendBack = () -> {
            replicator.sendBack(held, recipient, home);
            parts.copies().relabel(held, HomeLabel.NONE);
            failures.remove(recipient);
        };
        replicator.queue().add(recipient, Threads.untilInterrupted(() -> attempt(recipient, sendBack)));
    }

    private void attempt(Owner recipient, Loop.Task task) throws InterruptedException {
        try {
            task.run();
        } catch (IOException | RuntimeException failed) {
            log.warn(
                    "could not move files back into a home directory"
                            + " after they had been set aside user={} cause={}",
                    recipient,
                    failed.toString());
            Instant now = parts.time().instant();
            Failing state =
                    failing.merge(recipient, new Failing(now, now), (first, _) -> new Failing(first.since(), now));
            if (now.isBefore(state.since().plus(REPORT_AFTER))) return;
            failures.put(
                    recipient, HomeProblems.Problem.of(NOT_RETURNED, "node", parts.me(), "cause", failed.getMessage()));
        }
    }

    List<Alert> alerts() {
        return failures.alerts();
    }
}
