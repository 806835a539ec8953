package org.carrel.feature.fronts.service;

import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.function.Supplier;
import org.carrel.cluster.trust.ServerKey;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// TLS of one front: with the public listener's certificate, whichever is in use there, and that of clients where it is
/// said by whom they are vouched for. New connections get what changed.
final class Encryption {
    private static final Logger log = LoggerFactory.getLogger(Encryption.class);

    /// What changes when a file is written or replaced.
    private record Stamp(Object file, long modified, long size) {}

    private record Source(ServerKey pair, Optional<Stamp> clients) {}

    private record InUse(SslContext context, Source source) {}

    private final Supplier<ServerKey> certificate;
    private final Optional<Path> clients;
    private volatile InUse inUse;
    private @Nullable Source refused;

    /// @param certificate the one of the moment
    /// @param clients     PEM
    /// @throws IOException when there is nothing to begin with, with the file and the next step
    Encryption(Supplier<ServerKey> certificate, Optional<Path> clients) throws IOException {
        this.certificate = certificate;
        this.clients = clients;
        this.inUse = make(new Source(certificate.get(), stamp()));
    }

    /// For one new connection.
    SslContext context() {
        return inUse.context;
    }

    /// To be called now and then: takes what is new. What can't be used leaves the present one alone.
    void look() {
        Source now = new Source(certificate.get(), stamp());
        if (now.equals(inUse.source) || now.equals(refused)) return;
        try {
            inUse = make(now);
            refused = null;
        } catch (IOException | RuntimeException unusable) {
            refused = now;
            log.error(
                    "could not reload the TLS certificates for service ports;"
                            + " the current certificates stay in use why=\"{}\"",
                    unusable.getMessage());
        }
    }

    private InUse make(Source of) throws IOException {
        SslContextBuilder builder = SslContextBuilder.forServer(of.pair.key(), of.pair.chain())
                .sslProvider(SslProvider.JDK)
                .protocols("TLSv1.3", "TLSv1.2");
        if (clients.isPresent())
            builder.trustManager(ServerKey.certificates(clients.get()).toArray(X509Certificate[]::new))
                    .clientAuth(ClientAuth.OPTIONAL);
        return new InUse(builder.build(), of);
    }

    private Optional<Stamp> stamp() {
        return clients.flatMap(file -> {
            try {
                BasicFileAttributes it = Files.readAttributes(file, BasicFileAttributes.class);
                return Optional.of(new Stamp(it.fileKey(), it.lastModifiedTime().toMillis(), it.size()));
            } catch (IOException gone) {
                return Optional.empty();
            }
        });
    }
}
