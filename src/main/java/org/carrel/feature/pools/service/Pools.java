package org.carrel.feature.pools.service;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.engine.MachineDetails;
import org.carrel.feature.pools.model.PoolPlan;
import org.carrel.feature.pools.model.PoolRules;
import org.carrel.feature.pools.model.SlotState;
import org.jspecify.annotations.Nullable;

/// The operations on pools of cloud instances, used by pages, commands and the legacy pool service's clients. Calls are
/// forwarded to a node that manages the pool, so every node returns the same results. A call may block for several
/// seconds, and throws `IOException` if the manager does not respond.
public interface Pools {
    /// The current state of one pool.
    /// @param purpose the name by which the legacy pool service's clients request the pool
    /// @param minFree the configured number of free machines. While the pool is draining, `rules` has 0 instead
    /// @param slots all slots in numerical order, including those that have never had a machine
    /// @param spent this month's cost, in millionths of the currency unit
    /// @param draining whether the pool has stopped assigning machines. Each machine is then terminated once it is
    ///     idle
    /// @param isListed whether `slots` reflects the cloud provider's machines. False just after the pool manager
    ///     has started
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

    /// @param pools the pools of all managers that responded, sorted by name
    /// @param unreachable the nodes that manage other pools but did not respond
    record Listing(List<Pool> pools, List<NodeName> unreachable) {
        public Listing {
            pools = List.copyOf(pools);
            unreachable = List.copyOf(unreachable);
        }

        /// Returns the reason why the list of machines may be incomplete, if any.
        public Optional<String> incompleteReason() {
            if (!unreachable.isEmpty())
                return Optional.of("a node that manages pools is not responding: " + unreachable.getFirst());
            return pools.stream()
                    .filter(pool -> !pool.isListed())
                    .findFirst()
                    .map(pool -> "the manager of pool " + pool.rules().name()
                            + " has just started and has not listed its machines yet");
        }
    }

    record Place(int number, SlotState state, Optional<MachineDetails> machine) {
        /// Returns the user to whom the machine is assigned or about to be assigned, if known.
        public Optional<UserId> user() {
            return switch (state) {
                case SlotState.Assigned assigned -> Optional.of(assigned.user());
                case SlotState.Offered offered -> Optional.of(offered.to());
                case SlotState.Booting booting -> booting.bound();
                default -> Optional.empty();
            };
        }
    }

    /// The result of a request for a machine.
    sealed interface Wanted {
        /// The user has a machine, and keeps it until releasing it or leaving it idle. A machine that was
        /// launched for this user may still be booting.
        record Given(Place place) implements Wanted {}

        /// @param place the position in the queue, starting at 1
        /// @param why an explanation for the user, for example that a machine is starting or that all machines
        ///     are in use
        record Waiting(int place, String why, @Nullable Message whyMessage) implements Wanted {
            public Waiting(int place, Message why) {
                this(place, why.text(), why);
            }

            public Message message() {
                return Message.read(why, whyMessage);
            }
        }
    }

    /// @throws IOException if no pool manager responds
    Listing all() throws IOException, InterruptedException;

    /// Requests a machine. A user gets at most one machine from a pool, however often this method is called. A
    /// waiting user must repeat the call at least every 30 seconds to stay in the queue.
    /// @throws IllegalArgumentException if the pool does not exist
    Wanted requestMachine(String pool, UserId user) throws IOException, InterruptedException;

    /// Releases the user's machine, or cancels the user's queued request.
    void releaseMachine(String pool, UserId user) throws IOException, InterruptedException;

    /// Records that a gateway has just forwarded the user's traffic to the machine. This method is thread-safe, and
    /// never blocks or fails.
    void used(String pool, UserId user);

    /// Overrides the pool's size. The override survives restarts of Carrel. It ends when `min-free` or `max`
    /// changes in the settings file. An empty argument keeps the current value.
    /// @throws IllegalArgumentException if the numbers are invalid. The message is meant for the administrator
    void resize(String pool, Optional<Integer> minFree, Optional<Integer> max) throws IOException, InterruptedException;

    /// @param draining true to start draining the pool, or false to stop
    void drain(String pool, boolean draining) throws IOException, InterruptedException;

    /// Terminates the slot's machine once it is idle. The machine is not assigned to a new user in the meantime.
    /// @param now whether to terminate the machine even if it is in use, which loses unsaved work
    void retire(String pool, int slot, boolean now) throws IOException, InterruptedException;
}
