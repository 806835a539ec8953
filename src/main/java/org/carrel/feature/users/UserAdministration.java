package org.carrel.feature.users;

import java.util.Collection;
import java.util.Optional;
import java.util.function.Supplier;
import org.carrel.auth.Account;
import org.carrel.auth.UserDirectory;
import org.carrel.auth.registry.UserService;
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
        SignOuts signOuts,
        LastSeen lastSeen) {}
