package org.carrel.gateway.tls;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.carrel.base.Alert;
import org.carrel.base.AlertType;
import org.carrel.base.Loop;
import org.carrel.base.Trigger;
import org.carrel.base.file.AtomicFile;
import org.carrel.base.file.FileStamp;
import org.carrel.base.file.watch.FileWatch;
import org.carrel.cluster.trust.CertificateReview;
import org.carrel.cluster.trust.ServerKey;
import org.carrel.cluster.trust.ServerKey.UnusableException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The public listener's certificate, which is reloaded when its files change. New connections use the new certificate,
/// and existing connections are not affected.
///
/// If the new files are unusable, or browsers would reject the new certificate, the current certificate stays
/// in use, and an alert gives the reason. A copy of the certificate in use extends this rule to restarts.
public final class FileCertificate implements ListenerCertificate, AutoCloseable {
    private static final AlertType NOT_RELOADED = AlertType.warning(
            "certificate.not-reloaded",
            "could not load the new certificate, so the current certificate stays in use: {cause}",
            "fix {file} and its key. The certificate in use is valid until {expiry}");

    private static final Logger log = LoggerFactory.getLogger(FileCertificate.class);
    static final Duration POLL_INTERVAL = Duration.ofSeconds(5);

    private final Path chain;
    private final Path key;
    private final Optional<Path> copy;
    private final List<String> names;
    private final List<String> hosts;
    private final InstantSource time;
    private final Duration pollInterval;
    private final FileWatch watch;
    private final Loop watcher;
    private volatile ServedKey inUse;
    private volatile @Nullable String reloadError;
    /// The certificate in the files, if it is not in use. Each poll checks whether it has become valid.
    private Optional<ServedKey> waiting = Optional.empty();

    private List<Optional<FileStamp>> loadedStamps;
    private List<Optional<FileStamp>> lastStamps;

    private FileCertificate(
            Path chain,
            Path key,
            Optional<Path> copy,
            List<String> names,
            List<String> hosts,
            InstantSource time,
            Duration pollInterval)
            throws UnusableException {
        this.chain = chain;
        this.key = key;
        this.copy = copy;
        this.names = List.copyOf(names);
        this.hosts = List.copyOf(hosts);
        this.time = time;
        this.pollInterval = pollInterval;
        this.loadedStamps = stamps();
        this.lastStamps = loadedStamps;
        this.inUse = serve(chooseFirstPair());
        this.watch = new FileWatch(paths -> List.of(chain, key).forEach(paths::addFile));
        this.watcher = Loop.of("certificate", pollInterval, () -> {
            poll();
            return nextPoll();
        });
    }

    /// Opens a certificate that need not cover any name, and keeps no copy.
    public static FileCertificate open(Path chain, Path key, InstantSource time) throws UnusableException {
        return open(chain, key, Optional.empty(), List.of(), List.of(), time, POLL_INTERVAL);
    }

    /// @param copy the file that keeps the key and the certificate in use for the next process
    /// @param names the names that the certificate should cover
    /// @param hosts the names among them that belong to the portal
    /// @throws UnusableException if the initial certificate cannot be loaded
    public static FileCertificate open(
            Path chain, Path key, Path copy, List<String> names, List<String> hosts, InstantSource time)
            throws UnusableException {
        return open(chain, key, Optional.of(copy), names, hosts, time, POLL_INTERVAL);
    }

    static FileCertificate open(
            Path chain,
            Path key,
            Optional<Path> copy,
            List<String> names,
            List<String> hosts,
            InstantSource time,
            Duration pollInterval)
            throws UnusableException {
        FileCertificate certificate = new FileCertificate(chain, key, copy, names, hosts, time, pollInterval);
        certificate.saveCopy();
        certificate.logFindings();
        certificate.poll();
        certificate.watcher.startAfter(certificate.nextPoll());
        return certificate;
    }

    @Override
    public ServedKey current() {
        return inUse;
    }

