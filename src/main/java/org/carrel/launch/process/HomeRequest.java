package org.carrel.launch.process;

import java.util.Optional;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;

/// Whose home a new session needs.
/// @param account    the account that has the user's name now; empty for owners that are not people
/// @param keepsFiles as in `LaunchSpec`
record HomeRequest(Owner user, Optional<AccountId> account, boolean keepsFiles) {}
