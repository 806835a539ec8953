package org.carrel.feature.users.email;

import java.io.IOException;
import org.carrel.domain.user.UserId;

/// Asks other gateways whether a reset link may be used now.
@FunctionalInterface
public interface ResetCheck {
    /// @param stamp identifies the password and the address for which the link was sent
    boolean allows(UserId user, String stamp) throws IOException, InterruptedException;
}
