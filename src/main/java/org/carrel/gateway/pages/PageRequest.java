package org.carrel.gateway.pages;

import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.carrel.auth.identity.Identities.Identity;
import org.carrel.base.http.BodyTooLargeException;
import org.carrel.base.http.Request;
import org.carrel.base.http.RequestHead;
import org.carrel.domain.user.Principal;

/// The request that a page handler receives.
/// @param defaultMaxBytes the maximum body size, unless the handler sets another limit
/// @param onBodyOpened called when the handler opens the body, because the client may be waiting for `100 Continue`
record PageRequest(
        RequestHead head,
        Identity identity,
        AccessRecheck access,
        PageBody content,
        long defaultMaxBytes,
        Runnable onBodyOpened)
        implements Request {
    @Override
    public Optional<Principal> principal() {
        return identity instanceof Identity.Known known ? Optional.of(known.principal()) : Optional.empty();
    }

    @Override
    public AuthMethod authMethod() {
        return identity instanceof Identity.Known known ? known.authMethod() : AuthMethod.NONE;
    }

    @Override
    public InputStream body() throws BodyTooLargeException {
        return body(defaultMaxBytes);
    }

    @Override
    public InputStream body(long maxBytes) throws BodyTooLargeException {
        content.limit(maxBytes);
        onBodyOpened.run();
        return content;
    }

    @Override
    public void awaitBody() throws IOException {
        body();
        content.awaitBuffered();
    }

    @Override
    public void recheckWith(BooleanSupplier isAllowed) {
        access.add(isAllowed);
    }

    @Override
    public boolean isAbandoned() {
        return content.hasFailed();
    }

    @Override
    public boolean isStillAllowed() {
        return access.isAllowed();
    }
}
