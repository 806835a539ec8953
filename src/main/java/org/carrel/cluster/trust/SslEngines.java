package org.carrel.cluster.trust;

import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;

/// Configures the JDK's TLS engines for connections between nodes, which use only TLS 1.3. Netty's `SslContext` is
/// avoided, because it probes keys and key stores on first use, which adds a third of a second to every startup.
final class SslEngines {
    private static final String[] PROTOCOLS = {"TLSv1.3"};
    /// The cipher suites, fastest first. Speed decides the order, because both suites will stay secure beyond a
    /// cluster's lifetime.
    private static final String[] CIPHERS = {"TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384"};

    private SslEngines() {}

    static SSLContext context(KeyManager keyManager, TrustManager... trustManagers) {
        try {
            SSLContext context = SSLContext.getInstance(PROTOCOLS[0]);
            context.init(new KeyManager[] {keyManager}, trustManagers, new SecureRandom());
            return context;
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException(impossible); // Java has supported TLS 1.3 since version 11.
        }
    }

    /// @param mutual whether a server requires a client certificate
    /// @param protocols the ALPN protocols (RFC 7301) in order of preference, or an empty list to disable ALPN
    static SSLEngine configure(SSLEngine engine, boolean client, boolean mutual, List<String> protocols) {
        engine.setUseClientMode(client);
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setProtocols(PROTOCOLS);
        parameters.setCipherSuites(CIPHERS);
        parameters.setUseCipherSuitesOrder(true);
        if (!client) parameters.setNeedClientAuth(mutual);
        parameters.setApplicationProtocols(protocols.toArray(String[]::new));
        engine.setSSLParameters(parameters);
        return engine;
    }
}
