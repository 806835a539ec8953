package org.carrel.peer.membership;

import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.carrel.base.Cadence;
import org.carrel.base.Threads;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.View;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.membership.AbsentMembers;
import org.carrel.domain.membership.Candidate;
import org.carrel.domain.membership.ClusterFormation;
import org.carrel.domain.membership.Island;
import org.carrel.domain.membership.JoinKnowledge;
import org.carrel.domain.membership.JoinKnowledge.ReceivedClaim;
import org.carrel.domain.membership.JoinPlan;
import org.carrel.domain.membership.JoinPlan.Move;
import org.carrel.domain.membership.MembershipClaim;
import org.carrel.peer.membership.PekkoCluster.MemberInfo;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One run of the membership service, which lasts from the start of the Pekko cluster system to its shutdown.
///
/// Each tick collects the current state and carries out the decision of `ClusterFormation`. Ticks run on the
/// `Membership` thread: four times a second while joining, once a second as a member, and whenever the member list
/// changes.
final class MembershipRun {
    private static final Logger log = LoggerFactory.getLogger(MembershipRun.class);
    private static final Duration TICK = Duration.ofMillis(250);
    private static final Duration MEMBER_TICK = Duration.ofSeconds(1);
    /// Pekko sends status changes at the full second and delivers them half a second later. A member ticks between the
    /// delivery and the next sending, so that changes wait little on either node.
    private static final Duration MEMBER_TICK_OFFSET = Duration.ofMillis(750);
    /// Values that change gradually, such as the load, are published at every second tick. The interval allows for
    /// jitter.
    private static final long PUBLISH_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(1900);
    /// The shorter publishing interval that applies when the agent's view has changed.
    private static final long PUBLISH_CHANGES_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(900);
    /// How often a settled member evaluates its candidates although none has changed. This lets old claims expire.
    private static final long SETTLED_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long SAVE_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final Duration LATE_HEARTBEAT = Duration.ofMillis(1500);
    /// A join attempt is repeated if it has not succeeded within this time.
    private static final long JOIN_RETRY_NANOS = TimeUnit.SECONDS.toNanos(6);

    private final Membership.Parts parts;
    private final PekkoCluster pekkoCluster;
    private final PhiFailureDetectors detectors;
    private final PeerCandidates candidates;
    private final MembershipFile membershipFile;
    private final PeerDiscovery peerDiscovery;
    private final InetAddress address;
    private final long minTimestamp;
    private final Candidate peerAddress;
    private final MemberStates memberStates;
    private final ReplacedMembers replacedMembers;
    private final NodeGossip nodeGossip = new NodeGossip();
    private final Set<NodeId> subscribed = new HashSet<>();
    private final Set<Candidate> ownPeerAddresses = ConcurrentHashMap.newKeySet();
    private final Map<String, String> contactedRuns = new HashMap<>();
    private volatile String island = "";
    private volatile boolean member;
    /// Whether the view lists the other members. A caller of `isMember` must not conclude that this node is alone.
    private volatile boolean hasView;

    private long since = System.nanoTime();
    private long joinedAt = System.nanoTime() - JOIN_RETRY_NANOS;
    private long publishedAt = System.nanoTime() - PUBLISH_INTERVAL_NANOS;
    private long publishedVersion;
    private long writtenAt = System.nanoTime();
    private long heartbeat;
    private Map<String, String> publishedEntries = Map.of();
    private String waitedFor = "";
    private boolean finished;
    private @Nullable Settled settled;

    /// The state in which this member had no candidate to probe and no claim to act on.
    private record Settled(List<MemberInfo> members, long candidatesVersion, long atNanos) {}

    MembershipRun(
            Membership.Parts parts,
            PekkoCluster pekkoCluster,
            PhiFailureDetectors detectors,
            PeerCandidates candidates,
            MembershipFile membershipFile,
            PeerDiscovery peerDiscovery,
            InetAddress address,
            long run) {
        this.parts = parts;
        this.pekkoCluster = pekkoCluster;
        this.detectors = detectors;
        this.candidates = candidates;
        this.membershipFile = membershipFile;
        this.peerDiscovery = peerDiscovery;
        this.address = address;
        this.minTimestamp = run << 32;
        memberStates = new MemberStates(parts.self().id(), parts.self().name(), detectors, parts.time());
        replacedMembers = new ReplacedMembers(candidates::receivedClaims);
        peerAddress = new Candidate(address.getHostAddress(), parts.self().peerPort());
        ownPeerAddresses.add(peerAddress);
    }

