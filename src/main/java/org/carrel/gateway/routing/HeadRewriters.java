package org.carrel.gateway.routing;

import java.net.InetAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.base.http.Header;
import org.carrel.domain.kind.ProxyRules;
import org.carrel.domain.route.Destination;
import org.carrel.domain.user.Principal;
import org.carrel.gateway.http1.RequestRewrite;
import org.carrel.gateway.http1.ResponseRewrite;
import org.carrel.gateway.http1.UrlMapping;
import org.carrel.session.access.Admission.Verdict.Open;

/// The rewriters for the request and response heads between one client and one session. `HeldLease` caches them,
/// because the client's next request almost always needs the same rewriters.
public record HeadRewriters(RequestContext context, RequestRewrite request, ResponseRewrite response) {
    /// The headers besides `Authorization` in which browsers and Posit Connect's clients send credentials.
    private static final Set<String> CREDENTIAL_HEADERS =
            Set.of("Cookie", "X-Auth-Token", "X-Auth-Signature", "X-RSC-Authorization");

    /// The properties of a request that affect how its headers are rewritten. All other inputs come from the
    /// `HeldLease`.
    /// @param dropsAuthorization whether the request's credential was meant for Carrel and must not be forwarded
    /// @param droppedHeaders the identity headers of reverse proxies, which must not be forwarded
    /// @param sandboxed whether the app's pages must be isolated from the web origin that serves them
    /// @param apiCaller the caller of a published API, whom the identity headers name instead of the lease's holder
    public record RequestContext(
            Destination.InSession place,
            String scheme,
            String authority,
            InetAddress remote,
            boolean dropsAuthorization,
            Set<String> droppedHeaders,
            boolean sandboxed,
            Optional<Principal> apiCaller,
            CorsGrant cors) {
        ResponseRewrite.Isolation isolation() {
            if (apiCaller.isPresent()) return ResponseRewrite.Isolation.DATA_ONLY;
            return sandboxed ? ResponseRewrite.Isolation.UNIQUE_ORIGIN : ResponseRewrite.Isolation.NONE;
        }

        RequestContext at(Destination.InSession other) {
            return new RequestContext(
                    other, scheme, authority, remote, dropsAuthorization, droppedHeaders, sandboxed, apiCaller, cors);
        }
    }

    public static HeadRewriters of(RequestContext context, Principal principal, Open open) {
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
        List<Header> identity = IdentityHeaders.of(
                context.apiCaller().orElse(principal),
                context.remote(),
                way,
                context.apiCaller().isPresent());
        rules.rootPath()
                .ifPresent(name -> identity.add(new Header(name, way.prefix().isEmpty() ? "/" : way.prefix())));
        Set<String> dropped = new HashSet<>(context.droppedHeaders());
        if (context.apiCaller().isPresent()) dropped.addAll(CREDENTIAL_HEADERS);
        RequestRewrite request =
                new RequestRewrite(way, context.dropsAuthorization(), dropped, identity, open.inject(), withheld);
        return new HeadRewriters(
                context,
                request,
                new ResponseRewrite(
                        way, context.isolation(), withheld, context.cors().headers()));
    }
}
