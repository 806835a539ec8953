package org.carrel.launch.protocol;

import java.util.Optional;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;

/// Identifies the home directory that a new session needs.
/// @param account the ID of the account that currently has this user name, or empty if the session's owner is not a
///     person
/// @param keepsFiles whether the session requires the home directory in order to start
public record HomeRequest(Owner user, Optional<AccountId> account, boolean keepsFiles) {}
