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

/// Who does the listener's TLS: BoringSSL where its library loads and it knows the key, else the JDK (docs/adr/0055).
final class ServerContexts {
    private static final Set<String> NATIVE_KEYS = Set.of("RSA", "EC");
    /// Of a session that can be resumed: the JDK's, where Netty's would be five minutes.
    private static final Duration SESSION_LIFE = Duration.ofHours(24);

    private ServerContexts() {}

    /// @param key the one that `builder` was given
    static SslContext build(SslContextBuilder builder, PrivateKey key) throws SSLException {
        if (!NATIVE_KEYS.contains(key.getAlgorithm()) || !OpenSsl.isAvailable())
            return builder.sslProvider(SslProvider.JDK).build();
        SslContext context = builder.sslProvider(SslProvider.OPENSSL)
                // nothing in a handshake blocks, and each task is a round through Java
                .option(OpenSslContextOption.USE_TASKS, false)
                .sessionTimeout(SESSION_LIFE.toSeconds())
                .build();
        // without keys: BoringSSL makes and rotates its own. TLS 1.3 resumes by tickets alone
        if (context.sessionContext() instanceof OpenSslSessionContext sessions) sessions.setTicketKeys();
        return context;
    }
}
