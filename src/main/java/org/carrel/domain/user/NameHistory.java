package org.carrel.domain.user;

import java.time.Instant;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Records all accounts that were created under one user name, and which of them has the name now.
///
/// Normally, each account is removed before the next is created. During a network partition, however, both sides can
/// create an account. The older account then keeps the name, and the other account's name gets a suffix. The suffix
/// stays even if the older account is removed.
/// @param accounts the accounts in the user registry, including removed ones. The account with the best claim to the
///     name is first
/// @param fileGeneration the generation of the latest account that had this name in a users file, or -1. Generations
///     number a name's accounts from 0
public record NameHistory(UserId name, List<RegisteredUser> accounts, int fileGeneration) {
    private static final int SUFFIX_LENGTH = 6;
    private static final int MAX_NAME_LENGTH = 64;
    private static final Comparator<RegisteredUser> BEST_CLAIM_FIRST = Comparator.comparing(RegisteredUser::generation)
            .reversed()
            .thenComparing(RegisteredUser::since)
            .thenComparing(RegisteredUser::id);

    public NameHistory {
        accounts = accounts.stream().sorted(BEST_CLAIM_FIRST).toList();
    }

    public static NameHistory unused(UserId name) {
        return new NameHistory(name, List.of(), -1);
    }

    /// Adds the account, or replaces the one with the same ID.
    public NameHistory with(RegisteredUser account) {
        Stream<RegisteredUser> others = accounts.stream().filter(it -> !it.id().equals(account.id()));
        return new NameHistory(name, Stream.concat(others, Stream.of(account)).toList(), fileGeneration);
    }

    public NameHistory inUsersFile(int generation) {
        return new NameHistory(name, accounts, Math.max(fileGeneration, generation));
    }

    /// Returns the account in the user registry that had this user name most recently. The account may have been
    /// removed.
    public Optional<RegisteredUser> holder() {
        return accounts.stream().findFirst();
    }

    /// Returns whether the name's current user is listed in a users file and not in the user registry.
    public boolean belongsToUsersFile() {
        return fileGeneration > lastRegisteredGeneration()
                && holder().map(RegisteredUser::isRemoved).orElse(true);
    }

    /// Returns the ID of the account that had this user name most recently. If the name was never used, the
    /// returned ID will refer to the first account that gets the name.
    public AccountId currentId() {
        if (belongsToUsersFile()) return AccountId.derived(name, fileGeneration);
        return holder().map(RegisteredUser::id).orElseGet(() -> AccountId.derived(name, 0));
    }

    /// Returns the ID of the account that had this user name at the given time. Times are compared in whole
    /// seconds.
    public AccountId idAt(Instant time) {
        if (belongsToUsersFile()) return currentId();
        return holder().filter(it -> it.generation() > 0
                        && time.getEpochSecond() < it.since().getEpochSecond())
                .map(it -> AccountId.derived(name, it.generation() - 1))
                .orElseGet(this::currentId);
    }

    /// Returns the IDs of all accounts that had this user name, newest first. Accounts from users files are
    /// included.
    public Stream<AccountId> allIds() {
        return IntStream.iterate(nextGeneration() - 1, generation -> generation >= 0, generation -> generation - 1)
                .boxed()
                .flatMap(generation -> {
                    List<AccountId> registered = accounts.stream()
                            .filter(it -> it.generation() == generation)
                            .map(RegisteredUser::id)
                            .toList();
                    return registered.isEmpty() ? Stream.of(AccountId.derived(name, generation)) : registered.stream();
                });
    }

    /// Returns the generation number for the next account with this user name. That account inherits nothing from
    /// earlier accounts.
    public int nextGeneration() {
        return Math.max(fileGeneration, lastRegisteredGeneration()) + 1;
    }

    /// The generation of a user who has this name in a users file.
    public int generationInUsersFile() {
        return belongsToUsersFile() ? fileGeneration : nextGeneration();
    }

    /// Finds the account with this ID in the user registry.
    ///
    /// A node can issue a derived ID, such as `ada~0`, before it knows which account will get the name. If no
    /// account has exactly that ID, the first account of the same generation is returned.
    public Optional<RegisteredUser> find(AccountId id) {
        return accounts.stream()
                .filter(it -> it.id().equals(id))
                .findFirst()
                .or(() -> id.derivedGeneration()
                        .flatMap(generation -> accounts.stream()
                                .filter(it -> it.generation() == generation)
                                .findFirst()));
    }

    public boolean isRemoved(AccountId id) {
        // A user from a users file has no registry record. The account counts as removed once a new account takes the
        // name.
        return find(id).map(RegisteredUser::isRemoved)
                .orElseGet(() -> id.derivedGeneration()
                        .filter(generation -> generation < nextGeneration() - 1)
                        .isPresent());
    }

    /// Returns the account's current user name, or empty if the account was removed or is unknown.
    /// @param isUsed tests whether any account was ever created under a given name
    public Optional<UserId> currentNameOf(AccountId id, Predicate<UserId> isUsed) {
        if (isRemoved(id)) return Optional.empty();
        return find(id).map(it -> nameOf(it, isUsed))
                .or(() -> id.equals(currentId()) ? Optional.of(name) : Optional.empty());
    }

    /// Returns the accounts that lost this user name to another account. Each returned account has its new name.
    public List<RegisteredUser> renamed(Predicate<UserId> isUsed) {
        return accounts.stream()
                .skip(1)
                .map(it -> it.withName(nameOf(it, isUsed)))
                .toList();
    }

    /// Returns the account's current user name. An account that lost a name conflict gets a suffix, as in
    /// `ada-3f09c1`.
    ///
    /// A node that was unaware of the conflict may have given that suffixed name to another user. In that case, the
    /// next free suffix is used.
    private UserId nameOf(RegisteredUser account, Predicate<UserId> isUsed) {
        if (account.id().equals(accounts.getFirst().id())) return name;
        int number = account.id().value().hashCode();
        while (isUsed.test(withSuffix(number))) number++;
        return withSuffix(number);
    }

    private UserId withSuffix(int number) {
        String suffix = "-" + HexFormat.of().toHexDigits(number, SUFFIX_LENGTH);
        return new UserId(name.value().substring(0, Math.min(name.value().length(), MAX_NAME_LENGTH - suffix.length()))
                + suffix);
    }

    private int lastRegisteredGeneration() {
        return holder().map(RegisteredUser::generation).orElse(-1);
    }
}
