package org.carrel.feature.homes.service;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.carrel.auth.identity.Accounts;
import org.carrel.base.Alert;
import org.carrel.base.AlertSource;
import org.carrel.base.AlertType;
import org.carrel.base.Loop;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.Views;
import org.carrel.domain.home.HomeLabel;
import org.carrel.domain.home.Lineage;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.home.StoredCopy.Kind;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;
import org.carrel.feature.homes.api.HomeAdditions;
import org.carrel.feature.homes.model.StoredCopyDecision;
import org.carrel.feature.homes.model.StoredCopyDecision.Location;
import org.carrel.feature.homes.model.StoredCopyDecision.Ownership;
import org.carrel.feature.homes.service.HomeProblems.Problem;
import org.carrel.launch.storage.StoredCopies;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Ensures that every home directory and replica on this node belongs to the right account.
///
/// New directories get a label. A directory is set aside if its account is gone or if the user's home is now on another
/// node; see `StoredCopyDecision`. `HeldCopies` later gives the files back to their owner.
///
/// Each round compares the disk with the current accounts. A node therefore also notices users who were removed while
/// it was off.
public final class HomeReconciler implements AlertSource, AutoCloseable {
    private static final AlertType FAILED = AlertType.error(
            "files.label-failed",
            "could not label or set aside the files of {users} on {node}: {cause}",
            "Carrel will retry. Check the disk that stores the home directories");
    private static final AlertType FORMER_IN_USE = AlertType.warning(
            "files.former-home-in-use",
            "a session on {node} still uses a former home directory of {users}",
            "Ask the users to save their work and stop the session on {node}. Carrel then copies the files that"
                    + " differ into a folder in the current home directory");

    private static final Logger log = LoggerFactory.getLogger(HomeReconciler.class);
    /// How long to wait for other nodes to send an unknown account that a directory's label names. After this time,
    /// the account counts as removed. Unknown accounts can appear when an old backup is restored.
    private static final Duration UNKNOWN_ACCOUNT_TIMEOUT = Duration.ofMinutes(2);

    private final Optional<LocalHomes> local;
    private final HomeOwners owners;
    private final Parts parts;
    private final HeldCopies held;

    private final Loop rounds;
    private final HomeProblems failures = new HomeProblems();
    private final HomeProblems formerInUse = new HomeProblems();
    private final Map<AccountId, Instant> unknownSince = new HashMap<>();
    /// The account that owned each home directory at startup, before this node synchronized with the cluster. Only
    /// the first `runRound` uses this map.
    private Map<Owner, AccountId> ownersAtStart;

    /// @param local this node's home directories, or empty if they are on a shared file system
    /// @param replicator sends set-aside files to a home directory on another node. If empty, such files cannot be
    ///     returned
    public record Parts(
            NodeName me,
            Optional<LocalHomes> local,
            Optional<Replicator> replicator,
            Accounts accounts,
            StoredCopies copies,
            Views views,
            InstantSource time,
            HomeAdditions additions) {}

    /// @param interval the time between checks. A change to an account or to a home directory's location triggers
    ///     an earlier check
    public HomeReconciler(Parts parts, Duration interval) {
        this.local = parts.local();
        this.owners = new HomeOwners(parts.accounts());
        this.parts = parts;
        this.held = new HeldCopies(parts);
        this.ownersAtStart = local.map(LocalHomes::ownersAtStart).orElse(Map.of());
        this.rounds = Loop.paced("homes", interval, this::runRound).onPlatformThread();
    }

    public void start() {
        owners.accounts().onChange(rounds::request);
        local.map(LocalHomes::registry).ifPresent(registry -> registry.onChange(rounds::request));
        rounds.start();
    }

    /// Checks every directory on this node once.
    void runRound() throws IOException, InterruptedException {
        List<StoredCopy> all = parts.copies().all();
        local.ifPresent(homes -> homes.formerHomes().update(all));
        Set<Owner> failed = new HashSet<>();
        boolean hasHeldMore = false;
        for (StoredCopy copy : all) {
            if (!copy.user().hasPersistentHome() || copy.kind() == Kind.HELD) continue;
            try {
                hasHeldMore |= reconcile(copy);
            } catch (IOException failure) {
                failed.add(copy.user());
                if (failures.put(copy.user(), problem(failure)))
                    log.warn("could not update a home directory user={} cause={}", copy.user(), failure.toString());
            }
        }
        failures.retain(failed::contains);
        formerInUse.retain(user -> all.stream()
                .anyMatch(copy -> copy.kind() == Kind.HOME && copy.user().equals(user)));
        ownersAtStart = Map.of();
        held.returnAll((hasHeldMore ? parts.copies().all() : all)
                .stream().filter(copy -> copy.kind() == Kind.HELD).toList());
    }

