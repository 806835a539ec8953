package org.carrel.cluster;

import static org.carrel.domain.Require.require;

import java.net.SocketAddress;
import java.net.URI;
import java.util.Objects;
import java.util.regex.Pattern;

/// The WebSocket URL at which a node accepts peer connections through third-party HTTP proxies, such as
/// `wss://proxy.example/n3`.
///
/// The choice between `ws` and `wss` matters only to the proxy. The nodes always encrypt and authenticate their traffic
/// inside the WebSocket.
public final class PeerUrl extends SocketAddress {
    private static final long serialVersionUID = 1;
    private static final int MAX_LENGTH = 500;
    private static final Pattern HOST = Pattern.compile("[A-Za-z0-9.-]{1,253}|\\[[0-9A-Fa-f:.]{2,45}]");

    private final URI uri;

    private PeerUrl(URI uri) {
        this.uri = uri;
    }

    /// @throws IllegalArgumentException with a message that describes the expected format
    public static PeerUrl of(String text) {
        String errorMessage = "must be a URL of at most " + MAX_LENGTH + " characters, such as wss://proxy.example/n3";
        require(text.length() <= MAX_LENGTH, errorMessage);
        try {
            URI uri = URI.create(text);
            boolean ws = "ws".equals(uri.getScheme()) || "wss".equals(uri.getScheme());
            String host = uri.getHost();
            require(ws && host != null && HOST.matcher(host).matches(), errorMessage);
            require(uri.getRawUserInfo() == null && uri.getRawFragment() == null, errorMessage);
            require(uri.getPort() != 0 && uri.getPort() < 65536, errorMessage);
            return new PeerUrl(uri);
        } catch (IllegalArgumentException invalid) {
            throw new IllegalArgumentException(errorMessage, invalid);
        }
    }

    public URI uri() {
        return uri;
    }

    public boolean isEncrypted() {
        return "wss".equals(uri.getScheme());
    }

    /// Returns the host, without the brackets of an IPv6 address.
    public String host() {
        String host = Objects.requireNonNull(uri.getHost());
        return host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
    }

    public int port() {
        if (uri.getPort() > 0) return uri.getPort();
        return isEncrypted() ? 443 : 80;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof PeerUrl url && url.uri.equals(uri);
    }

    @Override
    public int hashCode() {
        return uri.hashCode();
    }

    @Override
    public String toString() {
        return uri.toString();
    }
}