    boolean isMember() {
        return member && hasView;
    }

    String island() {
        return island;
    }

    Duration tickInterval() {
        return member ? Cadence.untilNext(MEMBER_TICK, MEMBER_TICK_OFFSET) : TICK;
    }

    /// Performs one tick.
    /// @return whether this run should continue
    boolean tick() throws IOException {
        if (pekkoCluster.isOver()) {
            log.info("the other nodes removed this node from the cluster island={}", island);
            return false;
        }
        peerDiscovery.poll();
        List<MemberInfo> members = pekkoCluster.members();
        if (isListedTwice(pekkoCluster.address(), members)) {
            log.info("the cluster still lists an earlier run of this node; joining again island={}", island);
            return false;
        }
        if (pekkoCluster.isMember() != member) onMembershipChanged();
        if (!isSettled(members)) formCluster(members);
        if (member) tickAsMember(members);
        return !finished;
    }

    /// Returns whether two runs have the same address, which can happen when a partition heals. Pekko monitors members
    /// by address, so it would wait for the ended run forever. The join requests of a new run remove both entries.
    static boolean isListedTwice(String address, List<MemberInfo> members) {
        return members.stream().filter(it -> it.address().equals(address)).count() > 1;
    }

    private boolean isSettled(List<MemberInfo> members) {
        return member
                && settled != null
                && settled.members().equals(members)
                && settled.candidatesVersion() == candidates.version()
                && System.nanoTime() - settled.atNanos() < SETTLED_INTERVAL_NANOS;
    }

    private void formCluster(List<MemberInfo> members) {
        long version = candidates.version();
        JoinKnowledge knowledge = collectKnowledge(members);
        execute(ClusterFormation.decide(knowledge), knowledge);
        if (member) reconcileIslandId();
        settled = ClusterFormation.isSettled(knowledge) ? new Settled(members, version, System.nanoTime()) : null;
    }

    private void onMembershipChanged() {
        member = !member;
        since = System.nanoTime();
        waitedFor = "";
        if (member)
            log.info(
                    "this node is a cluster member island={} members={}",
                    island,
                    pekkoCluster.members().size());
    }

    private JoinKnowledge collectKnowledge(List<MemberInfo> members) {
        Map<String, ReceivedClaim> claims = candidates.receivedClaims();
        Set<Candidate> inside = new HashSet<>(ownPeerAddresses);
        // Unreachable members remain candidates for probing. The cluster may have removed such a member, or the member
        // may have removed this node.
        Set<String> selves = members.stream()
                .filter(MemberInfo::reachable)
                .map(MemberInfo::self)
                .collect(Collectors.toSet());
        for (ReceivedClaim one : claims.values())
            if (selves.contains(one.claim().self())) inside.add(one.claim().peer());
        return new JoinKnowledge(
                claim(members),
                Duration.ofNanos(System.nanoTime() - since),
                peerDiscovery.isEchoAwaited(),
                candidates.timeSinceNewCandidate(),
                membershipFile.island(),
                candidates.candidates(inside),
                claims);
    }

    MembershipClaim claim() {
        return claim(pekkoCluster.members());
    }

    private MembershipClaim claim(List<MemberInfo> members) {
        List<MemberInfo> some = members.stream().limit(Island.MAX_MEMBERS).toList();
        Optional<Island> own = member && !some.isEmpty() && !island.isEmpty()
                ? Optional.of(new Island(
                        island,
                        Math.max(1, (int)
                                some.stream().filter(MemberInfo::reachable).count()),
                        some.getFirst().self(),
                        some.stream().map(MemberInfo::self).collect(Collectors.toSet())))
                : Optional.empty();
        return new MembershipClaim(
                parts.self().id(),
                parts.self().name(),
                parts.settings().name(),
                pekkoCluster.address(),
                pekkoCluster.runId(),
                peerAddress,
                own);
    }

