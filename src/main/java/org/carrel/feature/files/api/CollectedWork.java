package org.carrel.feature.files.api;

import java.util.Set;
import org.carrel.domain.user.AccountId;

/// Reports whose home directories may have the only copy of work that was collected from other users.
@FunctionalInterface
public interface CollectedWork {
    Set<AccountId> holders();
}
