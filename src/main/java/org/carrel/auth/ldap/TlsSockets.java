package org.carrel.auth.ldap;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

/// Encrypted connections to one host. The library alone takes a certificate for any name, and waits for ever for a
/// server that is silent while keys are exchanged.
///
/// Keys are exchanged with the first request: Samba 4.17 never answers one that comes after an exchange of its own.
final class TlsSockets extends SSLSocketFactory {
    private final SSLSocketFactory any;
    private final String host;
    private final int patienceMillis;

    /// @param any      knows whose certificates count
    /// @param host     must stand in the certificate
    /// @param patience for the connection, and for each step of the exchange of keys
    TlsSockets(SSLSocketFactory any, String host, Duration patience) {
        this.any = any;
        this.host = host;
        this.patienceMillis = (int) patience.toMillis();
    }

    /// `ldaps://`
    @Override
    public Socket createSocket(InetAddress address, int port) throws IOException {
        Socket plain = new Socket();
        try {
            plain.connect(new InetSocketAddress(address, port), patienceMillis);
            return createSocket(plain, host, port, true);
        } catch (IOException failed) {
            plain.close();
            throw failed;
        }
    }

    /// after StartTLS
    @Override
    public Socket createSocket(Socket plain, String ignored, int port, boolean autoClose) throws IOException {
        SSLSocket encrypted = (SSLSocket) any.createSocket(plain, host, port, autoClose);
        SSLParameters parameters = encrypted.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("LDAPS");
        encrypted.setSSLParameters(parameters);
        encrypted.setSoTimeout(patienceMillis);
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
        return any.getDefaultCipherSuites();
    }

    @Override
    public String[] getSupportedCipherSuites() {
        return any.getSupportedCipherSuites();
    }
}