    private void execute(JoinPlan joinPlan, JoinKnowledge knowledge) {
        for (Candidate candidate : joinPlan.toProbe()) probe(candidate, knowledge.self());
        boolean mayJoin = !member && System.nanoTime() - joinedAt >= JOIN_RETRY_NANOS;
        switch (joinPlan.move()) {
            case Move.Stay() -> {}
            case Move.Wait(var reason) -> {
                if (!reason.equals(waitedFor)) log.info("looking for other nodes; waiting for {}", reason);
                waitedFor = reason;
            }
            case Move.Join(var nodeAddress, var otherIsland) -> {
                if (mayJoin)
                    joinThrough(
                            Objects.requireNonNull(knowledge.receivedClaims().get(nodeAddress))
                                    .claim(),
                            otherIsland);
            }
            case Move.CreateCluster() -> {
                if (mayJoin) join(pekkoCluster.address(), UUID.randomUUID().toString());
            }
            case Move.Merge(var nodeAddress, var otherIsland) -> merge(nodeAddress, otherIsland);
        }
    }

    /// Asks a member to admit this node. If that member has restarted since an earlier attempt, it ignores this run
    /// until Pekko repeats its handshake. Starting a new run is quicker.
    private void joinThrough(MembershipClaim contact, Island target) {
        String earlier = contactedRuns.put(contact.address(), contact.self());
        if (earlier == null || earlier.equals(contact.self())) join(contact.address(), target.id());
        else finished = true;
    }

    private void join(String nodeAddress, String id) {
        joinedAt = System.nanoTime();
        island = id;
        log.info("joining the cluster address={} island={}", nodeAddress, id);
        pekkoCluster.join(nodeAddress);
    }

    /// Moves this node to another island (a separately formed part of the cluster). This method saves the island's
    /// ID and ends the current membership run. The next run joins that island.
    private void merge(String nodeAddress, Island otherIsland) {
        log.info(
                "the cluster is split; this node will leave its partition and join the"
                        + " other partition island={} other_island={} address={} reachable={}",
                island,
                otherIsland.id(),
                nodeAddress,
                otherIsland.reachable());
        save(Optional.of(otherIsland.id()), membershipFile.peers(), membershipFile.members());
        finished = true;
    }

    private void probe(Candidate candidate, MembershipClaim own) {
        candidates.onProbeStarted(candidate);
        Threads.start("probe " + candidate, () -> {
            Optional<MembershipClaim> answer = Optional.empty();
            try {
                MembershipClaim claim = parts.network().probes().ask(candidate, own);
                if (claim.node().equals(own.node())) ownPeerAddresses.add(candidate);
                else answer = Optional.of(claim);
            } catch (IOException | RuntimeException failure) {
                log.debug("could not probe peer peer={} cause={}", candidate, failure.toString());
            } finally {
                candidates.onProbeFinished(candidate, answer);
            }
        });
    }

    private void tickAsMember(List<MemberInfo> members) throws IOException {
        pekkoCluster.unblockRemovals();
        List<MemberInfo> replaced = replacedMembers.update(members, pekkoCluster.receivedGossip());
        members.forEach(this::subscribeTo);
        replaced.forEach(this::subscribeTo);
        Map<NodeName, OtherNode> others = memberStates.update(members, replaced, pekkoCluster.receivedGossip());
        long now = System.nanoTime();
        long version = parts.localViews().current().version();
        boolean publishDue = now - publishedAt
                >= (version == publishedVersion ? PUBLISH_INTERVAL_NANOS : PUBLISH_CHANGES_INTERVAL_NANOS);
        View shown = parts.views().current();
        if (needsNewView(shown.others(), others, publishDue)) parts.views().updateOthers(others);
        if (!shown.absent().isEmpty()) updateAbsent(others);
        hasView = true;
        if (publishDue) {
            publishedAt = now;
            publishedVersion = version;
            publishStatus(others);
            for (MemberInfo departed : departedMembers(members)) pekkoCluster.markDown(departed.address());
            if (parts.settings().address().isEmpty() && !AdvertisedAddress.isLocal(address)) {
                log.info("this node's address has changed old_address={}", address.getHostAddress());
                finished = true;
            }
        }
        if (now - writtenAt >= SAVE_INTERVAL_NANOS) {
            writtenAt = now;
            Set<NodeName> names = new HashSet<>(others.keySet());
            names.addAll(parts.views().current().absent());
            save(Optional.of(island), peerAddresses(others), names);
        }
    }

