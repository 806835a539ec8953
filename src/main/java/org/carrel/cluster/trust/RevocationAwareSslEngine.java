package org.carrel.cluster.trust;

import java.nio.ByteBuffer;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/// A TLS engine that lets Carrel abort connections that a library manages. If the peer is revoked, the next read or
/// write fails. If the connection becomes stale, the next write fails.
final class RevocationAwareSslEngine extends SSLEngine {
    private final SSLEngine engine;
    private final RevokedNodeList revokedNodes;
    private final BooleanSupplier isStale;
    private volatile long checkedVersion;
    private volatile boolean isAborted;

    /// @param isStale tests before each write whether to abort the connection. Reads need no test, because waiting
    ///     on a stale connection costs nothing
    RevocationAwareSslEngine(SSLEngine engine, RevokedNodeList revokedNodes, BooleanSupplier isStale) {
        super(engine.getPeerHost(), engine.getPeerPort());
        this.engine = engine;
        this.revokedNodes = revokedNodes;
        this.isStale = isStale;
        this.checkedVersion = revokedNodes.version();
    }

    /// Throws an exception if the peer has been revoked. The check runs only after the revocation list has changed.
    /// An unfinished handshake passes, because the handshake checks for revocation itself.
    private void checkNotRevoked() throws SSLException {
        long now = revokedNodes.version();
        if (now == checkedVersion) return;
        try {
            for (Certificate presented : engine.getSession().getPeerCertificates())
                if (presented instanceof X509Certificate certificate
                        && Peer.of(certificate)
                                .filter(peer -> revokedNodes.isRevoked(peer.node()))
                                .isPresent()) throw abort("the peer node has been revoked");
        } catch (SSLPeerUnverifiedException unverified) {
            // The handshake has not finished yet.
        }
        checkedVersion = now;
    }

    /// A failed engine must report that it is done. Otherwise, Pekko retries a handshake's write recursively, until a
    /// stack overflow takes this node out of the cluster.
    private SSLException abort(String reason) {
        isAborted = true;
        return new SSLException(reason);
    }

    @Override
    public SSLEngineResult wrap(ByteBuffer[] sources, int offset, int length, ByteBuffer to) throws SSLException {
        checkNotRevoked();
        if (isStale.getAsBoolean()) throw abort("the peer has not responded within the timeout");
        return engine.wrap(sources, offset, length, to);
    }

    @Override
    public SSLEngineResult unwrap(ByteBuffer from, ByteBuffer[] targets, int offset, int length) throws SSLException {
        checkNotRevoked();
        return engine.unwrap(from, targets, offset, length);
    }

    @Override
    public Runnable getDelegatedTask() {
        return engine.getDelegatedTask();
    }

    @Override
    public void closeInbound() throws SSLException {
        engine.closeInbound();
    }

    @Override
    public boolean isInboundDone() {
        return isAborted || engine.isInboundDone();
    }

    @Override
    public void closeOutbound() {
        engine.closeOutbound();
    }

    @Override
    public boolean isOutboundDone() {
        return isAborted || engine.isOutboundDone();
    }

    @Override
    public String[] getSupportedCipherSuites() {
        return engine.getSupportedCipherSuites();
    }

    @Override
    public String[] getEnabledCipherSuites() {
        return engine.getEnabledCipherSuites();
    }

    @Override
    public void setEnabledCipherSuites(String[] suites) {
        engine.setEnabledCipherSuites(suites);
    }

    @Override
    public String[] getSupportedProtocols() {
        return engine.getSupportedProtocols();
    }

    @Override
    public String[] getEnabledProtocols() {
        return engine.getEnabledProtocols();
    }

    @Override
    public void setEnabledProtocols(String[] protocols) {
        engine.setEnabledProtocols(protocols);
    }

    @Override
    public SSLSession getSession() {
        return engine.getSession();
    }

    @Override
    public SSLSession getHandshakeSession() {
        return engine.getHandshakeSession();
    }

    @Override
    public void beginHandshake() throws SSLException {
        engine.beginHandshake();
    }

    @Override
    public HandshakeStatus getHandshakeStatus() {
        return engine.getHandshakeStatus();
    }

    @Override
    public void setUseClientMode(boolean client) {
        engine.setUseClientMode(client);
    }

    @Override
    public boolean getUseClientMode() {
        return engine.getUseClientMode();
    }

    @Override
    public void setNeedClientAuth(boolean need) {
        engine.setNeedClientAuth(need);
    }

    @Override
    public boolean getNeedClientAuth() {
        return engine.getNeedClientAuth();
    }

    @Override
    public void setWantClientAuth(boolean want) {
        engine.setWantClientAuth(want);
    }

    @Override
    public boolean getWantClientAuth() {
        return engine.getWantClientAuth();
    }

    @Override
    public void setEnableSessionCreation(boolean enabled) {
        engine.setEnableSessionCreation(enabled);
    }

    @Override
    public boolean getEnableSessionCreation() {
        return engine.getEnableSessionCreation();
    }

    @Override
    public SSLParameters getSSLParameters() {
        return engine.getSSLParameters();
    }

    @Override
    public void setSSLParameters(SSLParameters parameters) {
        engine.setSSLParameters(parameters);
    }

    @Override
    public String getApplicationProtocol() {
        return engine.getApplicationProtocol();
    }

    @Override
    public String getHandshakeApplicationProtocol() {
        return engine.getHandshakeApplicationProtocol();
    }

    @Override
    public void setHandshakeApplicationProtocolSelector(BiFunction<SSLEngine, List<String>, String> selector) {
        engine.setHandshakeApplicationProtocolSelector(selector);
    }

    @Override
    public BiFunction<SSLEngine, List<String>, String> getHandshakeApplicationProtocolSelector() {
        return engine.getHandshakeApplicationProtocolSelector();
    }
}
