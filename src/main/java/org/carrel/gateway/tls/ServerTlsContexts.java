package org.carrel.gateway.tls;

import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.OpenSslContextOption;
import io.netty.handler.ssl.OpenSslSessionContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.security.PrivateKey;
import java.time.Duration;
import java.util.Set;
import javax.net.ssl.SSLException;

/// Builds the listener's TLS context. If the native BoringSSL library loads and supports the key type, the context uses
/// BoringSSL. Otherwise it uses the JDK's implementation (docs/adr/0055).
final class ServerTlsContexts {
    private static final Set<String> NATIVE_KEYS = Set.of("RSA", "EC");
    /// How long a TLS session can be resumed. This matches the JDK's default, whereas Netty's is five minutes.
    private static final Duration SESSION_LIFE = Duration.ofHours(24);

    private ServerTlsContexts() {}

    /// @param key the private key that was passed to `builder`
    static SslContext build(SslContextBuilder builder, PrivateKey key) throws SSLException {
        if (!NATIVE_KEYS.contains(key.getAlgorithm()) || !OpenSsl.isAvailable())
            return builder.sslProvider(SslProvider.JDK).build();
        SslContext context = builder.sslProvider(SslProvider.OPENSSL)
                // Nothing in the handshake blocks, and each task would cost an extra call into Java.
                .option(OpenSslContextOption.USE_TASKS, false)
                .sessionTimeout(SESSION_LIFE.toSeconds())
                .build();
        // Enable session tickets, which TLS 1.3 needs for resumption. Without arguments, BoringSSL generates and
        // rotates the keys.
        if (context.sessionContext() instanceof OpenSslSessionContext sessions) sessions.setTicketKeys();
        return context;
    }
}
