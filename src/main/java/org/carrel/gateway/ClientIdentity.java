package org.carrel.gateway;

import io.netty.channel.Channel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Locale;
import java.util.Optional;
import org.carrel.domain.route.Addresses;
import org.carrel.domain.route.Origin;
import org.carrel.gateway.http1.BadMessageException;
import org.carrel.gateway.http1.Forwarded;
import org.carrel.gateway.http1.RawRequest;
import org.carrel.gateway.http1.ReceivedHead;
import org.carrel.gateway.tls.ListenerTls;
import org.carrel.base.http.RequestId;
import org.carrel.auth.identity.Identities;
import org.carrel.auth.identity.Identities.Identity;
import org.carrel.auth.identity.Identities.Identity.Known;
import org.jspecify.annotations.Nullable;

/// Who asks on one connection: the browser's address and scheme, also behind proxies whose word counts, and the user.
final class ClientIdentity {
    private static final RequestId UNNUMBERED = new RequestId("-");

    final Channel channel;
    final InetAddress peer;
    private final Loop loop;
    /// who is there whatever a request says, on the node's own socket
    private final @Nullable Known local;
    private final boolean isProxy;
    private final RecentProofs recent = new RecentProofs();
    private boolean encrypted;

    ClientIdentity(Loop loop, Channel channel, InetAddress peer, @Nullable Known local) {
        this.loop = loop;
        this.channel = channel;
        this.peer = peer;
        this.local = local;
        this.isProxy = local == null && loop.parts.isTrusted(peer);
    }

    boolean isLocal() {
        return local != null;
    }

    /// Whether its bytes come encrypted is known from the first of them on.
    void firstBytesCame() {
        encrypted = ListenerTls.isOn(channel);
    }

    /// The gateway leaves and can't give this connection to the next one, since it is encrypted: what comes in on it is
    /// sent there instead.
    boolean isLeftBehind() {
        return encrypted && loop.parts.isLeaving();
    }

    /// Sees to it that a request says by which address its browser asked, where `Host` doesn't.
    void address(RawRequest request) throws BadMessageException {
        // as health checks ask in HTTP/1.0: whoever is at this address is meant
        if (!request.hasHost()) request.addressedTo(ownAddress());
        if (!isProxy) return;
        Addresses addresses = loop.parts.addresses.get();
        for (String authority : Forwarded.authorities(request.fields())) {
            String host = Addresses.hostIn(authority).toLowerCase(Locale.ROOT);
            // `Host` may know the port where this one doesn't
            if (host.equals(request.host())) return;
            if (!addresses.serve(host)) continue;
            request.addressedTo(authority);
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

    /// as the browser sees it: the connection is encrypted, or was up to a trusted proxy that says so
    String scheme(RawRequest request) {
        return encrypted || isProxy && Forwarded.isEncrypted(request.fields()) ? "https" : "http";
    }

    /// whose browser it is
    InetAddress remote(RawRequest request) {
        return isProxy ? Forwarded.client(request.fields(), peer, loop.parts::isTrusted) : peer;
    }

    Identity identify(RawRequest request, Origin addressed) {
        if (local != null) return local;
        Identities identities = loop.parts.identities;
        // a proxy sends many people's requests on one connection, and says with each whose it is
        if (!identities.proxyHeaders().isEmpty()) return identities.identify(head(request), addressed);
        Optional<Identity> known = recent.find(request, addressed, identities.version(), loop.now);
        if (known.isPresent()) return known.get();
        Identity found = identities.identify(head(request), addressed);
        recent.remember(request, addressed, found);
        return found;
    }

    /// @throws BadMessageException when its proofs contradict each other
    Identity identifySoundly(RawRequest request, Origin addressed) throws BadMessageException {
        Identity identity = identify(request, addressed);
        if (identity instanceof Identity.Refused(int status, String why) && status == 400)
            throw new BadMessageException(400, why);
        return identity;
    }

    /// for those who ask without an answer of their own in mind
    ReceivedHead head(RawRequest request) {
        return head(request, UNNUMBERED);
    }

    ReceivedHead head(RawRequest request, RequestId id) {
        return ReceivedHead.of(request, scheme(request), remote(request), peer, id);
    }
}
