package org.carrel.gateway;

import java.io.InputStream;
import java.util.Optional;
import org.carrel.domain.user.Principal;
import org.carrel.base.http.BodyTooLarge;
import org.carrel.base.http.Request;
import org.carrel.base.http.RequestHead;
import org.carrel.auth.identity.Identities.Identity;

/// What a page sees of a request.
/// @param usualBytes of a body at most, unless the page says otherwise
/// @param opened     told when the body is asked for: a client may be waiting for `100 Continue`
record PageRequest(RequestHead head, Identity identity, PageBody content, long usualBytes, Runnable opened)
        implements Request {
    @Override
    public Optional<Principal> principal() {
        return identity instanceof Identity.Known known ? Optional.of(known.principal()) : Optional.empty();
    }

    @Override
    public Proof proof() {
        return identity instanceof Identity.Known known ? known.proof() : Proof.NONE;
    }

    @Override
    public InputStream body() throws BodyTooLarge {
        return body(usualBytes);
    }

    @Override
    public InputStream body(long mostBytes) throws BodyTooLarge {
        content.limit(mostBytes);
        opened.run();
        return content;
    }
}
