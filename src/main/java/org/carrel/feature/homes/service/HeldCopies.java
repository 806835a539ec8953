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
import org.carrel.domain.home.HomeLabel;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.Owner;
import org.carrel.cluster.view.OtherNode;
import org.carrel.base.Troubles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Returns held copies to the users who own them. A former home becomes the home again if the user has none.
/// Otherwise, the files that differ from the present home go into a folder there, because only the user knows which
/// version counts.
final class HeldCopies {
    private static final Logger log = LoggerFactory.getLogger(HeldCopies.class);
    private static final Duration MAX_RETRY_DELAY = Duration.ofMinutes(10);
    /// Shorter failures are normal while a node starts, or while another transfer for the user is under way.
    private static final Duration REPORT_AFTER = Duration.ofMinutes(1);

    private final HomeCaretaker.Parts parts;
    private final HomeOwners owners;
    private final HomeProblems failures = new HomeProblems();
    private final Map<Owner, Failing> failing = new ConcurrentHashMap<>();

    private record Failing(Instant since, Instant last) {
        /// The delay grows with the time that the attempts have been failing.
        Instant retryAt() {
            Duration delay = Duration.between(since, last).dividedBy(2);
            return last.plus(delay.compareTo(MAX_RETRY_DELAY) < 0 ? delay : MAX_RETRY_DELAY);
        }
    }

    HeldCopies(HomeCaretaker.Parts parts) {
        this.parts = parts;
        this.owners = new HomeOwners(parts.accounts());
    }

    NodeName node() {
        return parts.me();
    }

    void returnAll(List<StoredCopy> all) throws IOException, InterruptedException {
        Set<Owner> heirs = new HashSet<>();
        for (StoredCopy held : all) {
            // An administrator has deleted the directory.
            if (!held.exists()) parts.copies().relabel(held, HomeLabel.NONE);
            Optional<Owner> heir = owners.heirOf(held).filter(_ -> held.exists());
            if (heir.isEmpty()) continue;
            heirs.add(heir.get());
            Failing earlier = failing.get(heir.get());
            if (earlier == null || !parts.time().instant().isBefore(earlier.retryAt()))
                attempt(heir.get(), () -> giveBack(held, heir.get()));
        }
        failures.retain(heirs::contains);
        failing.keySet().retainAll(heirs);
    }

    private void giveBack(StoredCopy held, Owner heir) throws IOException, InterruptedException {
        if (parts.local().isEmpty()) {
            bringBack(held, heir);
            return;
        }
        LocalHomes homes = parts.local().get();
        if (homes.isChanging(heir)) return;
        Optional<NodeName> home = homes.registry().of(heir);
        Optional<Replicator> replicator = parts.replicator().filter(Replicator::canSend);
        // A replica waits for the home, which is probably held on another node and is more recent.
        boolean wasHome =
                held.label().lineage().isPresent() && held.label().transfer().isEmpty();
        if (home.isEmpty()) {
            if (wasHome) homes.replaceDirectory(heir, parts.copies(), () -> bringBack(held, heir));
        } else if (homes.registry().isHere(heir)
                && !parts.copies().find(heir, StoredCopy.Kind.HOME).exists()) {
            if (wasHome) bringBack(held, heir);
        } else if (replicator.isPresent()) {
            if (isReachable(home.get())) queue(replicator.get(), held, heir, home.get());
        } else if (homes.registry().isHere(heir)) bringBack(held, heir);
        else
            throw new IOException(
                    "this node does not replicate home directories, so it cannot send files to " + home.get());
    }

    private boolean isReachable(NodeName node) {
        OtherNode other = parts.views().current().others().get(node);
        return node.equals(parts.me()) || other != null && other.state() != OtherNode.State.UNREACHABLE;
    }

    private void bringBack(StoredCopy held, Owner heir) throws IOException, InterruptedException {
        String name = OwnReplicas.folderName(parts.me(), parts.time().instant());
        Optional<String> folder =
                parts.copies().bringBack(held, heir, owners.current(heir).orElseThrow(), name);
        failures.remove(heir);
        log.info(
                "moved files back into a home directory after they had"
                        + " been set aside user={} former_name={} folder=\"{}\"",
                heir,
                held.user(),
                folder.orElse(""));
    }

    private void queue(Replicator replicator, StoredCopy held, Owner heir, NodeName home) {
        replicator.queue().add(heir, () -> {
            try {
                attempt(heir, () -> {
                    replicator.sendBack(held, heir, home);
                    parts.copies().relabel(held, HomeLabel.NONE);
                    failures.remove(heir);
                });
            } catch (InterruptedException closing) {
                Thread.currentThread().interrupt();
            }
        });
    }

    private void attempt(Owner heir, Rounds.Task task) throws InterruptedException {
        try {
            task.run();
        } catch (IOException | RuntimeException failed) {
            log.warn(
                    "could not move files back into a home directory"
                            + " after they had been set aside user={} cause={}",
                    heir,
                    failed.toString());
            Instant now = parts.time().instant();
            Failing state = failing.merge(heir, new Failing(now, now), (first, _) -> new Failing(first.since(), now));
            if (now.isBefore(state.since().plus(REPORT_AFTER))) return;
            failures.put(
                    heir,
                    new HomeProblems.Problem(
                            "could not return the files of ",
                            " that are set aside on " + parts.me() + ": " + failed.getMessage(),
                            "Carrel will retry. The files are in `.aside.USER.TIME`, next to the home directories on "
                                    + parts.me()));
        }
    }

    List<Troubles.Trouble> present() {
        return failures.present();
    }
}
