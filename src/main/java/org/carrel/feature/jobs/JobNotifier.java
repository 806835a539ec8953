package org.carrel.feature.jobs;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.carrel.base.Loop;
import org.carrel.base.Threads;
import org.carrel.base.mail.Mail;
import org.carrel.base.mail.MailQueue;
import org.carrel.base.mail.Mailer;
import org.carrel.base.mail.TemporaryMailException;
import org.carrel.cluster.claim.Claimant;
import org.carrel.cluster.claim.ClusterTask;
import org.carrel.cluster.claim.Gateways;
import org.carrel.cluster.claim.TaskClaim;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.SessionChanges;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.ViewFollower;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionState.Ended;

/// Sends one email for each ended job, from one gateway (ADR 106). The nodes' history serves as the outbox, so an email
/// also goes out if the gateway restarted or could not see the job end.
final class JobNotifier implements AutoCloseable {
    static final int MAX_PENDING = 10_000;

    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
    /// COMPAT(0.10.0): A gateway without a mail server, or of an older version, delays an email by this time.
    private static final Duration TURN = Duration.ofSeconds(30);

    private final Parts parts;
    private final Map<SessionId, Pending> pending = new ConcurrentHashMap<>();
    private final AtomicBoolean needsHistory = new AtomicBoolean();
    private final SessionChanges changes = new SessionChanges();
    private final Loop loop;
    private final ViewFollower views;
    private Optional<Set<NodeName>> reachable = Optional.empty();
    private boolean hasSharedState;

    record Parts(
            Gateways gateways,
            EndedJobs history,
            ReplicatedMap<MailClaim> claims,
            MailQueue queue,
            JobMail mail,
            Threads.Work awaitSharedState,
            InstantSource time) {}

    interface EndedJobs {
        List<Session> since(Instant start) throws InterruptedException;
    }

    private record Pending(Session job, Instant endedAt, Claimant claimant) {}

    JobNotifier(Parts parts) {
        this.parts = parts;
        loop = Loop.onDemand("job-mail", CHECK_INTERVAL, this::claimPending);
        views = ViewFollower.ofSessions("ended-jobs", parts.gateways.views(), this::read);
    }

    private void read(View view) {
        if (!parts.gateways.isGateway().getAsBoolean()) return;
        changes.advanceTo(view).changed().forEach(this::add);
        Set<NodeName> nodes = view.others().values().stream()
                .filter(it -> it.state() != OtherNode.State.UNREACHABLE)
                .map(OtherNode::name)
                .collect(Collectors.toSet());
        if (reachable.filter(before -> before.containsAll(nodes)).isEmpty()) {
            needsHistory.set(true);
            loop.request();
        }
        reachable = Optional.of(nodes);
    }

    private void add(Session job) {
        if (job.job().isEmpty() || !(job.state() instanceof Ended ended) || pending.size() >= MAX_PENDING) return;
        ClusterTask sending = ClusterTask.of("job-mail", job.id().value()).withTurns(TURN);
        pending.putIfAbsent(
                job.id(), new Pending(job, ended.at(), new Claimant(sending, parts.gateways.local(), parts.time)));
        loop.request();
    }

    private boolean claimPending() throws IOException, InterruptedException {
        if (!hasSharedState) parts.awaitSharedState.run();
        hasSharedState = true;
        Instant oldest = parts.time.instant().minus(MailQueue.MAX_AGE);
        if (needsHistory.getAndSet(false)) parts.history.since(oldest).forEach(this::add);
        for (Pending each : pending.values())
            if (each.endedAt.isBefore(oldest) || claim(each)) pending.remove(each.job.id());
        return !pending.isEmpty();
    }

    /// @return false while the email is left to another gateway
    private boolean claim(Pending email) throws IOException {
        String id = email.job.id().value();
        Optional<MailClaim> known = parts.claims.get(id);
        if (known.filter(MailClaim::isDone).isPresent()) return true;
        Optional<TaskClaim> holder = known.map(it -> TaskClaim.heldBy(new NodeName(it.gateway())));
        if (!email.claimant.isMyTurn(parts.gateways.reachable(), holder, known)) return false;
        String local = parts.gateways.local().value();
        MailClaim own = known.filter(it -> it.gateway().equals(local))
                .orElse(new MailClaim(known.map(MailClaim::number).orElse(0) + 1, local, email.endedAt, false));
        parts.claims.enforce(id, _ -> own);
        parts.claims.awaitReplication();
        parts.queue.submit(MailQueue.Priority.BULK, "job=" + id, server -> send(server, email.job, own));
        return true;
    }

    private void send(Mailer server, Session job, MailClaim own) throws IOException {
        String id = job.id().value();
        if (!parts.claims.get(id).equals(Optional.of(own))) {
            add(job);
            return;
        }
        View view = parts.gateways.views().current();
        Optional<Mail> mail =
                parts.mail.about(job, job.duplicatesAmong(view.table().ofKey(job.key())));
        try {
            if (mail.isPresent()) server.send(mail.get());
        } catch (IOException failed) {
            if (!(failed instanceof TemporaryMailException)) parts.claims.enforce(id, _ -> own.done());
            throw failed;
        }
        parts.claims.enforce(id, _ -> own.done());
    }

    @Override
    public void close() {
        views.close();
        loop.close();
    }
}
