package org.carrel.feature.branches;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;
import org.carrel.cluster.claim.TaskClaim;
import org.carrel.cluster.store.NodeGroup;
import org.carrel.cluster.store.RecordType;
import org.carrel.domain.app.Source;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.replication.Latest;
import org.carrel.session.agent.source.BranchCommits;

/// The replicated state of one app's branch. Only gateways write it, so an agent cannot choose the code that other
/// nodes run. The fields merge separately, so failed lookups on one side of a partition do not undo a deployment.
/// @param live the commit that new sessions use
/// @param head the newest known commit of the branch
/// @param requests the number of updates that administrators have requested
public record BranchRecord(
        Latest<Optional<String>> live, Latest<Optional<String>> head, Latest<Optional<Lookup>> lookup, long requests) {
    static final BranchRecord NONE = new BranchRecord(
            Latest.initial(Optional.empty()), Latest.initial(Optional.empty()), Latest.initial(Optional.empty()), 0);
    private static final int MAX_RECORDS = 10_000;
    private static final Duration RETRY_INTERVAL = Duration.ofMinutes(1);

    static final RecordType<BranchRecord> TYPE = RecordType.of(
                    "branches", BranchRecord.class, BranchRecord::merged, MAX_RECORDS)
            .readBy(NodeGroup.ALL_NODES)
            .validIf((_, record) -> Stream.of(record.live, record.head)
                    .flatMap(it -> it.value().stream())
                    .allMatch(Source::isCommit));

    /// The latest attempt to find the branch's newest commit.
    /// @param requests the number of requested updates when the attempt started
    public record Lookup(String node, Instant at, long requests, Optional<String> error) {}

    BranchCommits commits() {
        return new BranchCommits(live.value(), head.value(), requests);
    }

    /// Returns the commit that is waiting to become live.
    Optional<String> candidate() {
        return head.value().equals(live.value()) ? Optional.empty() : head.value();
    }

    Optional<TaskClaim> claim() {
        return lookup.value()
                .map(it -> TaskClaim.heldBy(new NodeName(it.node()))
                        .failedIf(it.error().isPresent()));
    }

    Optional<String> lookupError() {
        return lookup.value().flatMap(Lookup::error);
    }

    /// Returns whether the branch is new or an administrator is waiting for a lookup.
    boolean isLookupRequested() {
        return lookup.value().filter(it -> it.requests() >= requests).isEmpty();
    }

    boolean isLookupDue(Source.Branch branch, Instant now) {
        if (isLookupRequested()) return true;
        // A time in the future comes from a wrong clock, and must not stop the updates.
        Duration age = Duration.between(lookup.value().orElseThrow().at(), now).abs();
        return branch.interval().filter(it -> age.compareTo(it) >= 0).isPresent()
                || lookupError().isPresent() && age.compareTo(RETRY_INTERVAL) >= 0;
    }

    BranchRecord withRequest() {
        return new BranchRecord(live, head, lookup, requests + 1);
    }

    BranchRecord withLookup(Lookup attempt, Optional<String> found, String writer) {
        return new BranchRecord(
                live,
                head.setAt(attempt.at(), found.or(head::value), writer),
                lookup.set(Optional.of(attempt), writer),
                requests);
    }

    BranchRecord withLive(String commit, String writer) {
        return new BranchRecord(live.set(Optional.of(commit), writer), head, lookup, requests);
    }

    BranchRecord merged(BranchRecord other) {
        return new BranchRecord(
                live.merged(other.live),
                head.merged(other.head),
                lookup.merged(other.lookup),
                Math.max(requests, other.requests));
    }
}
