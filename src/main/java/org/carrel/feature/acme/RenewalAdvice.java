package org.carrel.feature.acme;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import org.carrel.feature.acme.CertificateAuthority.RenewalWindow;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Asks the authority whether a certificate must be renewed early, as after a revocation (RFC 9773, ADR 74).
final class RenewalAdvice {
    private static final Logger log = LoggerFactory.getLogger(RenewalAdvice.class);
    private static final Duration DEFAULT_INTERVAL = Duration.ofHours(6);
    private static final Duration MIN_INTERVAL = Duration.ofHours(1);
    private static final Duration MAX_INTERVAL = Duration.ofHours(12);

    private record Advice(String serial, Instant renewAt) {}

    private final CertificateAuthority authority;
    private final InstantSource time;
    private final InstantSource steadyTime;
    private volatile Optional<Advice> advice = Optional.empty();
    private Instant nextRequest = Instant.MIN;

    RenewalAdvice(CertificateAuthority authority, InstantSource time, InstantSource steadyTime) {
        this.authority = authority;
        this.time = time;
        this.steadyTime = steadyTime;
    }

    /// Returns the regular renewal time, unless the authority has asked for an earlier one.
    Instant renewalTime(IssuedCertificate certificate) {
        return advice.filter(it -> it.serial().equals(certificate.serial()))
                .map(Advice::renewAt)
                .orElseGet(certificate::renewalTime);
    }

    /// One thread calls this method periodically. If the request fails, the previous advice remains valid.
    void refreshIfDue(IssuedCertificate certificate) throws InterruptedException {
        Instant now = time.instant();
        // An authority that wants every certificate renewed at once must not cause a loop of orders.
        boolean isNew = now.isBefore(certificate.notBefore().plus(CertificateOrders.REISSUE_DELAY));
        if (isNew
                || !now.isBefore(renewalTime(certificate))
                || steadyTime.instant().isBefore(nextRequest)) return;
        Duration interval = MIN_INTERVAL;
        try {
            Optional<RenewalWindow> window =
                    authority.renewalWindow(certificate.decode().chain().getFirst());
            advice = window.filter(it -> it.end().isBefore(certificate.renewalTime()))
                    .map(it -> choose(certificate.serial(), it));
            advice.ifPresent(
                    it -> log.info("early renewal requested serial={} renew_at={}", it.serial(), it.renewAt()));
            interval = window.flatMap(RenewalWindow::retryAfter).map(now::until).orElse(DEFAULT_INTERVAL);
        } catch (IOException | GeneralSecurityException failed) {
            log.warn(
                    "could not fetch renewal information serial={} reason=\"{}\"",
                    certificate.serial(),
                    failed.getMessage());
        } finally {
            nextRequest = steadyTime
                    .instant()
                    .plusSeconds(Math.clamp(interval.toSeconds(), MIN_INTERVAL.toSeconds(), MAX_INTERVAL.toSeconds()));
        }
    }

    /// Serial numbers are random, so they spread an authority's clients over the window while all gateways agree.
    private static Advice choose(String serial, RenewalWindow window) {
        long seconds = window.start().until(window.end()).toSeconds();
        return new Advice(serial, window.start().plusSeconds(Math.floorMod((long) serial.hashCode(), seconds + 1)));
    }
}
