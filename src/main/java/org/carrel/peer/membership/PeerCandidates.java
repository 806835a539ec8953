package org.carrel.peer.membership;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.membership.Candidate;
import org.carrel.domain.membership.Island;
import org.carrel.domain.membership.JoinKnowledge.ProbeStatus;
import org.carrel.domain.membership.JoinKnowledge.ReceivedClaim;
import org.carrel.domain.membership.MembershipClaim;

/// Tracks peer candidates, the addresses that may belong to other nodes, and the results of probing them. This class is
/// thread-safe.
///
/// Configured and authenticated candidates are never evicted. Unverified candidates are limited to 256, because anyone
/// on the network can announce them. At the limit, a new candidate replaces the oldest one that has never responded.
final class PeerCandidates {
    static final int MAX_UNVERIFIED = 256;
    static final int MAX_KNOWN = 1_000;

    private static final class Entry {
        boolean configured;
        boolean known;
        boolean authenticated;
        boolean pending;
        int failedProbes;
        Optional<Long> probedAt = Optional.empty();

        boolean isUnverified() {
            return !configured && !known && !authenticated;
        }
    }

    /// The maximum gap between two membership reports from a node. After a longer gap, the node's member list
    /// counts as changed, even if both reports are equal.
    private static final long MAX_CLAIM_GAP_NANOS = Duration.ofSeconds(15).toNanos();

    /// The latest membership report received from a node.
    /// @param since when the node began to report its current list of cluster members
    private record ClaimRecord(MembershipClaim claim, long at, long since) {}

    private final Map<Candidate, Entry> entries = new LinkedHashMap<>();
    private final Map<String, ClaimRecord> claims = new HashMap<>();
    private long newestAt = System.nanoTime();
    private long evictedCount;
    private long version;

    /// Replaces the set of candidates that the administrator has configured.
    synchronized void setConfigured(List<Candidate> configured) {
        Set<Candidate> all = new HashSet<>(configured);
        entries.forEach((candidate, entry) -> entry.configured = all.contains(candidate));
        for (Candidate candidate : configured) if (hasRoom()) add(candidate).configured = true;
    }

    /// Adds the peers that this node knew before it restarted.
    synchronized void addSaved(List<Candidate> peers) {
        for (Candidate candidate : peers) if (hasRoom()) add(candidate).known = true;
    }

    /// Adds a candidate from an unauthenticated network announcement.
    synchronized void addDiscovered(Candidate candidate) {
        if (entries.containsKey(candidate)) return;
        List<Candidate> unverified = new ArrayList<>();
        entries.forEach((other, entry) -> {
            if (entry.isUnverified() && !entry.pending) unverified.add(other);
        });
        if (unverified.size() >= MAX_UNVERIFIED) {
            evictedCount++;
            entries.remove(unverified.getFirst());
        }
        add(candidate);
    }

    private boolean hasRoom() {
        return entries.size() < MAX_KNOWN + MAX_UNVERIFIED;
    }

    private Entry add(Candidate candidate) {
        return entries.computeIfAbsent(candidate, _ -> {
            newestAt = System.nanoTime();
            version++;
            return new Entry();
        });
    }

    synchronized void onProbeStarted(Candidate candidate) {
        Entry entry = entries.get(candidate);
        if (entry == null) return;
        entry.pending = true;
        entry.probedAt = Optional.of(System.nanoTime());
    }

    /// Records the result of a probe.
    /// @param claim the candidate's response, or empty if it did not respond
    synchronized void onProbeFinished(Candidate candidate, Optional<MembershipClaim> claim) {
        Entry entry = entries.get(candidate);
        if (entry != null) {
            entry.pending = false;
            entry.failedProbes = claim.isPresent() ? 0 : entry.failedProbes + 1;
            if (claim.isPresent()) entry.authenticated = true;
        }
        claim.ifPresent(this::recordClaim);
    }

    /// Records a probe received from an authenticated node, and adds that node as a candidate.
    synchronized void onProbeReceived(MembershipClaim requester) {
        recordClaim(requester);
        if (entries.containsKey(requester.peer()) || !hasRoom()) return;
        add(requester.peer()).authenticated = true;
    }

    /// Resets the failure counts, so that unresponsive candidates are probed again soon.
    synchronized void resetFailures() {
        entries.values().forEach(entry -> entry.failedProbes = 0);
    }

    private void recordClaim(MembershipClaim claim) {
        if (claims.size() >= MAX_KNOWN && !claims.containsKey(claim.address())) return;
        long now = System.nanoTime();
        ClaimRecord last = claims.get(claim.address());
        long since = now;
        if (last != null
                && now - last.at() <= MAX_CLAIM_GAP_NANOS
                && members(claim).equals(members(last.claim()))) since = last.since();
        version++;
        claims.put(claim.address(), new ClaimRecord(claim, now, since));
    }

    private static Optional<Set<String>> members(MembershipClaim claim) {
        return claim.island().map(Island::members);
    }

    /// Returns a number that increases whenever a candidate is added or a claim is received.
    synchronized long version() {
        return version;
    }

    /// Returns the time since the most recent candidate was added.
    synchronized Duration timeSinceNewCandidate() {
        return Duration.ofNanos(System.nanoTime() - newestAt);
    }

    /// Returns the candidates and their probe state.
    /// @param excluded the peer addresses of current members, which need no probing
    synchronized Map<Candidate, ProbeStatus> candidates(Set<Candidate> excluded) {
        long now = System.nanoTime();
        Map<Candidate, ProbeStatus> all = new HashMap<>();
        entries.forEach((candidate, entry) -> {
            if (excluded.contains(candidate)) return;
            Optional<Duration> sinceProbe = entry.probedAt.map(at -> Duration.ofNanos(now - at));
            all.put(candidate, new ProbeStatus(entry.known, entry.failedProbes, sinceProbe, entry.pending));
        });
        return all;
    }

    synchronized Map<String, ReceivedClaim> receivedClaims() {
        long now = System.nanoTime();
        claims.values()
                .removeIf(
                        received -> now - received.at() > Duration.ofMinutes(10).toNanos());
        Map<String, ReceivedClaim> all = new HashMap<>();
        claims.forEach((address, received) -> all.put(
                address,
                new ReceivedClaim(
                        received.claim(),
                        Duration.ofNanos(now - received.at()),
                        Duration.ofNanos(now - received.since()))));
        return all;
    }

    /// Returns the total number of candidates that have been evicted by newer ones.
    synchronized long evictedCount() {
        return evictedCount;
    }
}
