package org.carrel.feature.homes.model;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.home.HomeLabel;
import org.carrel.domain.home.Lineage;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.home.StoredCopy.Content;
import org.carrel.domain.machine.NodeName;

/// Decides whether a home directory is good or must be recovered from a replica. The check runs on the home node. A
/// missing, empty or outdated home directory never overwrites its replica.
/// @param replicas the replicas on the nodes that responded, including this node
/// @param isInUse whether a session is using the home directory. A directory in use cannot be replaced
/// @param allResponded whether all nodes that could have a replica responded
public record HomeCheck(NodeName node, StoredCopy home, List<Replica> replicas, boolean isInUse, boolean allResponded) {
    /// @param holder the node that stores the replica
    /// @param source the node that sent the replica
    public record Replica(NodeName holder, NodeName source, Instant at, HomeLabel label, boolean isEmpty) {
        private long generation() {
            return label.lineage().map(Lineage::generation).orElse(0L);
        }
    }

    public sealed interface Verdict {
        /// Sessions can use the home, and it can be replicated.
        record Good() implements Verdict {}

        /// Sessions can use the home directory, but it must not be copied over an existing replica.
        record DoNotReplicate() implements Verdict {}

        /// The replica on the node `holder` must become the home before a session starts.
        record Recover(NodeName holder) implements Verdict {}

        /// The home directory is missing, and its replica may be on an unresponsive node. No session may start.
        record Wait() implements Verdict {}

        /// The home is missing and has no replica. The next session starts with an empty home.
        record Lost() implements Verdict {}
    }

    public HomeCheck {
        replicas = List.copyOf(replicas);
    }

    public Verdict verdict() {
        Optional<Replica> better = replicas.stream()
                .filter(this::isBetter)
                .max(Comparator.comparingLong(Replica::generation)
                        .thenComparing(Replica::at)
                        .thenComparing(replica -> replica.holder().value()));
        // A home that is in use contains new work even if a replica is newer. The home is replicated, and the files of
        // the newer replica are returned to the user.
        if (isInUse && home.content() == Content.FILES) return new Verdict.Good();
        if (better.isPresent() && !isInUse)
            return new Verdict.Recover(better.get().holder());
        if (!home.exists()) {
            if (isInUse) return new Verdict.DoNotReplicate();
            return allResponded ? new Verdict.Lost() : new Verdict.Wait();
        }
        boolean wouldEraseFiles = home.content() == Content.EMPTY
                && replicas.stream()
                        .anyMatch(replica ->
                                !replica.isEmpty() && !replica.label().divergesFrom(home.label()));
        return wouldEraseFiles ? new Verdict.DoNotReplicate() : new Verdict.Good();
    }

    /// Returns the lineage of this node's replica, if a move has written it and was interrupted just before the
    /// replica became the home. The source's former home is then equally new, and no disk has failed.
    public Optional<Lineage> unfinishedMove() {
        if (isInUse || home.label().lineage().isPresent()) return Optional.empty();
        return replicas.stream()
                .filter(own -> own.holder().equals(node) && !own.source().equals(node))
                .filter(own -> own.label()
                        .transfer()
                        .filter(HomeLabel.Transfer::isOfMove)
                        .isPresent())
                .flatMap(own -> own.label().lineage().stream())
                .filter(own -> replicas.stream()
                        .flatMap(it -> it.label().lineage().stream())
                        .allMatch(own::includes))
                .findFirst();
    }

    private boolean isBetter(Replica replica) {
        // COMPAT(c597d6f5): An unlabeled replica is stored by an earlier version of Carrel, which reports neither the
        // replica's age nor its content.
        if (replica.label().equals(HomeLabel.NONE)) return !home.exists();
        // A move was interrupted before its files took the place of a directory that an app without files has left.
        if (replica.holder().equals(node)
                && !replica.isEmpty()
                && replica.label().outranks(home.label())) return true;
        return switch (home.content()) {
            case MISSING -> true;
            case EMPTY ->
                !replica.isEmpty() && (isOfThisHome(replica) || replica.source().equals(node));
            case FILES -> !replica.isEmpty() && (replica.label().isNewerThan(home.label()) || wasReplaced(replica));
        };
    }

    private boolean isOfThisHome(Replica replica) {
        return replica.label()
                .lineage()
                .map(Lineage::home)
                .equals(home.label().lineage().map(Lineage::home));
    }

    /// Returns whether the home directory lost its history after this node sent the replica. COMPAT(c597d6f5): This
    /// happens when a backup from an earlier Carrel version is restored over the directory.
    private boolean wasReplaced(Replica replica) {
        return replica.source().equals(node)
                && replica.generation() > 0
                && home.label().lineage().map(Lineage::generation).orElse(0L) == 0;
    }
}
