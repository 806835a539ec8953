package org.carrel.gateway.routing;

import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Locale;
import java.util.Optional;
import org.carrel.auth.identity.Identities;
import org.carrel.auth.identity.Identities.Identity;
import org.carrel.auth.identity.Identities.Identity.Known;
import org.carrel.base.http.RequestId;
import org.carrel.domain.route.Addresses;
import org.carrel.domain.route.Origin;
import org.carrel.gateway.context.EventLoopContext;
import org.carrel.gateway.http1.BadMessageException;
import org.carrel.gateway.http1.ForwardedHeaders;
import org.carrel.gateway.http1.RawRequest;
import org.carrel.gateway.http1.ReceivedHead;
import org.carrel.gateway.tls.ListenerTls;
import org.jspecify.annotations.Nullable;

/// Determines the user, client address and scheme of the requests on one connection, taking trusted proxies into
/// account.
public final class ClientIdentity {
    /// Marks a connection that another node has tunneled to this gateway.
    public static final AttributeKey<Boolean> TUNNELED = AttributeKey.valueOf("carrel.tunneled");

    private static final RequestId NO_REQUEST_ID = new RequestId("-");

    public final Channel channel;
    public final InetAddress peer;
    public final boolean isTunneled;
    private final EventLoopContext loop;
    /// The fixed identity of a client on the node's local socket, otherwise null.
    private final @Nullable Known local;
    private final boolean isProxy;
    private final ConnectionIdentityCache identityCache = new ConnectionIdentityCache();
    private boolean encrypted;

    public ClientIdentity(EventLoopContext loop, Channel channel, InetAddress peer, @Nullable Known local) {
        this.loop = loop;
        this.channel = channel;
        this.peer = peer;
        this.local = local;
        this.isTunneled = channel.hasAttr(TUNNELED);
        this.isProxy = local == null && !isTunneled && loop.parts.isTrusted(peer);
    }

    public boolean isLocal() {
        return local != null;
    }

    /// Returns whether a program on this machine sent the request over plain HTTP, and not through a reverse proxy.
    boolean isPlainFromThisMachine(RawRequest request) {
        return !encrypted
                && !request.fields().has("x-forwarded-for")
                && channel.localAddress() instanceof InetSocketAddress here
                && (peer.isLoopbackAddress() || peer.equals(here.getAddress()));
    }

    /// Records whether the connection uses TLS, which is known once the first bytes have arrived.
    public void onFirstBytes() {
        encrypted = ListenerTls.isEncrypted(channel);
    }

    /// Returns whether a hot restart is in progress and this connection uses TLS. The new Carrel process cannot
    /// take over a TLS connection, so the old process redirects the connection's requests to the new process.
    public boolean isLeftBehind() {
        return encrypted && loop.parts.isHandingOff();
    }

    /// Sets the request's authority to the host and port that the browser used. This is needed if the `Host` header
    /// is missing, or if a trusted proxy has rewritten that header.
    public void resolveAuthority(RawRequest request) throws BadMessageException {
        // HTTP/1.0 health checks send no Host header, so use the local address.
        if (!request.hasHost()) request.overrideAuthority(ownAddress());
        if (!isProxy) return;
        Addresses addresses = loop.parts.addresses.get();
        for (String authority : ForwardedHeaders.authorities(request.fields())) {
            String host = Addresses.hostIn(authority).toLowerCase(Locale.ROOT);
            // Keep the `Host` header, because it may include a port that the forwarded value lacks.
            if (host.equals(request.host())) return;
            if (!addresses.servesHost(host)) continue;
            request.overrideAuthority(authority);
            return;
        }
    }

    private String ownAddress() {
        if (!(channel.localAddress() instanceof InetSocketAddress here)) return "localhost";
        String address = here.getAddress().getHostAddress();
        int zone = address.indexOf('%');
        if (zone >= 0) address = address.substring(0, zone);
        return (address.indexOf(':') < 0 ? address : "[" + address + "]") + ":" + here.getPort();
    }

    /// Returns the scheme that the browser used. It is https if this connection uses TLS or a trusted proxy reports
    /// TLS.
    String scheme(RawRequest request) {
        return encrypted || isProxy && ForwardedHeaders.isEncrypted(request.fields()) ? "https" : "http";
    }

    /// Returns the browser's IP address.
    InetAddress remote(RawRequest request) {
        return isProxy ? ForwardedHeaders.client(request.fields(), peer, loop.parts::isTrusted) : peer;
    }

    Identity identify(RawRequest request, Origin addressed) {
        if (local != null) return local;
        Identities identities = loop.parts.identities;
        // Do not cache the identity, because an authenticating proxy sends many users' requests on one connection.
        if (!identities.proxyHeaders().isEmpty()) return identities.identify(head(request), addressed);
        Optional<Identity> known = identityCache.find(request, addressed, identities.version(), loop.now);
        if (known.isPresent()) return known.get();
        Identity found = identities.identify(head(request), addressed);
        identityCache.put(request, addressed, found);
        return found;
    }

    /// @throws BadMessageException if the request has conflicting credentials
    Identity identifyOrReject(RawRequest request, Origin addressed) throws BadMessageException {
        Identity identity = identify(request, addressed);
        if (identity instanceof Identity.Refused(int status, String reason) && status == 400)
            throw new BadMessageException(400, reason);
        return identity;
    }

    /// Returns the request head without a request ID, for callers that do not send a response.
    ReceivedHead head(RawRequest request) {
        return head(request, NO_REQUEST_ID);
    }

    ReceivedHead head(RawRequest request, RequestId id) {
        return ReceivedHead.of(request, scheme(request), remote(request), peer, id);
    }
}
