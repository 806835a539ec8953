package org.carrel.peer.membership;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import org.apache.pekko.remote.artery.tcp.SSLEngineProvider;
import scala.Option;

/// Provides Pekko with TLS engines. Certificate handling is delegated to a `Source`.
///
/// A connection to a node that has been unresponsive for a long time is dropped and replaced. Otherwise, recovery from
/// a network outage would have to wait for TCP's retransmission backoff. That wait is one minute after a one-minute
/// outage, and two minutes after a long outage.
public final class TlsEngines implements SSLEngineProvider {
    /// Creates TLS engines that request the peer's certificate.
    public interface Source {
        /// Creates the engine for one connection.
        /// @param isStale checked before each write. If it returns true, the engine must abort the connection
        SSLEngine engine(boolean client, String host, int port, BooleanSupplier isStale);

        /// Returns whether the peer is trusted. This is called after every handshake, including session
        /// resumption.
        boolean isTrusted(SSLSession session);
    }

    /// How long a node may be unresponsive before the connection to it is replaced. By then, the node has already
    /// been declared unreachable. A connection that is younger than this is never replaced.
    private static final long STALE_AFTER_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Source source;
    private final PhiFailureDetectors detectors;

    TlsEngines(Source source, PhiFailureDetectors detectors) {
        this.source = source;
        this.detectors = detectors;
    }

    @Override
    public SSLEngine createServerSSLEngine(String host, int port) {
        return source.engine(false, host, port, () -> false);
    }

    @Override
    public SSLEngine createClientSSLEngine(String host, int port) {
        String peer = host + ":" + port;
        long opened = System.nanoTime();
        return source.engine(
                true,
                host,
                port,
                () -> System.nanoTime() - opened >= STALE_AFTER_NANOS
                        && detectors.unresponsiveNanos(peer) >= STALE_AFTER_NANOS);
    }

    @Override
    public Option<Throwable> verifyClientSession(String host, SSLSession session) {
        return verify(host, session);
    }

    @Override
    public Option<Throwable> verifyServerSession(String host, SSLSession session) {
        return verify(host, session);
    }

    private Option<Throwable> verify(String host, SSLSession session) {
        return source.isTrusted(session)
                ? Option.empty()
                : Option.apply(new SecurityException("the host is not a node of this cluster: " + host));
    }
}
