package org.carrel.support;

import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.carrel.base.http.Request;
import org.carrel.base.http.RequestHead;
import org.carrel.domain.user.Principal;

/// A request that can repeat its access decisions, as the gateway does during a transfer.
public record OpenRequest(
        RequestHead head,
        Optional<Principal> principal,
        Request.AuthMethod authMethod,
        InputStream body,
        List<BooleanSupplier> decisions)
        implements Request {
    @Override
    public void recheckWith(BooleanSupplier isAllowed) {
        decisions.add(isAllowed);
    }

    public boolean isAllowed() {
        return decisions.stream().allMatch(BooleanSupplier::getAsBoolean);
    }
}
