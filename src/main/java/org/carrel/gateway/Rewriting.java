package org.carrel.gateway;

import java.net.InetAddress;
import java.util.List;
import java.util.Set;
import org.carrel.domain.kind.ProxyRules;
import org.carrel.domain.route.Destination;
import org.carrel.domain.user.Principal;
import org.carrel.gateway.http1.RequestRewrite;
import org.carrel.gateway.http1.ResponseRewrite;
import org.carrel.gateway.http1.Way;
import org.carrel.base.http.Header;
import org.carrel.session.access.Admission.Verdict.Open;

/// How the heads of one visitor's requests to one session, and of their answers, are written anew. Kept with the lease:
/// the next request nearly always needs the same.
record Rewriting(Asked asked, RequestRewrite there, ResponseRewrite back) {

    /// All of a request that decides about it, beside its lease.
    /// @param ours the proof was for us and isn't passed on
    /// @param untold headers by which proxies in front say who asks
    /// @param sandboxed its pages must not act as those of the host that serves them
    record Asked(
            Destination.InSession place,
            String scheme,
            String authority,
            InetAddress remote,
            boolean ours,
            Set<String> untold,
            boolean sandboxed) {
        Asked at(Destination.InSession other) {
            return new Asked(other, scheme, authority, remote, ours, untold, sandboxed);
        }
    }

    static Rewriting of(Asked asked, Principal by, Open open) {
        Destination.InSession place = asked.place();
        ProxyRules rules = open.rules();
        Way way = new Way(
                place.prefix(),
                rules.prefix() == ProxyRules.Prefix.STRIP,
                place.ownOrigin(),
                asked.scheme(),
                asked.authority(),
                rules.host() == ProxyRules.Host.LOCALHOST);
        Set<String> withheld = rules.withheld();
        List<Header> identity = IdentityHeaders.of(by, asked.remote(), way);
        rules.rootPath()
                .ifPresent(name -> identity.add(new Header(name, way.prefix().isEmpty() ? "/" : way.prefix())));
        RequestRewrite there = new RequestRewrite(way, asked.ours(), asked.untold(), identity, open.inject(), withheld);
        return new Rewriting(asked, there, new ResponseRewrite(way, asked.sandboxed(), withheld));
    }
}