    @Override
    public List<Alert> activeAlerts() {
        List<Alert> alerts = new ArrayList<>(review(pair()).findings());
        String reason = reloadError;
        if (reason != null) alerts.add(NOT_RELOADED.with("cause", reason, "file", chain, "expiry", expiresAt()));
        return alerts;
    }

    private Trigger nextPoll() {
        return lastStamps.equals(loadedStamps) && waiting.isEmpty()
                ? Trigger.event(() -> watch.awaitPoll(pollInterval))
                : Trigger.pause(pollInterval);
    }

    /// Reloads the certificate and key files if they have changed. The two files are not replaced at the same
    /// moment, so the reload waits until both have stayed unchanged for one poll interval.
    private void poll() {
        List<Optional<FileStamp>> now = stamps();
        boolean settled = now.equals(lastStamps);
        lastStamps = now;
        if (!settled) return;
        if (!now.equals(loadedStamps)) {
            loadedStamps = now;
            try {
                waiting = Optional.of(serve(ServerKey.read(chain, key)));
            } catch (UnusableException | RuntimeException unusable) {
                waiting = Optional.empty();
                keepCurrent(String.valueOf(unusable.getMessage()));
            }
        }
        waiting.ifPresent(this::useIfAcceptable);
    }

    private void useIfAcceptable(ServedKey next) {
        CertificateReview review = review(next.pair());
        if (!review.mayReplace(pair(), hosts)) {
            keepCurrent(review.findings().stream().map(Alert::what).collect(Collectors.joining("; ")));
            return;
        }
        waiting = Optional.empty();
        reloadError = null;
        inUse = next;
        saveCopy();
        log.info("certificate reloaded file={} expires={}", chain, expiresAt());
        logFindings();
    }

    private void keepCurrent(String reason) {
        if (reason.equals(reloadError)) return;
        reloadError = reason;
        log.error(
                "could not reload the TLS certificate, so the current"
                        + " certificate stays in use expires={} reason=\"{}\"",
                expiresAt(),
                reason);
    }

    private void logFindings() {
        for (String warning : review(pair()).warnings())
            log.warn("the TLS certificate needs attention file={} reason=\"{}\"", chain, warning);
    }

    private CertificateReview review(ServerKey pair) {
        return new CertificateReview(pair, names, time.instant());
    }

    /// Returns the pair in the files, unless a reload would keep the valid pair of the previous process.
    private ServerKey chooseFirstPair() throws UnusableException {
        Optional<ServerKey> previous =
                copy.flatMap(FileCertificate::readCopy).filter(it -> review(it).isWithinDates());
        try {
            ServerKey configured = ServerKey.read(chain, key);
            if (previous.isEmpty() || review(configured).mayReplace(previous.get(), hosts)) return configured;
        } catch (UnusableException unusable) {
            if (previous.isEmpty()) throw unusable;
        }
        loadedStamps = List.of(); // The first poll reads the files again, and raises the alert.
        return previous.orElseThrow();
    }

    private static Optional<ServerKey> readCopy(Path file) {
        try {
            return Optional.of(ServerKey.read(file, file));
        } catch (UnusableException _) {
            return Optional.empty();
        }
    }

    /// A full disk must not prevent a start or a renewal.
    private void saveCopy() {
        if (copy.isEmpty()) return;
        try {
            ByteArrayOutputStream pem = new ByteArrayOutputStream();
            pem.writeBytes(pair().keyPem());
            pem.writeBytes(pair().chainPem());
            AtomicFile.replace(copy.get(), pem.toByteArray());
        } catch (IOException failed) {
            log.warn("could not save a copy of the certificate file={} cause=\"{}\"", copy.get(), failed.toString());
        }
    }

    private ServedKey serve(ServerKey pair) {
        try {
            return ServedKey.of(pair);
        } catch (IOException unfit) {
            throw new IllegalStateException(
                    "could not use the certificate in " + chain + ": " + unfit.getMessage(), unfit);
        }
    }

    private List<Optional<FileStamp>> stamps() {
        return List.of(FileStamp.of(chain), FileStamp.of(key));
    }

    @Override
    public void close() {
        watcher.stop();
        watch.close();
    }
}
