package org.carrel.auth.registry;

import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.carrel.auth.Account;
import org.carrel.auth.Enrolments;
import org.carrel.auth.UserDirectory;
import org.carrel.auth.registry.RemoteUserNames.Availability;
import org.carrel.base.Alert;
import org.carrel.base.AlertSource;
import org.carrel.domain.user.Claims;
import org.carrel.domain.user.GroupMapping;
import org.carrel.domain.user.ProviderId;
import org.carrel.domain.user.RegisteredUser;
import org.carrel.domain.user.RegisteredUser.Provided;
import org.carrel.domain.user.RegisteredUser.State;
import org.carrel.domain.user.Transliteration;
import org.carrel.domain.user.UserId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Adds users to the user registry after an identity provider has authenticated them. An existing user keeps the same
/// name in Carrel, even after a rename at the provider. A new user whose name is already taken is refused, because
/// sharing a name would mean sharing files.
public final class ProviderEnrolments implements Enrolments, AlertSource {
    private static final Logger LOG = LoggerFactory.getLogger(ProviderEnrolments.class);
    private static final Enrolled.Refused NAME_TAKEN = new Enrolled.Refused(
            "name-taken", "Your user name is already used by another account. Contact an administrator.");

    private final UserRegistry registry;
    private final UserDirectory usersFile;
    private final RemoteUserNames remoteNames;
    private final BiPredicate<UserId, Claims> takesSystemAccount;
    private volatile Map<ProviderId, GroupMapping> groups;
    private volatile Predicate<ProviderId> isWithdrawn = _ -> false;
    private final InstantSource clock;
    private final MissingGroupsAlerts missingGroups;

    /// Creates enrolments for a node that maps no user to a system account.
    public ProviderEnrolments(
            UserRegistry registry,
            UserDirectory usersFile,
            RemoteUserNames remoteNames,
            Map<ProviderId, GroupMapping> groups,
            InstantSource clock) {
        this(registry, usersFile, remoteNames, (_, _) -> false, groups, clock);
    }

    /// @param usersFile the users file, whose names are not available to new users
    /// @param remoteNames checks a new name against the users files of other nodes
    /// @param takesSystemAccount tests whether a new user could get the system account of another person
    /// @param groups the group mapping of each provider
    public ProviderEnrolments(
            UserRegistry registry,
            UserDirectory usersFile,
            RemoteUserNames remoteNames,
            BiPredicate<UserId, Claims> takesSystemAccount,
            Map<ProviderId, GroupMapping> groups,
            InstantSource clock) {
        this.registry = registry;
        this.usersFile = usersFile;
        this.remoteNames = remoteNames;
        this.takesSystemAccount = takesSystemAccount;
        this.groups = Map.copyOf(groups);
        this.clock = clock;
        missingGroups = new MissingGroupsAlerts(clock);
    }

    /// Applies a revision before the restart that its providers need. Users of all other providers are refused.
    public void revise(Map<ProviderId, GroupMapping> providers) {
        Map<ProviderId, GroupMapping> revised = new HashMap<>(groups);
        revised.putAll(providers);
        groups = revised;
        isWithdrawn = id -> !providers.containsKey(id);
    }

    @Override
    public Enrolled enrol(Claims claims, Optional<String> refreshToken) throws IOException, InterruptedException {
        while (true) {
            Optional<UserId> name = registry.user(claims.subject())
                    .map(RegisteredUser::user)
                    .or(() -> Transliteration.userId(claims.username(), claims.subject()));
            if (name.isEmpty() || Account.isReserved(name.get()))
                return new Enrolled.Refused(
                        "no-name",
                        "Your user name is not allowed on this site. Ask an"
                                + " administrator to help you sign in with a different name.");
            Optional<RegisteredUser> before = registry.user(name.get());
            Optional<Enrolled.Refused> refusal = findRefusal(name.get(), before, claims);
            if (refusal.isPresent()) return refusal.get();
            RegisteredUser user = before.filter(it -> !it.isRemoved())
                    .orElseGet(() -> registry.newAccount(name.get(), Optional.of(claims.subject())));
            RegisteredUser after =
                    user.with(provided(user, claims, refreshToken)).seen(currentHour());
            if (before.equals(Optional.of(after)) || registry.replace(before, after)) {
                if (!mapping(claims).equals(GroupMapping.NONE)) missingGroups.recordSignIn(name.get(), claims);
                registry.profiles().recordProvided(after.id(), claims.author());
                return new Enrolled.Accepted(UserRegistry.account(after));
            }
        }
    }

    private Optional<Enrolled.Refused> findRefusal(UserId name, Optional<RegisteredUser> before, Claims claims)
            throws InterruptedException {
        Optional<RegisteredUser> holder = before.filter(it -> !it.isRemoved());
        if (usersFile.reserves(name)
                || holder.filter(it -> !it.subject().equals(Optional.of(claims.subject())))
                        .isPresent()) return Optional.of(NAME_TAKEN);
        if (holder.filter(it -> it.administered().state() == State.DISABLED).isPresent())
            return Optional.of(
                    new Enrolled.Refused("disabled", "Your account is disabled. Ask an administrator to enable it."));
        if (isWithdrawn.test(claims.subject().provider())
                && holder.filter(it -> it.groups().contains(Account.ADMIN_GROUP))
                        .isEmpty())
            return Optional.of(new Enrolled.Refused(
                    "outdated", "This sign-in method is not available right now. Contact an administrator."));
        if (holder.isEmpty() && registry.isFull())
            return Optional.of(new Enrolled.Refused(
                    "full",
                    "The maximum number of users has been reached. Ask"
                            + " an administrator to remove unused accounts."));
        if (holder.isEmpty() && takesSystemAccount.test(name, claims)) {
            LOG.warn(
                    "refused a new user, because the user name leads to an existing system account; if the account"
                            + " belongs to this user, list the user by name in sessions.accounts user={}",
                    name);
            return Optional.of(NAME_TAKEN);
        }
        return holder.isPresent() ? Optional.empty() : checkRemoteNames(name);
    }

    private Optional<Enrolled.Refused> checkRemoteNames(UserId name) throws InterruptedException {
        return switch (remoteNames.check(name)) {
            case Availability.Free() -> Optional.empty();
            case Availability.Taken(var at) -> {
                LOG.warn(
                        "refused a new user, because the user name is already"
                                + " in another node's users file user={} node={}",
                        name,
                        at);
                yield Optional.of(NAME_TAKEN);
            }
            case Availability.Unknown(var by) -> {
                LOG.warn("could not check another node's users file, so new users are refused for now node={}", by);
                yield Optional.of(new Enrolled.Refused(
                        "untold",
                        "Could not check whether your user name is available, because a server is"
                                + " not responding. Try again in a moment, or contact an administrator."));
            }
        };
    }

    /// Returns the user's provider data, updated from the claims. The result equals the stored data if nothing has
    /// changed.
    Provided provided(RegisteredUser user, Claims claims, Optional<String> refreshToken) {
        Provided known = user.provided();
        Optional<Set<String>> mapped = claims.groups().map(mapping(claims)::toLocalGroups);
        return known.confirmed(mapped.orElse(known.groups()), refreshToken, registry.writer());
    }

    private GroupMapping mapping(Claims claims) {
        return groups.getOrDefault(claims.subject().provider(), GroupMapping.NONE);
    }

    @Override
    public List<Alert> activeAlerts() {
        return missingGroups.activeAlerts();
    }

    private Instant currentHour() {
        return clock.instant().truncatedTo(ChronoUnit.HOURS);
    }
}
