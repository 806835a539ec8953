package org.carrel.auth.identity;

import java.io.IOException;
import java.util.List;
import java.util.function.Predicate;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.UserId;

/// A feature's part in a hand-over, which gives what a removed user owned to another user (docs/adr/0136).
public interface Possessions {
    /// The removed user. One user can have several account IDs.
    /// @param is tests whether the user holds what was granted to an account
    /// @param owns tests whether the user holds what an account owned, possibly after an earlier hand-over
    record Leaver(Predicate<AccountId> is, Predicate<AccountId> owns) {}

    /// @param role what the removed user was for this item, such as `owner` or `reader`
    /// @param isTransferred whether the recipient gets that role
    record Item(String kind, String name, String role, boolean isTransferred) {}

    /// Lists what the user owned, and what others shared with the user.
    List<Item> of(Leaver leaver);

    /// Transfers the items that do not follow `Accounts.ownerOf` by themselves. The call can be repeated.
    void transfer(Leaver leaver, UserId recipient) throws IOException;
}
