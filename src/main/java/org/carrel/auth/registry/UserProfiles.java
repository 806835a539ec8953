package org.carrel.auth.registry;

import java.io.IOException;
import java.time.Instant;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.carrel.cluster.store.RecordType;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.domain.replication.Edited;
import org.carrel.domain.replication.Latest;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Author;
import org.carrel.domain.user.UserProfile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Stores the real names and email addresses of accounts. Profiles have their own record type, so that only gateways
/// receive them.
public final class UserProfiles {
    /// The records are keyed by account ID.
    static final RecordType<Stored> TYPE =
            RecordType.of("user-profiles", Stored.class, Stored::merged, UserRegistry.MAX_USERS);

    /// The details that identity providers report. They are stored separately, because users can often edit them, and
    /// an import must not match accounts by such an address.
    static final RecordType<Provided> PROVIDED_TYPE =
            RecordType.of("provider-profiles", Provided.class, Provided::merged, UserRegistry.MAX_USERS);

    private static final Logger LOG = LoggerFactory.getLogger(UserProfiles.class);

    private final ReplicatedMap<Stored> records;
    private final ReplicatedMap<Provided> provided;
    /// The accounts that have had each address from a class list, in lower case.
    private final Map<String, Set<AccountId>> byAddress = new ConcurrentHashMap<>();

    record Provided(Latest<Author> author, boolean erased) {
        static final Provided NONE = new Provided(Latest.initial(Author.UNKNOWN), false);
        static final Provided ERASED = new Provided(NONE.author, true);

        Provided merged(Provided other) {
            return erased || other.erased ? ERASED : new Provided(author.merged(other.author), false);
        }

        Provided with(Author next, String by) {
            return erased ? this : new Provided(author.set(next, by), false);
        }
    }

    /// @param erased whether the profile was erased. This is permanent, so that a concurrent import cannot restore
    ///     the details of a removed user
    record Stored(Latest<UserProfile> profile, Latest<Instant> invitationMailed, boolean erased) implements Edited {
        static final Stored NONE = new Stored(Latest.initial(UserProfile.NONE), Latest.initial(Instant.EPOCH), false);
        static final Stored ERASED = new Stored(NONE.profile, NONE.invitationMailed, true);

        Stored merged(Stored other) {
            if (erased || other.erased) return ERASED;
            return new Stored(profile.merged(other.profile), invitationMailed.merged(other.invitationMailed), false);
        }

        Stored with(UserProfile next, Instant now, String by) {
            boolean sameAddress = next.agreesOn(UserProfile::email, profile.value());
            return new Stored(
                    profile.setAt(now, next, by),
                    sameAddress ? invitationMailed : invitationMailed.set(Instant.EPOCH, by),
                    erased);
        }

        Stored mailedAt(Instant time, String by) {
            return new Stored(profile, invitationMailed.set(time, by), erased);
        }

        @Override
        public Map<String, Latest<?>> editedFields() {
            return erased ? Map.of() : Map.of("profile", profile);
        }

        @Override
        public boolean wasDeleted() {
            return erased;
        }
    }

    UserProfiles(ReplicatedStore store) throws IOException {
        records = store.map(TYPE);
        provided = store.map(PROVIDED_TYPE);
        records.subscribe((account, stored) -> {
            String address = stored.profile().value().email().toLowerCase(Locale.ROOT);
            if (!address.isEmpty())
                byAddress
                        .computeIfAbsent(address, _ -> ConcurrentHashMap.newKeySet())
                        .add(new AccountId(account));
        });
    }

    Stream<AccountId> accountsWith(String address) {
        return byAddress.getOrDefault(address.toLowerCase(Locale.ROOT), Set.of()).stream()
                .filter(account -> of(account).email().equalsIgnoreCase(address));
    }

    public UserProfile of(AccountId account) {
        return stored(account).profile().value();
    }

    public void set(AccountId account, UserProfile profile) throws IOException {
        if (!profile.equals(of(account)))
            records.update(
                    account.value(), known -> known.orElse(Stored.NONE).with(profile, records.now(), records.writer()));
    }

    /// Returns when an invitation was last sent to the account's current address, or the epoch if none was sent.
    public Instant invitationMailed(AccountId account) {
        return stored(account).invitationMailed().value();
    }

    public void recordInvitationMailed(AccountId account, Instant time) throws IOException {
        records.enforce(account.value(), known -> known.orElse(Stored.NONE).mailedAt(time, records.writer()));
    }

    /// Returns the name and address that the account's identity provider last reported.
    public Author provided(AccountId account) {
        return provided.get(account.value()).orElse(Provided.NONE).author().value();
    }

    /// Keeps the values that the provider left out, as it may do in a refreshed token. A failure is only logged,
    /// because it must not prevent a sign-in.
    void recordProvided(AccountId account, Author reported) {
        Author next = reported.or(provided(account));
        if (next.equals(provided(account))) return;
        try {
            provided.update(
                    account.value(), known -> known.orElse(Provided.NONE).with(next, provided.writer()));
        } catch (IOException failed) {
            LOG.warn("could not store a user's name and address account={} cause={}", account, failed.getMessage());
        }
    }

    void erase(AccountId account) throws IOException {
        if (provided.get(account.value()).isPresent()) provided.enforce(account.value(), _ -> Provided.ERASED);
        if (records.get(account.value()).isPresent()) records.enforce(account.value(), _ -> Stored.ERASED);
    }

    private Stored stored(AccountId account) {
        return records.get(account.value()).orElse(Stored.NONE);
    }
}
