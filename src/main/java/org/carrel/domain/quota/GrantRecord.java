package org.carrel.domain.quota;

import java.util.Comparator;
import org.carrel.domain.user.AccountId;

/// A [Grant] in the replicated store. A grant is never changed, only revoked.
/// @param account the account that receives the quota increase. The increase stays with this account even if someone
///     else takes over the user name
/// @param revoked whether the grant was revoked, which is permanent
public record GrantRecord(Grant grant, AccountId account, boolean revoked) {
    public GrantRecord revoke() {
        return new GrantRecord(grant, account, true);
    }

    /// Merges two nodes' copies of the same grant. COMPAT(c597d6f5): If both nodes imported the grant from an earlier
    /// Carrel version, the copies can name different accounts.
    public GrantRecord merged(GrantRecord other) {
        int order = Comparator.comparing(GrantRecord::account)
                .thenComparing(it -> it.grant().toString())
                .compare(this, other);
        GrantRecord first = order <= 0 ? this : other;
        return new GrantRecord(first.grant, first.account, revoked || other.revoked);
    }
}