    /// @return whether the directory was set aside
    private boolean reconcile(StoredCopy copy) throws IOException {
        Owner user = copy.user();
        if (local.filter(homes -> homes.isChanging(user)).isPresent()) return false;
        StoredCopyDecision decision = fate(copy);
        if (copy.kind() == Kind.HOME) {
            if (decision.isInUse()) formerInUse.put(user, Problem.of(FORMER_IN_USE, "node", parts.me()));
            else formerInUse.remove(user);
        }
        return switch (decision.action()) {
            case KEEP -> false;
            case SET_ACCOUNT -> {
                AccountId current = owners.requireOwner(user, copy.label());
                boolean isUnlabeled = copy.label().account().isEmpty();
                yield relabel(
                        copy, copy.label().with(isUnlabeled ? ownersAtStart.getOrDefault(user, current) : current));
            }
            case START_LINEAGE -> {
                if (isOutrankedByReplica(copy)) yield false;
                local.ifPresent(homes -> homes.formerHomes().remove(user));
                yield relabel(copy, copy.label().with(Lineage.start(UUID.randomUUID())));
            }
            case HOLD_FOR_ACCOUNT -> hold(copy, true);
            case HOLD_FOR_RETURN -> hold(copy, false);
            case CLAIM -> {
                local.orElseThrow().registry().claim(user);
                log.info("found a home directory that had no recorded location user={}", user);
                yield false;
            }
        };
    }

    /// After an interrupted move, the replica on this node must become the home. A lineage would make the
    /// directory of an app without files the home instead.
    private boolean isOutrankedByReplica(StoredCopy home) throws IOException {
        if (local.filter(homes -> homes.registry().isHere(home.user())).isEmpty()) return false;
        StoredCopy replica = parts.copies().find(home.user(), Kind.REPLICA);
        return replica.content() == StoredCopy.Content.FILES && replica.label().outranks(home.label());
    }

    /// Changes a copy's label and checks the copy again, because the new label may require another action.
    private boolean relabel(StoredCopy copy, HomeLabel label) throws IOException {
        return parts.copies().relabel(copy, label) && !label.equals(copy.label()) && reconcile(copy.with(label));
    }

    private boolean hold(StoredCopy copy, boolean isAccountGone) throws IOException {
        if (!parts.copies().hold(copy, isAccountGone)) return false;
        local.ifPresent(homes -> homes.formerHomes().remove(copy.user()));
        log.info(
                "set aside a user's files user={} copy={} reason=\"{}\"",
                copy.user(),
                copy.kind(),
                isAccountGone ? "the account was renamed or removed" : "the home directory is on another node");
        return true;
    }

    private StoredCopyDecision fate(StoredCopy copy) {
        Owner user = copy.user();
        Location location = local.map(homes -> homes.registry()
                        .of(user)
                        .map(node -> node.equals(homes.me()) ? Location.HERE : Location.ELSEWHERE)
                        .orElse(Location.NOWHERE))
                .orElse(Location.SHARED);
        boolean isInUse = location == Location.ELSEWHERE
                && copy.label().lineage().isPresent()
                && local.orElseThrow().inUse(parts.views().current()).contains(user);
        boolean wasHome =
                local.filter(homes -> homes.formerHomes().contains(user)).isPresent();
        return new StoredCopyDecision(copy, ownership(copy), location, isInUse, wasHome);
    }

    private Ownership ownership(StoredCopy copy) {
        Ownership ownership = owners.of(copy.user(), copy.label().account());
        // A new label would give a namesake the removed user's uid. Files that are set aside return with a new uid.
        if (ownership == Ownership.TO_BE_UPDATED && owners.isOfOtherPerson(copy)) return Ownership.GONE;
        if (ownership != Ownership.UNKNOWN) return ownership;
        AccountId account = copy.label().account().orElseThrow();
        // During a network partition, the account may exist on the unreachable nodes and be using its shared home right
        // now.
        boolean isCutOff = parts.views().current().others().values().stream()
                .anyMatch(other -> other.state() == OtherNode.State.UNREACHABLE);
        if (isCutOff && local.isEmpty()) unknownSince.remove(account);
        Instant now = parts.time().instant();
        Instant since = unknownSince.computeIfAbsent(account, _ -> now);
        return now.isBefore(since.plus(UNKNOWN_ACCOUNT_TIMEOUT)) ? Ownership.UNKNOWN : Ownership.GONE;
    }

    private Problem problem(IOException failure) {
        return Problem.of(FAILED, "node", parts.me(), "cause", failure.getMessage());
    }

    @Override
    public List<Alert> activeAlerts() {
        return Stream.of(failures.alerts(), formerInUse.alerts(), held.alerts())
                .flatMap(List::stream)
                .toList();
    }

    @Override
    public void close() {
        rounds.close(Loop.SHORT_CLOSE_TIMEOUT);
    }
}
