package org.carrel.peer.membership;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.carrel.base.LoopGuard;
import org.carrel.base.Threads;
import org.carrel.cluster.Members;
import org.carrel.cluster.Probes;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.Views;
import org.carrel.config.ClusterSettings;
import org.carrel.domain.app.AppId;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.membership.Candidate;
import org.carrel.domain.membership.MembershipClaim;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Maintains this node's membership in the cluster. This service finds and joins the other nodes, publishes this node's
/// status, and adds the other nodes to the cluster view.
///
/// The service runs on its own threads and may restart by itself (see `MembershipRun`). Meanwhile the view is stale,
/// but sessions, the agent and the gateway keep running.
public final class Membership implements Probes.Responder, Members, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Membership.class);
    private static final Duration INITIAL_RETRY_DELAY = Duration.ofMillis(500);
    private static final Duration MAX_RETRY_DELAY = Duration.ofSeconds(10);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(15);

    /// The identity and peer port of this node.
    public record Self(NodeId id, NodeName name, int peerPort) {}

    /// The information that a node advertises in addition to its agent's view.
    /// @param homes a digest of the home directories that the node knows about
    public record Advertisement(
            Map<String, String> labels, Set<AppId> apps, Set<String> roles, String homes, Set<AppId> incompleteApps) {}

    /// The dependencies of the membership service.
    /// @param directory the directory for state that must survive a restart; created if missing
    /// @param localViews the local agent's views
    /// @param views the cluster views to which the other nodes are added
    /// @param advertisement supplies the advertised information; called every second and must not block
    public record Parts(
            Self self,
            ClusterSettings settings,
            Network network,
            Path directory,
            Views localViews,
            ClusterViews views,
            Supplier<Advertisement> advertisement,

            InstantSource time) {}

    /// The means by which this node finds and reaches other nodes.
    /// @param tls the TLS configuration, or empty for unencrypted connections in loopback tests
    public record Network(MdnsNames mdnsNames, Probes probes, Optional<TlsEngines.Source> tls) {}

    private final Parts parts;
    private final PeerCandidates candidates = new PeerCandidates();
    private final MembershipFile membershipFile;
    private final PauseDetector pauseDetector = new PauseDetector();
    private final PeerDiscovery peerDiscovery;
    private final Thread thread;
    private final LoopGuard guard = new LoopGuard("membership");
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition woken = lock.newCondition();
    private volatile Optional<MembershipRun> currentRun = Optional.empty();
    private boolean wakeRequested;
    private volatile boolean closed;
    private volatile boolean leaveOnClose;

    /// Starts the service in the background and returns immediately.
    /// @throws IOException if the directory cannot be created
    public static Membership open(Parts parts) throws IOException {
        Files.createDirectories(parts.directory());
        return new Membership(parts);
    }

    /// Returns the peer addresses of the members that this node knew when it last ran.
    public static List<Candidate> savedPeers(Path directory) {
        return MembershipFile.open(directory).peers();
    }

    private Membership(Parts parts) {
        this.parts = parts;
        membershipFile = MembershipFile.open(parts.directory());
        candidates.addSaved(membershipFile.peers());
        parts.views().updateAbsent(_ -> membershipFile.members());
        // This node may have been renamed to the name of a former member.
        parts.views().forgetAbsent(parts.self().name());
        peerDiscovery = new PeerDiscovery(
                parts.settings(), parts.self(), parts.network().mdnsNames(), candidates);
        thread = Thread.ofPlatform().daemon().name("membership").start(this::runLoop);
    }

    private void runLoop() {
        Duration retryDelay = INITIAL_RETRY_DELAY;
        while (!closed) {
            try {
                InetAddress address = address(parts.settings());
                peerDiscovery.setAddress(address);
                runOnce(address);
                retryDelay = INITIAL_RETRY_DELAY;
            } catch (IOException | RuntimeException | Error failed) {
                guard.recordFailure(failed);
                retryDelay = Collections.min(List.of(retryDelay.multipliedBy(2), MAX_RETRY_DELAY));
            } catch (InterruptedException e) {
                break; // Only Carrel itself interrupts this thread.
            }
            pause(retryDelay);
        }
        guard.close();
        peerDiscovery.close();
        pauseDetector.close();
    }

    /// Returns the address at which other nodes reach this node. If the settings specify none, one of the machine's
    /// addresses is selected.
    public static InetAddress address(ClusterSettings settings) throws IOException {
        return settings.address().isPresent() ? settings.address().get() : AdvertisedAddress.choose();
    }

    /// Executes one `MembershipRun` until the run ends or this service is closed.
    private void runOnce(InetAddress address) throws IOException, InterruptedException {
        long run = nextRun();
        try (PhiFailureDetectors detectors = new PhiFailureDetectors(pauseDetector::pausedNanos);
                PekkoCluster pekkoCluster = new PekkoCluster(new PekkoCluster.Setup(
                        parts.settings().name(),
                        parts.self().id(),
                        parts.self().name(),
                        address.getHostAddress(),
                        parts.settings().port(),
                        parts.network().tls().map(source -> new TlsEngines(source, detectors)),
                        detectors,
                        this::wakeUp))) {
            MembershipRun membershipRun = new MembershipRun(
                    parts, pekkoCluster, detectors, candidates, membershipFile, peerDiscovery, address, run);
            currentRun = Optional.of(membershipRun);
            log.info("cluster membership started address={} run={}", pekkoCluster.address(), run);
            while (!closed && membershipRun.tick()) {
                guard.recordSuccess();
                pause(membershipRun.tickInterval());
            }
            if (closed && leaveOnClose && membershipRun.isMember()) pekkoCluster.leave(Duration.ofSeconds(3));
        } finally {
            currentRun = Optional.empty();
        }
    }

    private long nextRun() {
        try {
            return membershipFile.nextRun();
        } catch (IOException failure) {
            log.warn("could not save the member list directory={} cause={}", parts.directory(), failure.toString());
            // A timestamp in seconds is greater than any real run count.
            return TimeUnit.MILLISECONDS.toSeconds(parts.time().millis()) & 0x3fff_ffff;
        }
    }

    private void pause(Duration timeout) {
        lock.lock();
        try {
            if (!closed && !wakeRequested) woken.awaitNanos(timeout.toNanos());
            wakeRequested = false;
        } catch (InterruptedException e) {
            closed = true;
        } finally {
            lock.unlock();
        }
    }

    /// Wakes the membership thread. If the thread is not waiting, its next wait is skipped.
    private void wakeUp() {
        lock.lock();
        try {
            wakeRequested = true;
            woken.signalAll();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public MembershipClaim answer(MembershipClaim requester) {
        if (!requester.node().equals(parts.self().id())) candidates.onProbeReceived(requester);
        return currentRun.map(MembershipRun::claim).orElseGet(this::nonMemberClaim);
    }

    private MembershipClaim nonMemberClaim() {
        String host = peerDiscovery.host();
        Candidate peer = new Candidate(host, parts.self().peerPort());
        return new MembershipClaim(
                parts.self().id(),
                parts.self().name(),
                parts.settings().name(),
                host + ":" + parts.settings().port(),
                "none",
                peer,
                Optional.empty());
    }

    /// Returns whether this node is a member of a cluster, even if it is the only member.
    public boolean isMember() {
        return currentRun.filter(MembershipRun::isMember).isPresent();
    }

    /// Returns the ID of this node's island (a separately formed part of the cluster), even if the node is still
    /// joining. Returns an empty string if there is no island yet.
    public String island() {
        return currentRun.map(MembershipRun::island).orElse("");
    }

    @Override
    public ForgetResult forget(NodeName name) {
        if (parts.views().forgetAbsent(name)) return new ForgetResult.Done();
        OtherNode node = parts.views().current().others().get(name);
        Optional<MembershipRun> membershipRun = currentRun;
        if (node == null || membershipRun.isEmpty()) return new ForgetResult.Unknown();
        if (node.state() != OtherNode.State.UNREACHABLE) return new ForgetResult.Reachable();
        membershipRun.get().forget(node.address());
        log.info("node removed from the cluster node={} id={} address={}", name, node.id(), node.address());
        return new ForgetResult.Done();
    }

    /// Removes nodes from the cluster's member list, even if they are reachable, and probes for peers again.
    /// @param isRevoked selects the revoked nodes. Nodes that are no longer revoked rejoin automatically
    public void expel(Predicate<NodeId> isRevoked) {
        candidates.resetFailures();
        for (OtherNode node : parts.views().current().others().values())
            if (isRevoked.test(node.id())) currentRun.ifPresent(membershipRun -> membershipRun.forget(node.address()));
    }

    /// Returns the total of dropped peer candidates and ignored mDNS announcements. A rising count indicates that
    /// the network is being flooded.
    public long ignoredCount() {
        return candidates.evictedCount() + peerDiscovery.ignoredCount();
    }

    /// Stops the membership service without waiting. Call this method when a new Carrel process is taking over this
    /// node. Until the takeover completes, the other nodes see this node as unreachable.
    public void abandon() {
        requestStop(false);
    }

    /// Stops the membership service. If this node has no live sessions, it leaves the cluster gracefully.
    ///
    /// Otherwise the node stays in the member list and appears unreachable. Its sessions keep running, so the
    /// cluster must not automatically restart them elsewhere. The same applies shortly after a job has ended,
    /// because its client may still repeat the request.
    @Override
    public void close() {
        requestStop(parts.localViews().current().sessions().values().stream()
                .noneMatch(
                        session -> session.state().isLive() || session.purpose().runsAtMostOnce()));
        Threads.join(thread, CLOSE_TIMEOUT);
    }

    private void requestStop(boolean leaveCluster) {
        lock.lock();
        try {
            leaveOnClose = leaveCluster;
            closed = true;
            woken.signalAll();
        } finally {
            lock.unlock();
        }
    }
}
