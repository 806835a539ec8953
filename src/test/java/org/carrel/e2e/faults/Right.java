package org.carrel.e2e.faults;

import java.util.HashMap;
import java.util.Map;

/// The model of something that can be granted and revoked, such as a token or a group membership.
///
/// During a round, each side of a partition sends all its changes to one gateway and sees only these changes.
final class Right {
    private final Map<Gateway, Boolean> lastChanges = new HashMap<>();
    private boolean settled;

    Right(boolean granted) {
        settled = granted;
    }

    static Right grantedAt(Gateway gateway) {
        Right right = new Right(false);
        right.set(gateway, true);
        return right;
    }

    boolean isGrantedAt(Gateway gateway) {
        return lastChanges.getOrDefault(gateway, settled);
    }

    /// Records an acknowledged change.
    void set(Gateway gateway, boolean granted) {
        lastChanges.put(gateway, granted);
    }

    /// The state that all nodes must reach. A revocation wins over whatever the other side did.
    boolean isGranted() {
        return lastChanges.isEmpty() ? settled : !lastChanges.containsValue(false);
    }

    /// Whether a revocation on one side may have overruled a later grant on the other side. Both results are correct
    /// in that case.
    boolean isContested() {
        return lastChanges.size() > 1 && isGranted();
    }

    /// Ends the round.
    void settle(boolean granted) {
        settled = granted;
        lastChanges.clear();
    }

    void settle() {
        settle(isGranted());
    }
}
