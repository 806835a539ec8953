package org.carrel.auth.identity;

import org.carrel.domain.user.AccountId;

/// Provides the email addresses that users have entered and confirmed themselves. Only gateways know them.
@FunctionalInterface
public interface ConfirmedAddresses {
    /// Returns an empty string if the user has confirmed no address.
    String of(AccountId account);
}
