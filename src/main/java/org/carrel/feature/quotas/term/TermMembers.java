package org.carrel.feature.quotas.term;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.carrel.auth.Account;
import org.carrel.auth.registry.UserProfiles;
import org.carrel.auth.registry.UserRegistry;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.RegisteredUser;
import org.carrel.domain.user.UserId;
import org.carrel.domain.user.UserProfile;
import org.carrel.feature.files.api.CollectedWork;
import org.carrel.feature.homes.api.HomeLocator;

/// Lists the members of a group, including disabled members, and applies a `TermSelection` to them.
/// @param usersFile lists the users in this node's users file
public record TermMembers(
        UserRegistry registry,
        UserProfiles profiles,
        Supplier<Collection<Account>> usersFile,
        HomeLocator homes,
        Predicate<UserId> hasSystemAccount,
        CollectedWork collections) {
    List<TermMember> of(TermSelection selection) {
        Map<UserId, Set<String>> groups = new TreeMap<>();
        for (RegisteredUser user : registry.list()) {
            // `RegisteredUser.groups` is limited in size, and could omit the group that protects the user.
            Set<String> all = new TreeSet<>(user.administered().groups());
            all.addAll(user.provided().groups());
            groups.put(user.user(), all);
        }
        Set<UserId> inFile = new HashSet<>();
        for (Account account : usersFile.get()) {
            inFile.add(account.user());
            groups.put(account.user(), new TreeSet<>(account.groups()));
        }
        groups.values().removeIf(it -> !it.contains(selection.group()));

        HomeLocations locations = homes.locations();
        // After a hand-over, the name of a former account is that of the user who received its files.
        Set<UserId> collectors = new HashSet<>();
        for (AccountId holder : collections.holders()) registry.ownerOf(holder).ifPresent(collectors::add);
        List<TermMember> members = new ArrayList<>();
        groups.forEach((user, own) -> {
            AccountId account = registry.idOf(user);
            UserProfile profile = profiles.of(account);
            members.add(new TermMember(
                    user.value(),
                    account.value(),
                    profile.name(),
                    profile.email(),
                    List.copyOf(own),
                    locations.of(user).map(NodeName::value).orElse(null),
                    selection
                            .reasonToKeep(own, inFile.contains(user), collectors.contains(user))
                            .orElse(null),
                    hasSystemAccount.test(user)));
        });
        return members;
    }

    /// Returns the member with this account, after checking that the selection still includes the user.
    TermMember requireSelected(TermSelection selection, AccountId account) throws IOException {
        TermMember member = of(selection).stream()
                .filter(it -> it.account().equals(account.value()))
                .findFirst()
                .orElseThrow(() -> new IOException(account.originalName() + " is no longer in " + selection.group()));
        if (member.keptBecause() != null) throw new IOException(member.user() + " " + member.keptBecause());
        return member;
    }
}
