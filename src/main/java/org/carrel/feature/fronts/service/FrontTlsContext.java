package org.carrel.feature.fronts.service;

import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.function.Supplier;
import org.carrel.base.file.FileStamp;
import org.carrel.cluster.trust.ServerKey;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The TLS context of one TCP front. It uses the same server certificate as the portal. If a client CA file is
/// configured, it also verifies client certificates. Certificate changes apply to new connections.
final class FrontTlsContext {
    private static final Logger log = LoggerFactory.getLogger(FrontTlsContext.class);

    private record Source(ServerKey pair, Optional<FileStamp> clients) {}

    private record InUse(SslContext context, Source source) {}

    private final Supplier<ServerKey> certificate;
    private final Optional<Path> clients;
    private volatile InUse inUse;
    private @Nullable Source lastRejected;

    /// @param certificate supplies the current server certificate
    /// @param clients a PEM file with the authorities for client certificates
    /// @throws IOException if the initial certificates are unusable; the message names the file and says what to do
    FrontTlsContext(Supplier<ServerKey> certificate, Optional<Path> clients) throws IOException {
        this.certificate = certificate;
        this.clients = clients;
        this.inUse = build(new Source(certificate.get(), clients.flatMap(FileStamp::of)));
    }

    /// Returns the context to use for a new connection.
    SslContext context() {
        return inUse.context;
    }

    /// Reloads the certificates if they have changed. If the new certificates are unusable, the current ones stay
    /// in use. Must be called periodically.
    void reloadIfChanged() {
        Source now = new Source(certificate.get(), clients.flatMap(FileStamp::of));
        if (now.equals(inUse.source) || now.equals(lastRejected)) return;
        try {
            inUse = build(now);
            lastRejected = null;
        } catch (IOException | RuntimeException unusable) {
            lastRejected = now;
            log.error(
                    "could not reload the TLS certificates for service ports;"
                            + " the current certificates stay in use reason=\"{}\"",
                    unusable.getMessage());
        }
    }

    private InUse build(Source of) throws IOException {
        SslContextBuilder builder = SslContextBuilder.forServer(of.pair.key(), of.pair.chain())
                .sslProvider(SslProvider.JDK)
                .protocols("TLSv1.3", "TLSv1.2");
        if (clients.isPresent())
            builder.trustManager(ServerKey.certificates(clients.get()).toArray(X509Certificate[]::new))
                    .clientAuth(ClientAuth.OPTIONAL);
        return new InUse(builder.build(), of);
    }
}
