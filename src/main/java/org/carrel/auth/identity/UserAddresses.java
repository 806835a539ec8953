package org.carrel.auth.identity;

import java.util.Optional;
import org.carrel.domain.user.MailAddress;
import org.carrel.domain.user.UserId;

/// Finds the address for a user's notifications, without blocking. Only gateways know the addresses. An address may be
/// unconfirmed, so never send a credential to it.
@FunctionalInterface
public interface UserAddresses {
    Optional<MailAddress> of(UserId user);
}
