package org.carrel.feature.acme;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.carrel.base.audit.Audit;
import org.carrel.base.audit.Audit.EventType;
import org.carrel.cluster.store.WriteRefused;
import org.carrel.cluster.trust.ServerKey;
import org.carrel.domain.machine.NodeName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs one order on this gateway: claims it, calls the authority, and stores the certificate or the failure.
record CertificateOrders(
        CertificateStore store, CertificateAuthority authority, NodeName node, Audit audit, InstantSource time) {
    private static final Logger log = LoggerFactory.getLogger(CertificateOrders.class);
    /// The delay after an unusable certificate was issued. Let's Encrypt issues five a week for the same names.
    static final Duration REISSUE_DELAY = Duration.ofHours(36);

    /// @param previous the attempt that the caller saw when it decided to order
    void order(Optional<IssuedCertificate> replaced, Optional<OrderAttempt> previous)
            throws WriteRefused, InterruptedException {
        OrderAttempt attempt = OrderAttempt.start(previous, node, time.instant());
        store.saveAttempt(replaced, attempt);
        // Another gateway may have claimed or finished the order at the same moment.
        if (!store.attempt(replaced).equals(Optional.of(attempt))
                || !store.certificate().equals(replaced)) return;
        List<String> names = store.spec().names();
        log.info("ordering a certificate names={} attempt={}", names, attempt.number());
        try {
            ServerKey pair = authority.order(store.account(), names, store::publishChallenges);
            long generation = replaced.map(IssuedCertificate::generation).orElse(0L) + 1;
            accept(replaced, attempt, IssuedCertificate.of(names, pair, generation));
        } catch (OrderException refused) {
            recordFailure(
                    replaced, attempt.fail(String.valueOf(refused.getMessage()), refused.retryAfter(), time.instant()));
        } catch (IOException | GeneralSecurityException | RuntimeException failed) {
            log.debug("could not complete a certificate order", failed);
            recordFailure(replaced, attempt.fail(failed.toString(), Optional.empty(), time.instant()));
        }
    }

    private void accept(Optional<IssuedCertificate> replaced, OrderAttempt attempt, IssuedCertificate issued)
            throws WriteRefused, InterruptedException {
        Instant now = time.instant();
        // Either kind of certificate would cause another order at once.
        if (!now.isBefore(issued.renewalTime())
                || replaced.filter(it -> it.notBefore().isAfter(issued.notBefore()))
                        .isPresent()) {
            String reason = "the new certificate is valid from " + issued.notBefore() + " to " + issued.notAfter()
                    + ", which is too old to use; check the clocks of " + node + " and of the authority";
            recordFailure(replaced, attempt.fail(reason, Optional.empty(), now).withRetryAt(now.plus(REISSUE_DELAY)));
            return;
        }
        store.saveCertificate(issued);
        log.info("certificate issued serial={} expires={}", issued.serial(), issued.notAfter());
        audit.note(auditEntry(Audit.Entry.OK).with("serial", issued.serial()));
    }

    private void recordFailure(Optional<IssuedCertificate> replaced, OrderAttempt failed)
            throws WriteRefused, InterruptedException {
        // A shutdown can surface as an I/O error. The order is then abandoned, and the next process repeats it.
        if (Thread.interrupted()) throw new InterruptedException();
        log.error(
                "could not obtain a certificate retry_at={} reason=\"{}\"",
                failed.retryAt(),
                failed.error().orElse(""));
        store.saveAttempt(replaced, failed);
        audit.note(auditEntry("failed"));
    }

    private Audit.Entry auditEntry(String outcome) {
        return Audit.Entry.of(EventType.CERTIFICATE, "carrel", outcome)
                .with("names", String.join(" ", store.spec().names()));
    }
}
