package org.carrel.feature.users;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.carrel.auth.Account;
import org.carrel.auth.UserDirectory;
import org.carrel.auth.registry.UserDesk;
import org.carrel.domain.user.Principal;
import org.carrel.web.rest.SignOuts;

/// What there is to administer users with.
/// @param desk   those whom no file names
/// @param inFile those of this machine's users file
/// @param file   the same, asked for one
/// @param post   sends invitations; empty: the settings name no mail server
public record Users(
        UserDesk desk,
        Supplier<Collection<Account>> inFile,
        UserDirectory file,
        UserInvitations invitations,
        Optional<InvitationPost> post,
        SignOuts signOuts) {
    /// All who can sign in here, by name.
    public List<Principal> all() {
        Stream<Account> registered = desk.list().stream()
                .filter(it -> file.find(it.user()).isEmpty())
                .flatMap(it -> desk.account(it.user()).stream());
        return Stream.concat(inFile.get().stream(), registered)
                .map(Account::principal)
                .sorted(Comparator.comparing(Principal::user))
                .toList();
    }
}
