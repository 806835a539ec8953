package org.carrel.auth.registry;

import java.io.IOException;
import java.time.Instant;
import org.carrel.cluster.store.RecordType;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.domain.replication.Latest;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.UserProfile;

/// Stores the real names and email addresses of accounts. Profiles have their own record type, so that only gateways
/// receive them.
public final class UserProfiles {
    /// The records are keyed by account ID.
    static final RecordType<Stored> TYPE =
            RecordType.of("user-profiles", Stored.class, Stored::merged, UserRegistry.MAX_USERS);

    private final ReplicatedMap<Stored> records;

    /// @param erased whether the profile was erased. This is permanent, so that a concurrent import cannot restore
    ///     the details of a removed user
    record Stored(Latest<UserProfile> profile, Latest<Instant> invitationMailed, boolean erased) {
        static final Stored NONE = new Stored(Latest.initial(UserProfile.NONE), Latest.initial(Instant.EPOCH), false);
        static final Stored ERASED = new Stored(NONE.profile, NONE.invitationMailed, true);

        Stored merged(Stored other) {
            if (erased || other.erased) return ERASED;
            return new Stored(profile.merged(other.profile), invitationMailed.merged(other.invitationMailed), false);
        }

        Stored with(UserProfile next, String by) {
            boolean sameAddress = next.agreesOn(UserProfile::email, profile.value());
            return new Stored(
                    profile.set(next, by),
                    sameAddress ? invitationMailed : invitationMailed.set(Instant.EPOCH, by),
                    erased);
        }

        Stored mailedAt(Instant time, String by) {
            return new Stored(profile, invitationMailed.set(time, by), erased);
        }
    }

    UserProfiles(ReplicatedStore store) throws IOException {
        records = store.map(TYPE);
    }

    public UserProfile of(AccountId account) {
        return stored(account).profile().value();
    }

    public void set(AccountId account, UserProfile profile) throws IOException {
        if (!profile.equals(of(account)))
            records.update(account.value(), known -> known.orElse(Stored.NONE).with(profile, records.writer()));
    }

    /// Returns when an invitation was last sent to the account's current address, or the epoch if none was sent.
    public Instant invitationMailed(AccountId account) {
        return stored(account).invitationMailed().value();
    }

    public void recordInvitationMailed(AccountId account, Instant time) throws IOException {
        records.enforce(account.value(), known -> known.orElse(Stored.NONE).mailedAt(time, records.writer()));
    }

    void erase(AccountId account) throws IOException {
        if (records.get(account.value()).isPresent()) records.enforce(account.value(), _ -> Stored.ERASED);
    }

    private Stored stored(AccountId account) {
        return records.get(account.value()).orElse(Stored.NONE);
    }
}
