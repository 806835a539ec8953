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
/// Normally, each account is removed before the next is created. During a network partition, both sides can create an
/// account. The account that was created first then keeps the name, even after its removal, and the others get a
/// suffix.
/// @param accounts the accounts in the user registry, including removed ones; the account with the best claim to the
///     name is first
/// @param fileGeneration the last generation in which the name was seen in a users file, or -1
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

    /// The registered account that has the name, or that had it last and was removed.
    public Optional<RegisteredUser> holder() {
        return accounts.stream().findFirst();
    }

    /// Whether the name belongs to a user of a users file who is not in the registry.
    public boolean belongsToUsersFile() {
        return fileGeneration > lastRegisteredGeneration()
                && holder().map(RegisteredUser::isRemoved).orElse(true);
    }

    /// Returns the ID of the account that has the name or had it last. For an unused name, returns an ID that will
    /// refer to the first account.
    public AccountId currentId() {
        if (belongsToUsersFile()) return AccountId.derived(name, fileGeneration);
        return holder().map(RegisteredUser::id).orElseGet(() -> AccountId.derived(name, 0));
    }

    /// The account that had the name at that time, to the second.
    public AccountId idAt(Instant time) {
        if (belongsToUsersFile()) return currentId();
        return holder().filter(it -> it.generation() > 0
                        && time.getEpochSecond() < it.since().getEpochSecond())
                .map(it -> AccountId.derived(name, it.generation() - 1))
                .orElseGet(this::currentId);
    }

    /// The IDs of all accounts, including those of users files, newest first.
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

    /// Returns the generation for a new account, which inherits nothing from earlier accounts with this name.
    public int nextGeneration() {
        return Math.max(fileGeneration, lastRegisteredGeneration()) + 1;
    }

    /// The generation of a user who has this name in a users file.
    public int generationInUsersFile() {
        return belongsToUsersFile() ? fileGeneration : nextGeneration();
    }

    /// Finds the registered account with this ID. A derived ID without its own record resolves to the first account
    /// of its generation, because such an ID was issued before this node knew which account would get the name.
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

    /// @param isUsed whether a name has a history of its own
    /// @return empty if the account was removed or is unknown
    public Optional<UserId> currentNameOf(AccountId id, Predicate<UserId> isUsed) {
        if (isRemoved(id)) return Optional.empty();
        return find(id).map(it -> nameOf(it, isUsed))
                .or(() -> id.equals(currentId()) ? Optional.of(name) : Optional.empty());
    }

    /// The accounts that lost the name to another account, under their new names.
    public List<RegisteredUser> renamed(Predicate<UserId> isUsed) {
        return accounts.stream()
                .skip(1)
                .map(it -> it.withName(nameOf(it, isUsed)))
                .toList();
    }

    /// Returns the account's current name. Suffixed names that are in use are skipped, because a node that was
    /// unaware of the conflict may have given such a name to another user.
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
