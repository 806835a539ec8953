package org.carrel.feature.users;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.carrel.auth.Account;
import org.carrel.auth.UserDirectory;
import org.carrel.auth.registry.UserService;
import org.carrel.domain.user.Principal;
import org.carrel.web.rest.SignOuts;

/// Holds the services that are needed to administer users.
/// @param service manages the users who are not defined in a users file
/// @param fileAccounts lists the users in this node's users file
/// @param file looks up a single user in the users file
/// @param invitationSender sends invitations; empty if no mail server is configured
public record UserAdministration(
        UserService service,
        Supplier<Collection<Account>> fileAccounts,
        UserDirectory file,
        UserInvitations invitations,
        Optional<InvitationSender> invitationSender,
        SignOuts signOuts) {
    /// Returns all users who can sign in on this node, sorted by name.
    public List<Principal> all() {
        Stream<Account> registered = service.list().stream()
                .filter(it -> file.find(it.user()).isEmpty())
                .flatMap(it -> service.account(it.user()).stream());
        return Stream.concat(fileAccounts.get().stream(), registered)
                .map(Account::principal)
                .sorted(Comparator.comparing(Principal::user))
                .toList();
    }
}
