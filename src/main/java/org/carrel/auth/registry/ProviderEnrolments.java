package org.carrel.auth.registry;

import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.auth.Account;
import org.carrel.auth.Enrolments;
import org.carrel.auth.UserDirectory;
import org.carrel.auth.registry.NamesElsewhere.Standing;
import org.carrel.domain.user.Claims;
import org.carrel.domain.user.GroupMapping;
import org.carrel.domain.user.ProviderId;
import org.carrel.domain.user.RegisteredUser;
import org.carrel.domain.user.RegisteredUser.Provided;
import org.carrel.domain.user.RegisteredUser.State;
import org.carrel.domain.user.Transliteration;
import org.carrel.domain.user.UserId;
import org.carrel.base.Troubles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Puts people for whom a provider vouches into the register. Whoever was here before keeps their name, whatever they
/// are called there by now; a name that is somebody else's is refused, or a newcomer would get that user's files.
public final class ProviderEnrolments implements Enrolments, Troubles {
    private static final Logger LOG = LoggerFactory.getLogger(ProviderEnrolments.class);
    private static final Enrolled.Refused NAME_TAKEN = new Enrolled.Refused(
            "name-taken", "Your user name is already used by another account. Contact an administrator.");

    private final UserRegister register;
    private final UserDirectory file;
    private final NamesElsewhere elsewhere;
    private final Map<ProviderId, GroupMapping> groups;
    private final InstantSource clock;
    private final UntoldGroups untold;

    /// @param file      whose users keep their names
    /// @param elsewhere asked before somebody new gets a name
    /// @param groups which groups of each provider count
    public ProviderEnrolments(
            UserRegister register,
            UserDirectory file,
            NamesElsewhere elsewhere,
            Map<ProviderId, GroupMapping> groups,
            InstantSource clock) {
        this.register = register;
        this.file = file;
        this.elsewhere = elsewhere;
        this.groups = Map.copyOf(groups);
        this.clock = clock;
        untold = new UntoldGroups(clock);
    }

    @Override
    public Enrolled enrol(Claims claims, Optional<String> refreshToken) throws IOException, InterruptedException {
        while (true) {
            Optional<UserId> name = register.user(claims.subject())
                    .map(RegisteredUser::user)
                    .or(() -> Transliteration.userId(claims.username(), claims.subject()));
            if (name.isEmpty() || Account.isReserved(name.get()))
                return new Enrolled.Refused(
                        "no-name",
                        "Your user name is not allowed on this site. Ask an"
                                + " administrator to help you sign in with a different name.");
            Optional<RegisteredUser> before = register.user(name.get());
            Optional<Enrolled.Refused> objection = objection(name.get(), before, claims);
            if (objection.isPresent()) return objection.get();
            RegisteredUser user = before.filter(it -> !it.isRemoved())
                    .orElseGet(() -> register.newcomer(name.get(), Optional.of(claims.subject())));
            RegisteredUser after = signedIn(user, claims, refreshToken);
            if (before.equals(Optional.of(after)) || register.replace(before, after)) {
                if (!mapping(claims).equals(GroupMapping.NONE)) untold.signedIn(name.get(), claims);
                return new Enrolled.As(UserRegister.account(after));
            }
        }
    }

    private Optional<Enrolled.Refused> objection(UserId name, Optional<RegisteredUser> before, Claims claims)
            throws InterruptedException {
        Optional<RegisteredUser> holder = before.filter(it -> !it.isRemoved());
        if (file.find(name).isPresent()
                || holder.filter(it -> !it.subject().equals(Optional.of(claims.subject())))
                        .isPresent()) return Optional.of(NAME_TAKEN);
        if (holder.filter(it -> it.administered().state() == State.DISABLED).isPresent())
            return Optional.of(
                    new Enrolled.Refused("disabled", "Your account is disabled. Ask an administrator to enable it."));
        if (holder.isEmpty() && register.isFull())
            return Optional.of(new Enrolled.Refused(
                    "full",
                    "The maximum number of users has been reached. Ask"
                            + " an administrator to remove unused accounts."));
        return holder.isPresent() ? Optional.empty() : objectionElsewhere(name);
    }

    private Optional<Enrolled.Refused> objectionElsewhere(UserId name) throws InterruptedException {
        return switch (elsewhere.of(name)) {
            case Standing.Free() -> Optional.empty();
            case Standing.Taken(var at) -> {
                LOG.warn(
                        "refused a new user, because the user name is already"
                                + " in another node's users file user={} node={}",
                        name,
                        at);
                yield Optional.of(NAME_TAKEN);
            }
            case Standing.Untold(var by) -> {
                LOG.warn("could not check another node's users file, so new users are refused for now node={}", by);
                yield Optional.of(new Enrolled.Refused(
                        "untold",
                        "Could not check whether your user name is available, because a server is"
                                + " not responding. Try again in a moment, or contact an administrator."));
            }
        };
    }

    private RegisteredUser signedIn(RegisteredUser user, Claims claims, Optional<String> refreshToken) {
        return user.with(provided(user, claims, refreshToken)).seen(hour());
    }

    /// What the provider now reports about a user; equal to the user's present part if nothing has changed.
    Provided provided(RegisteredUser user, Claims claims, Optional<String> refreshToken) {
        Provided known = user.provided();
        return known.confirmed(mapped(claims).orElse(known.groups()), refreshToken, register.writer());
    }

    private Optional<Set<String>> mapped(Claims claims) {
        return claims.groups().map(mapping(claims)::ours);
    }

    private GroupMapping mapping(Claims claims) {
        return groups.getOrDefault(claims.subject().provider(), GroupMapping.NONE);
    }

    @Override
    public List<Trouble> present() {
        return untold.present();
    }

    private Instant hour() {
        return clock.instant().truncatedTo(ChronoUnit.HOURS);
    }
}
