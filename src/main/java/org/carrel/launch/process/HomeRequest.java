package org.carrel.launch.process;

import java.util.Optional;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;

/// Identifies the home that a new session needs.
/// @param account the account that currently has the user's name; empty for owners that are not people
/// @param keepsFiles whether the session cannot start without the home
record HomeRequest(Owner user, Optional<AccountId> account, boolean keepsFiles) {}
