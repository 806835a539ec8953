package org.carrel.feature.acme;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.carrel.base.Alert;
import org.carrel.base.AlertType;
import org.carrel.cluster.trust.ServerKey;
import org.carrel.gateway.tls.ListenerCertificate;
import org.carrel.gateway.tls.ServedKey;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Gives the listener the best certificate in the store, and reports problems with it. Until the first certificate
/// arrives, the listener has a self-signed one, so that Carrel can start, answer challenges and show what is wrong.
final class AutomaticCertificate implements ListenerCertificate {
    private static final AlertType NOT_RENEWED = AlertType.warning(
                    "certificate.not-renewed",
                    "{cause}",
                    "run `carrel certificate` for details. Carrel retries failed orders automatically; to try"
                            + " now, run `carrel certificate --renew`. The certificate in use is valid until {expiry}")
            .clusterWide();
    private static final AlertType MISSING = AlertType.error(
                    "certificate.missing",
                    "{cause}",
                    "run `carrel certificate` for details. Carrel retries failed orders automatically; to try"
                            + " now, run `carrel certificate --renew`. Until a certificate is issued, browsers show a"
                            + " security warning")
            .clusterWide();

    private static final Logger log = LoggerFactory.getLogger(AutomaticCertificate.class);

    private final CertificateStore store;
    private final BooleanSupplier isGateway;
    private final InstantSource time;
    private volatile ServedKey current;
    private volatile Optional<IssuedCertificate> served = Optional.empty();
    private volatile Optional<IssuedCertificate> rejected = Optional.empty();

    AutomaticCertificate(CertificateStore store, BooleanSupplier isGateway, InstantSource time) throws IOException {
        this.store = store;
        this.isGateway = isGateway;
        this.time = time;
        current = ServedKey.of(ServerKey.selfSigned(time.instant()));
        store.onCertificateChange(this::refresh);
    }

    synchronized void refresh() {
        Optional<IssuedCertificate> best = store.bestCertificate();
        if (best.isEmpty() || best.equals(served) || best.equals(rejected)) return;
        IssuedCertificate next = best.get();
        try {
            current = ServedKey.of(next.decode());
            served = best;
            rejected = Optional.empty();
            log.info("certificate loaded serial={} expires={}", next.serial(), next.notAfter());
        } catch (IOException | GeneralSecurityException | RuntimeException unusable) {
            rejected = best;
            log.error("could not load the TLS certificate serial={}", next.serial(), unusable);
        }
    }

    @Override
    public ServedKey current() {
        return current;
    }

    /// Returns the certificate in use, unless it is the self-signed one. A certificate that has just arrived is
    /// loaded first.
    Optional<IssuedCertificate> served() {
        refresh();
        return served;
    }

    /// The self-signed certificate counts as expired, so that monitoring does not take it for a good one.
    @Override
    public Instant expiresAt() {
        return served.map(IssuedCertificate::notAfter).orElse(Instant.EPOCH);
    }

    Optional<String> problem() {
        if (!isGateway.getAsBoolean()) return Optional.empty();
        String subject = "certificate for " + String.join(", ", store.spec().names());
        Optional<IssuedCertificate> stored = store.certificate();
        Optional<String> error = store.attempt(stored).flatMap(OrderAttempt::error);
        if (error.isPresent()) return Optional.of("could not obtain a " + subject + ": " + error.get());
        if (stored.isEmpty()) return Optional.of("the " + subject + " has not been issued yet");
        if (rejected.isPresent()) return Optional.of("could not load the " + subject + "; the log gives the reason");
        return stored.filter(it -> time.instant().isAfter(it.overdueTime()))
                .map(_ -> "the renewal of the " + subject + " is overdue");
    }

    @Override
    public List<Alert> activeAlerts() {
        return problem()
                .map(what -> served.map(it -> NOT_RENEWED.with("cause", what, "expiry", it.notAfter()))
                        .orElseGet(() -> MISSING.with("cause", what)))
                .stream()
                .toList();
    }
}
