package org.carrel.feature.pools.service;

import java.io.IOException;
import java.net.URI;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.domain.machine.NodeName;
import org.carrel.feature.pools.model.PoolPlan;
import org.carrel.feature.pools.model.PoolRules;
import org.carrel.feature.pools.model.SlotState;
import org.carrel.domain.user.UserId;

/// The pools of rented machines, for pages, commands and the older pool service's clients. Whoever manages a pool
/// answers; other nodes ask there, so that each gives the same answers. Calls may block for some seconds, and throw
/// `IOException` when whoever manages the pool doesn't answer.
public interface Pools {
    /// @param purpose  by which the older pool service's clients ask for it
    /// @param minFree  as chosen; the rules say 0 while it is drained
    /// @param slots    by number; those that never held a machine are in it too
    /// @param spent    this month, in millionths, as `PoolRules.Cost`
    /// @param draining nobody gets a machine of it any more, and each goes when it is unused
    /// @param isListed false: its manager has just begun, and its slots say nothing until the engine has
    ///                 told of its machines
    record Pool(
            PoolRules rules,
            String purpose,
            int minFree,
            List<Place> slots,
            PoolPlan plan,
            long spent,
            boolean draining,
            boolean isListed) {
        public Pool {
            slots = List.copyOf(slots);
        }
    }

    /// @param pools  by name, of all managers that answer
    /// @param silent nodes that manage others, and don't
    record Heard(List<Pool> pools, List<NodeName> silent) {
        public Heard {
            pools = List.copyOf(pools);
            silent = List.copyOf(silent);
        }

        /// Why there may be more machines than these.
        public Optional<String> gap() {
            if (!silent.isEmpty())
                return Optional.of("a node that manages pools is not responding: " + silent.getFirst());
            return pools.stream()
                    .filter(pool -> !pool.isListed())
                    .findFirst()
                    .map(pool -> "the manager of pool " + pool.rules().name()
                            + " has just started and has not listed its machines yet");
        }
    }

    record Place(int number, SlotState state, Optional<Rented> machine) {
        /// Whose it is, as far as this is known; or who gets it in a moment.
        public Optional<UserId> user() {
            return switch (state) {
                case SlotState.Assigned assigned -> Optional.of(assigned.user());
                case SlotState.Offered offered -> Optional.of(offered.to());
                case SlotState.Booting booting -> booting.bound();
                default -> Optional.empty();
            };
        }
    }

    /// A machine, as its engine knows it.
    /// @param id   by which its engine and older clients call it, such as `i-0abc`
    /// @param type such as `t3.large`
    /// @param web  where its web server answers, for gateways only
    /// @param key  by whose name administrators get in with ssh
    /// @param tags written on it, without those that are Carrel's own
    record Rented(
            String id, String type, Instant began, Optional<URI> web, Optional<String> key, Map<String, String> tags) {
        public Rented {
            tags = Map.copyOf(tags);
        }
    }

    /// What came of wanting a machine.
    sealed interface Wanted {
        /// The user's, until given back or unused for long. One that was launched for this user may still boot.
        record Given(Place place) implements Wanted {}

        /// @param place in the line, counted from 1
        /// @param why   for the user: one is starting, all are in use
        record Waiting(int place, String why) implements Wanted {}
    }

    /// @throws IOException when nobody answers
    Heard all() throws IOException, InterruptedException;

    /// The same user has one machine of a pool, however often it is wanted. Who waits repeats this every half minute at
    /// least, or loses the place in the line.
    /// @throws IllegalArgumentException when there is no such pool
    Wanted want(String pool, UserId user) throws IOException, InterruptedException;

    /// The user doesn't want one any more, waiting or not.
    void giveBack(String pool, UserId user) throws IOException, InterruptedException;

    /// A gateway carried something of this user's to the machine just now. From any thread; never blocks, never fails.
    void used(String pool, UserId user);

    /// Kept over restarts, until the settings name other numbers. What is empty stays as it was chosen.
    /// @throws IllegalArgumentException when the rules refuse these numbers; the message is for the administrator
    void resize(String pool, Optional<Integer> minFree, Optional<Integer> max) throws IOException, InterruptedException;

    /// @param draining false takes it back
    void drain(String pool, boolean draining) throws IOException, InterruptedException;

    /// Ends the machine of this place when it is unused, and nobody gets it until then.
    /// @param now also when somebody is at work there; what isn't saved is lost
    void retire(String pool, int slot, boolean now) throws IOException, InterruptedException;
}
