package org.carrel.feature.publishing.model;

import static org.carrel.domain.Require.require;

import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.carrel.domain.replication.LegacyRevision;
import org.carrel.domain.replication.Right;
import org.carrel.domain.replication.Rights;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.UserId;

/// The stored form of an app's [Permissions]. Each right is merged separately, and a revocation overrides a concurrent
/// grant.
/// @param owners the owners' account IDs
/// @param viewers the viewers' account IDs
public record AppRights(Rights owners, Right everybody, Rights viewers, Rights groups) {
    public static final AppRights NONE = new AppRights(Rights.NONE, Right.NEVER_GIVEN, Rights.NONE, Rights.NONE);

    /// Returns the current permissions. Removed accounts are omitted, so the result may have no owner.
    Permissions permissions(AccountNames accounts, AccountId publisher) {
        return new Permissions(
                namesOf(owners, new OwnerNames(accounts, publisher)),
                everybody.inForce(),
                namesOf(viewers, accounts),
                groups.inForce());
    }

    /// Resolves the list of owners. Only the publisher's entry follows a hand-over, because the other
    /// entries were granted by somebody else.
    private record OwnerNames(AccountNames accounts, AccountId publisher) implements AccountNames {
        @Override
        public AccountId idOf(UserId name) {
            return accounts.idOf(name);
        }

        @Override
        public Optional<UserId> nameOf(AccountId account) {
            return account.equals(publisher) ? accounts.ownerOf(account) : accounts.nameOf(account);
        }

        @Override
        public Optional<UserId> ownerOf(AccountId account) {
            return accounts.ownerOf(account);
        }
    }

    boolean hasFormerOwner(AccountNames accounts, AccountId publisher) {
        Set<UserId> current = permissions(accounts, publisher).owners();
        return owners.members().keySet().stream()
                .anyMatch(id -> accounts.ownerOf(new AccountId(id))
                        .filter(current::contains)
                        .isEmpty());
    }

    private static Set<UserId> namesOf(Rights rights, AccountNames accounts) {
        return rights.inForce().stream()
                .flatMap(id -> accounts.nameOf(new AccountId(id)).stream())
                .collect(Collectors.toSet());
    }

    /// @throws IllegalArgumentException if no owner would remain, a removed user is added, or a list is too long
    AppRights set(Permissions wanted, AccountNames accounts, AccountId publisher, LegacyRevision above, String by) {
        require(
                Math.max(
                                wanted.owners().size(),
                                Math.max(wanted.users().size(), wanted.groups().size()))
                        <= Permissions.MAX_ENTRIES,
                "at most " + Permissions.MAX_ENTRIES
                        + " entries (owners, users and groups) can be listed; use a group to include more people");
        AccountNames ownerNames = new OwnerNames(accounts, publisher);
        Rights nextOwners = set(owners, wanted.owners(), ownerNames, above, by);
        require(
                !namesOf(nextOwners, ownerNames).isEmpty()
                        || namesOf(owners, ownerNames).isEmpty(),
                Message.of("publish.needs-owner", "an app must have at least one owner"));
        return new AppRights(
                nextOwners,
                above.set(everybody, wanted.everybody(), by),
                set(viewers, wanted.users(), accounts, above, by),
                above.set(groups, wanted.groups(), by));
    }

    /// Returns `rights`, changed to list the `wanted` users. A removed account keeps its entry, because an
    /// administrator may still hand that account's apps over to another user.
    private static Rights set(
            Rights rights, Set<UserId> wanted, AccountNames accounts, LegacyRevision above, String by) {
        Set<String> ids = new HashSet<>(rights.inForce());
        ids.removeIf(id -> accounts.nameOf(new AccountId(id))
                .filter(name -> !wanted.contains(name))
                .isPresent());
        Set<UserId> listed = namesOf(rights, accounts);
        for (UserId name : wanted)
            if (!listed.contains(name)) ids.add(accountToAdd(name, accounts).value());
        return above.set(rights, ids, by);
    }

    /// Returns the user's account and rejects removed users. A removed user's name still resolves to the old
    /// account, whose rights may have passed to another user.
    private static AccountId accountToAdd(UserId name, AccountNames accounts) {
        AccountId account = accounts.idOf(name);
        require(
                accounts.nameOf(account).filter(name::equals).isPresent(),
                Message.of(
                        "user.removed",
                        "the user {user} was removed and cannot be given access; check the user name",
                        name));
        return account;
    }

    boolean lacksAnyOf(AppRights other) {
        return other.everybody.inForce() && !everybody.inForce()
                || !owners.inForce().containsAll(other.owners.inForce())
                || !viewers.inForce().containsAll(other.viewers.inForce())
                || !groups.inForce().containsAll(other.groups.inForce());
    }

    AppRights merged(AppRights other) {
        return new AppRights(
                owners.merged(other.owners),
                everybody.merged(other.everybody),
                viewers.merged(other.viewers),
                groups.merged(other.groups));
    }
}
