package org.carrel.feature.users.email;

import java.util.Optional;
import java.util.stream.Stream;
import org.carrel.auth.Account;
import org.carrel.auth.UserDirectory;
import org.carrel.auth.identity.UserAddresses;
import org.carrel.auth.registry.UserRegistry;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.MailAddress;
import org.carrel.domain.user.UserId;
import org.carrel.feature.users.api.CourseConfirmations;

/// Decides which address gets a user's notifications, and which address may get a link that resets the password.
/// @param file the users file
public record AccountAddresses(
        AddressStore store, UserRegistry registry, UserDirectory file, CourseConfirmations courses)
        implements UserAddresses {
    @Override
    public Optional<MailAddress> of(UserId user) {
        AccountId account = registry.idOf(user);
        return parse(store.addressOf(account))
                .or(() -> parse(registry.emailOf(account)))
                .or(() -> parse(user.externalName()));
    }

    /// Returns whether the user would get reset links after confirming an address.
    boolean mayReset(UserId name) {
        return file.find(name).or(() -> file.findMissing(name)).isEmpty()
                && registry.user(name)
                        .filter(user -> user.isActive()
                                && user.subject().isEmpty()
                                && !user.groups().contains(Account.ADMIN_GROUP))
                        .isPresent();
    }

    /// Returns the address that the user has confirmed with the current password. An earlier password does not
    /// count, because somebody else may have had the account, such as the lecturer who created it.
    public Optional<MailAddress> forReset(UserId user) {
        if (!mayReset(user)) return Optional.empty();
        if (hasCurrentApproval(user)) return approved(user);
        return listedForReset(user).filter(address -> courses.include(user, address.value()));
    }

    /// Returns the address from the class list, unless confirming it in a course would allow no reset.
    public Optional<MailAddress> listedForReset(UserId user) {
        boolean hasDeclined = hasCurrentApproval(user) && approved(user).isEmpty();
        return mayReset(user) && !hasDeclined ? parse(registry.emailOf(registry.idOf(user))) : Optional.empty();
    }

    /// Returns the approved address if another address was set later without the password.
    Optional<MailAddress> replaced(UserId user) {
        return approved(user).filter(it -> !of(user).equals(Optional.of(it)));
    }

    /// Returns the last address that was set with a password, even with an earlier one.
    private Optional<MailAddress> approved(UserId user) {
        return parse(store.approvalOf(registry.idOf(user)).address());
    }

    /// Returns the users whom a typed user name or address may mean.
    Stream<UserId> candidatesFor(String typed) {
        Stream<UserId> confirmed = store.accountsThatApproved(typed)
                .filter(it -> !registry.isRemoved(it))
                .flatMap(it -> registry.nameOf(it).stream());
        Stream<UserId> others = Stream.of(UserId.ofTyped(typed), registry.nameByListedAddress(typed))
                .flatMap(Optional::stream);
        return Stream.concat(confirmed, others).distinct();
    }

    /// Returns a value that changes with the user's password.
    String stampOf(UserId user) {
        return file.find(user).or(() -> registry.find(user)).map(Account::stamp).orElse("");
    }

    private boolean hasCurrentApproval(UserId user) {
        return store.approvalOf(registry.idOf(user)).accountStamp().equals(stampOf(user));
    }

    private static Optional<MailAddress> parse(String text) {
        return Optional.of(text).filter(MailAddress::isWellFormed).map(MailAddress::new);
    }
}
