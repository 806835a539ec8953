package org.carrel.auth.ldap;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

/// Creates TLS connections to one LDAP host. Without this class, the LDAP library would accept a certificate for any
/// host name, and would wait forever for a stalled handshake.
///
/// The handshake is deferred until the first request, because Samba 4.17 never responds to a request that follows a
/// separate handshake.
final class LdapTlsSocketFactory extends SSLSocketFactory {
    private final SSLSocketFactory delegate;
    private final String host;
    private final int timeoutMillis;

    /// @param delegate determines which certificate authorities are trusted
    /// @param host the name that the certificate must contain
    /// @param timeout the timeout for connecting and for each step of the handshake
    LdapTlsSocketFactory(SSLSocketFactory delegate, String host, Duration timeout) {
        this.delegate = delegate;
        this.host = host;
        this.timeoutMillis = (int) timeout.toMillis();
    }

    /// Opens an `ldaps://` connection.
    @Override
    public Socket createSocket(InetAddress address, int port) throws IOException {
        Socket plain = new Socket();
        try {
            plain.connect(new InetSocketAddress(address, port), timeoutMillis);
            return createSocket(plain, host, port, true);
        } catch (IOException failed) {
            plain.close();
            throw failed;
        }
    }

    /// Adds TLS to an existing connection, as StartTLS requires.
    @Override
    public Socket createSocket(Socket plain, String ignored, int port, boolean autoClose) throws IOException {
        SSLSocket encrypted = (SSLSocket) delegate.createSocket(plain, host, port, autoClose);
        SSLParameters parameters = encrypted.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("LDAPS");
        encrypted.setSSLParameters(parameters);
        encrypted.setSoTimeout(timeoutMillis);
        return encrypted;
    }

    @Override
    public Socket createSocket(String name, int port) throws IOException {
        return createSocket(InetAddress.getByName(name), port);
    }

    @Override
    public Socket createSocket(String name, int port, InetAddress from, int fromPort) {
        throw new UnsupportedOperationException("binding to a local address is not supported");
    }

    @Override
    public Socket createSocket(InetAddress address, int port, InetAddress from, int fromPort) {
        throw new UnsupportedOperationException("binding to a local address is not supported");
    }

    @Override
    public String[] getDefaultCipherSuites() {
        return delegate.getDefaultCipherSuites();
    }

    @Override
    public String[] getSupportedCipherSuites() {
        return delegate.getSupportedCipherSuites();
    }
}
