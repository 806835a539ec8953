package org.carrel.feature.users;

import java.util.function.Function;
import org.carrel.auth.identity.Accounts;
import org.carrel.auth.registry.UserProfiles;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Author;
import org.carrel.domain.user.UserId;
import org.carrel.domain.user.UserProfile;
import org.carrel.session.Authors;

/// Finds an author in a gateway's records. The user's own choice comes first, then the identity provider, then the
/// class list, and then the user name, which may be an address.
record StoredAuthors(Accounts accounts, UserProfiles profiles, Function<AccountId, String> confirmed)
        implements Authors {
    @Override
    public Author of(UserId user) {
        AccountId account = accounts.idOf(user);
        UserProfile listed = profiles.of(account);
        Author known = new Author("", confirmed.apply(account))
                .or(profiles.provided(account))
                .or(new Author(listed.name(), listed.email()))
                .or(new Author("", user.externalName()));
        // Git refuses an address without a name.
        return known.email().isEmpty() ? known : known.or(new Author(user.externalName(), ""));
    }
}
