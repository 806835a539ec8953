package org.carrel.gateway.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.carrel.base.Loop;
import org.carrel.base.Trigger;
import org.carrel.base.file.FileStamp;
import org.carrel.base.file.watch.FileWatch;
import org.carrel.cluster.trust.ServerKey;
import org.carrel.cluster.trust.ServerKey.UnusableException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The public listener's certificate, which is reloaded when its files change. New connections use the new certificate,
/// and existing connections are not affected.
///
/// If the new files are unusable, the current certificate stays in use, and `problem` reports the reason until the
/// files are fixed.
public final class FileCertificate implements ListenerCertificate, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(FileCertificate.class);
    private static final Duration EXPIRY_WARNING_PERIOD = Duration.ofDays(14);
    static final Duration POLL_INTERVAL = Duration.ofSeconds(5);

    private final Path chain;
    private final Path key;
    private final InstantSource time;
    private final Duration pollInterval;
    private final FileWatch watch;
    private final Loop watcher;
    private volatile ServedKey inUse;
    private volatile @Nullable String reloadError;
    private List<Optional<FileStamp>> loadedStamps;
    private List<Optional<FileStamp>> lastStamps;

    private FileCertificate(Path chain, Path key, InstantSource time, Duration pollInterval) throws UnusableException {
        this.chain = chain;
        this.key = key;
        this.time = time;
        this.pollInterval = pollInterval;
        this.loadedStamps = stamps();
        this.lastStamps = loadedStamps;
        this.inUse = load();
        this.watch = new FileWatch(paths -> List.of(chain, key).forEach(paths::addFile));
        this.watcher = Loop.of("certificate", pollInterval, () -> {
            poll();
            return nextPoll();
        });
    }

    /// @throws UnusableException if the initial certificate cannot be loaded
    public static FileCertificate open(Path chain, Path key, InstantSource time) throws UnusableException {
        return open(chain, key, time, POLL_INTERVAL);
    }

    static FileCertificate open(Path chain, Path key, InstantSource time, Duration pollInterval)
            throws UnusableException {
        FileCertificate certificate = new FileCertificate(chain, key, time, pollInterval);
        certificate.watcher.startAfter(certificate.nextPoll());
        return certificate;
    }

    @Override
    public ServedKey current() {
        return inUse;
    }

    /// Returns a warning if the latest certificate reload failed, or if the current certificate expires within two
    /// weeks.
    @Override
    public Optional<String> problem() {
        String reason = reloadError;
        if (reason != null)
            return Optional.of(
                    "could not load the new certificate, so the current certificate stays in use: " + reason);
        Instant expiresAt = expiresAt();
        return time.instant().plus(EXPIRY_WARNING_PERIOD).isAfter(expiresAt)
                ? Optional.of("the certificate in " + chain + " expires at " + expiresAt + "; renew the certificate")
                : Optional.empty();
    }

    private Trigger nextPoll() {
        return lastStamps.equals(loadedStamps)
                ? Trigger.event(() -> watch.awaitPoll(pollInterval))
                : Trigger.pause(pollInterval);
    }

    /// Reloads the certificate and key files if they have changed. The two files are not replaced at the same
    /// moment, so the reload waits until both have stayed unchanged for one poll interval.
    private void poll() {
        List<Optional<FileStamp>> now = stamps();
        boolean settled = now.equals(lastStamps);
        lastStamps = now;
        if (!settled || now.equals(loadedStamps)) return;
        loadedStamps = now;
        try {
            inUse = load();
            reloadError = null;
            log.info("certificate reloaded file={} expires={}", chain, expiresAt());
        } catch (UnusableException | RuntimeException unusable) {
            reloadError = unusable.getMessage();
            log.error(
                    "could not reload the TLS certificate, so the current"
                            + " certificate stays in use expires={} reason=\"{}\"",
                    expiresAt(),
                    reloadError);
        }
    }

    private ServedKey load() throws UnusableException {
        ServerKey pair = ServerKey.read(chain, key);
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
