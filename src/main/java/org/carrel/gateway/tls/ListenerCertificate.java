package org.carrel.gateway.tls;

import io.netty.handler.ssl.SslContext;
import java.time.Instant;
import org.carrel.base.AlertSource;
import org.carrel.cluster.trust.ServerKey;

/// The public listener's certificate, which can change while Carrel runs. New connections use the new certificate, and
/// existing connections are not affected. The certificate comes from files, unless a feature provides it.
public interface ListenerCertificate extends AlertSource {
    /// Returns the key in use, without blocking.
    ServedKey current();

    /// Returns the current TLS context. Call this method for each new connection.
    default SslContext context() {
        return current().context();
    }

    /// Returns the current key and certificate, for callers that build their own TLS context.
    default ServerKey pair() {
        return current().pair();
    }

    default Instant expiresAt() {
        return pair().expiresAt();
    }
}
