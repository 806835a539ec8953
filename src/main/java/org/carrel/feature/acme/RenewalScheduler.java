package org.carrel.feature.acme;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.carrel.cluster.claim.Claimant;
import org.carrel.cluster.claim.ClusterTask;
import org.carrel.cluster.claim.TaskClaim;
import org.carrel.domain.machine.NodeName;
import org.carrel.feature.acme.api.CertificateInfo;

/// Decides when this gateway orders a certificate (ADR 74).
final class RenewalScheduler {
    static final Duration TURN = Duration.ofSeconds(15);
    /// After this time, a claim is ignored even if its gateway still responds.
    static final Duration CLAIM_TIMEOUT = Duration.ofHours(1);
    private final CertificateOrders orders;
    private final CertificateStore store;
    private final AutomaticCertificate listener;
    private final NodeName node;
    private final InstantSource time;
    private final Supplier<List<NodeName>> gateways;
    private final Claimant claimant;
    private final RenewalAdvice advice;
    private volatile boolean isRequested;
    private volatile boolean isOrdering;

    /// @param gateways supplies the gateways that respond
    RenewalScheduler(
            CertificateOrders orders,
            AutomaticCertificate listener,
            Supplier<List<NodeName>> gateways,
            InstantSource steadyTime) {
        this.listener = listener;
        this.orders = orders;
        this.store = orders.store();
        this.node = orders.node();
        this.time = orders.time();
        this.gateways = gateways;
        claimant = new Claimant(ClusterTask.of("certificate", store.spec().id()).withTurns(TURN), node, steadyTime);
        advice = new RenewalAdvice(orders.authority(), time, steadyTime);
    }

    /// Orders a certificate if it is this gateway's turn. One thread calls this method periodically.
    void orderIfDue() throws IOException, InterruptedException {
        refreshAdvice();
        Optional<IssuedCertificate> certificate = store.certificate();
        Optional<OrderAttempt> attempt = store.attempt(certificate);
        Instant now = time.instant();
        if (!isGateway() || attempt.filter(this::isRunning).isPresent()) {
            isRequested = false;
            claimant.reset();
            return;
        }
        if (!isRequested && !isMyTurn(certificate, attempt, now)) return;
        isOrdering = true;
        try {
            orders.order(certificate, attempt);
        } finally {
            isRequested = false;
            isOrdering = false;
            claimant.reset();
        }
    }

    private void refreshAdvice() throws InterruptedException {
        Optional<IssuedCertificate> certificate = store.certificate();
        if (certificate.isPresent() && isGateway()) advice.refreshIfDue(certificate.get());
    }

    private boolean isMyTurn(Optional<IssuedCertificate> certificate, Optional<OrderAttempt> attempt, Instant now) {
        if (nextOrderTime(certificate, attempt).filter(now::isBefore).isPresent()) {
            claimant.reset();
            return false;
        }
        return claimant.isMyTurn(gateways.get(), attempt.map(this::claimOf), attempt);
    }

    private TaskClaim claimOf(OrderAttempt attempt) {
        return TaskClaim.dated(new NodeName(attempt.node()), attempt.startedAt(), CLAIM_TIMEOUT, time.instant())
                .failedIf(attempt.failed());
    }

    /// @return empty if the first order has not been attempted
    private Optional<Instant> nextOrderTime(Optional<IssuedCertificate> certificate, Optional<OrderAttempt> attempt) {
        return attempt.filter(this::hasPlausibleTime)
                .map(OrderAttempt::retryAt)
                .or(() -> certificate.map(advice::renewalTime));
    }

    private boolean isRunning(OrderAttempt attempt) {
        if (attempt.failed()) return false;
        if (attempt.node().equals(node.value())) return isOrdering;
        return claimOf(attempt).isHeldAmong(gateways.get());
    }

    private boolean hasPlausibleTime(OrderAttempt attempt) {
        return TaskClaim.isPlausible(attempt.startedAt(), time.instant());
    }

    boolean isGateway() {
        return gateways.get().contains(node);
    }

    /// Makes the next check order regardless of the backoff, unless an order is already running.
    /// @return the end of the authority's rate limit, if that limit prevents the order
    Optional<Instant> requestOrder() {
        Optional<Instant> limit = store.attempt(store.certificate())
                .filter(this::hasPlausibleTime)
                .flatMap(OrderAttempt::rateLimitedUntil)
                .filter(time.instant()::isBefore);
        if (limit.isEmpty()) isRequested = true;
        return limit;
    }

    /// Returns the number of attempts that have failed or were abandoned since the last certificate was issued.
    int failures() {
        return store.attempt(store.certificate())
                .map(it -> it.number() - (isRunning(it) ? 1 : 0))
                .orElse(0);
    }

    CertificateInfo status() {
        // Read the flags before the records, so that an order that ends meanwhile is not reported with its earlier
        // result.
        boolean isBusy = isRequested || isOrdering;
        Optional<IssuedCertificate> certificate = store.certificate();
        Optional<OrderAttempt> attempt = store.attempt(certificate);
        Optional<IssuedCertificate> served = listener.served();
        Optional<Instant> next = nextOrderTime(certificate, attempt);
        String state;
        if (attempt.filter(this::isRunning).isPresent()) state = CertificateInfo.ORDERING;
        else if (isBusy) state = CertificateInfo.PENDING;
        else if (attempt.isPresent()) state = attempt.get().failed() ? CertificateInfo.FAILED : CertificateInfo.PENDING;
        else
            state = next.filter(time.instant()::isBefore).isPresent() ? CertificateInfo.VALID : CertificateInfo.PENDING;
        return new CertificateInfo(
                state,
                store.spec().names(),
                store.spec().directory(),
                served.map(IssuedCertificate::names).orElse(List.of()),
                served.map(IssuedCertificate::serial).orElse(null),
                served.map(IssuedCertificate::notAfter).orElse(null),
                next.filter(_ -> !isBusy && !state.equals(CertificateInfo.ORDERING))
                        .orElse(null),
                attempt.map(OrderAttempt::node).orElse(null),
                attempt.flatMap(OrderAttempt::error).orElse(null));
    }
}