    private void subscribeTo(MemberInfo other) {
        if (!other.id().equals(parts.self().id()) && subscribed.add(other.id())) pekkoCluster.subscribeTo(other.id());
    }

    private void updateAbsent(Map<NodeName, OtherNode> others) {
        boolean hasRejoined = membershipFile.wasIn(island) && !others.isEmpty();
        parts.views()
                .updateAbsent(
                        absent -> AbsentMembers.remaining(absent, others.keySet(), peerAddresses(others), hasRejoined));
    }

    /// Returns whether the view must be replaced. Each view wakes all its readers, so a punctual heartbeat is no
    /// reason.
    /// @param withDetails whether to consider more than the nodes' states
    static boolean needsNewView(Map<NodeName, OtherNode> shown, Map<NodeName, OtherNode> latest, boolean withDetails) {
        if (shown.size() != latest.size()) return true;
        for (OtherNode now : latest.values()) {
            OtherNode before = shown.get(now.name());
            if (before == null || before.state() != now.state()) return true;
            if (withDetails && !hasSameDetails(before, now)) return true;
        }
        return false;
    }

    private static boolean hasSameDetails(OtherNode before, OtherNode now) {
        return before.id().equals(now.id())
                && before.address().equals(now.address())
                && before.hint().equals(now.hint())
                && before.phi().isPresent() == now.phi().isPresent()
                && !isLate(before)
                && !isLate(now);
    }

    private static boolean isLate(OtherNode node) {
        return node.phi().isPresent() && node.phi().get().silence().compareTo(LATE_HEARTBEAT) > 0;
    }

    private void publishStatus(Map<NodeName, OtherNode> others) {
        Map<NodeId, Double> phiByNode = new HashMap<>();
        for (OtherNode other : others.values())
            other.phi().ifPresent(phi -> phiByNode.put(other.id(), Math.round(phi.value() * 100) / 100.0));
        Membership.Advertisement advertisement = parts.advertisement().get();
        NodeGossip.NodeDetails details = new NodeGossip.NodeDetails(
                peerAddress,
                advertisement.labels(),
                advertisement.apps(),
                advertisement.roles(),
                advertisement.homes(),
                advertisement.incompleteApps());
        Map<String, String> entries =
                new HashMap<>(nodeGossip.entries(parts.localViews().current(), details, phiByNode, ++heartbeat));
        if (!entries.isEmpty()) entries.putAll(replacedMembers.gossipEntries());
        if (!entries.equals(publishedEntries)) pekkoCluster.publish(entries, minTimestamp);
        publishedEntries = entries;
    }

    /// Returns the unreachable entries of the member list that can be removed. An entry qualifies if its node is
    /// leaving, or has rejoined under another address. Pekko alone would keep a leaving member until all other
    /// members are reachable.
    static List<MemberInfo> departedMembers(List<MemberInfo> members) {
        return members.stream()
                .filter(other -> !other.reachable()
                        && (other.leaving()
                                || members.stream()
                                        .anyMatch(it -> it.id().equals(other.id())
                                                && it.reachable()
                                                && !it.address().equals(other.address()))))
                .toList();
    }

    /// Resolves conflicting IDs for the same island by adopting the ID that sorts first.
    private void reconcileIslandId() {
        String self = pekkoCluster.address() + "#" + pekkoCluster.runId();
        for (ReceivedClaim received : candidates.receivedClaims().values())
            received.claim().island().ifPresent(otherIsland -> {
                boolean fresh = received.age().compareTo(Duration.ofSeconds(5)) <= 0;
                if (fresh
                        && otherIsland.members().contains(self)
                        && otherIsland.id().compareTo(island) < 0) island = otherIsland.id();
            });
    }

    private List<Candidate> peerAddresses(Map<NodeName, OtherNode> others) {
        List<Candidate> peers = new ArrayList<>();
        for (OtherNode other : others.values()) other.hint().ifPresent(hint -> peers.add(hint.peerAddress()));
        return peers;
    }

    private void save(Optional<String> id, List<Candidate> peers, Set<NodeName> names) {
        try {
            membershipFile.put(id, peers, names);
        } catch (IOException failure) {
            log.warn("could not save the member list cause={}", failure.toString());
        }
    }

    void forget(String nodeAddress) {
        replacedMembers.forget(nodeAddress);
        pekkoCluster.markDown(nodeAddress);
    }
}
