package org.carrel.gateway;

import java.net.InetAddress;
import java.util.List;
import java.util.Set;
import org.carrel.base.http.Header;
import org.carrel.domain.kind.ProxyRules;
import org.carrel.domain.route.Destination;
import org.carrel.domain.user.Principal;
import org.carrel.gateway.http1.RequestRewrite;
import org.carrel.gateway.http1.ResponseRewrite;
import org.carrel.gateway.http1.UrlMapping;
import org.carrel.session.access.Admission.Verdict.Open;

/// The rewriters for the request and response heads between one client and one session. [HeldLease] caches them,
/// because the client's next request almost always needs the same rewriters.
record HeadRewriters(RequestContext context, RequestRewrite request, ResponseRewrite response) {

    /// The properties of a request that affect how its headers are rewritten. All other inputs come from the
    /// [HeldLease].
    /// @param dropsAuthorization whether the request's credential was meant for Carrel and must not be forwarded
    /// @param droppedHeaders the identity headers of reverse proxies, which must not be forwarded
    /// @param sandboxed whether the app's pages must be isolated from the web origin that serves them
    record RequestContext(
            Destination.InSession place,
            String scheme,
            String authority,
            InetAddress remote,
            boolean dropsAuthorization,
            Set<String> droppedHeaders,
            boolean sandboxed) {
        RequestContext at(Destination.InSession other) {
            return new RequestContext(other, scheme, authority, remote, dropsAuthorization, droppedHeaders, sandboxed);
        }
    }

    static HeadRewriters of(RequestContext context, Principal principal, Open open) {
        Destination.InSession place = context.place();
        ProxyRules rules = open.rules();
        UrlMapping way = new UrlMapping(
                place.prefix(),
                rules.prefix() == ProxyRules.Prefix.STRIP,
                place.ownOrigin(),
                context.scheme(),
                context.authority(),
                rules.host() == ProxyRules.Host.LOCALHOST);
        Set<String> withheld = rules.withheld();
        List<Header> identity = IdentityHeaders.of(principal, context.remote(), way);
        rules.rootPath()
                .ifPresent(name -> identity.add(new Header(name, way.prefix().isEmpty() ? "/" : way.prefix())));
        RequestRewrite request = new RequestRewrite(
                way, context.dropsAuthorization(), context.droppedHeaders(), identity, open.inject(), withheld);
        return new HeadRewriters(context, request, new ResponseRewrite(way, context.sandboxed(), withheld));
    }
}
