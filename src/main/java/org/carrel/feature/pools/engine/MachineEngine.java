package org.carrel.feature.pools.engine;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.machine.SlotToken;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.model.PoolEvent;
import org.carrel.feature.pools.model.RentedMachine;

/// The cloud provider that supplies the machines of one pool. This interface is the counterpart of `Launcher` for
/// machines that are not cluster nodes.
///
/// All methods are thread-safe and idempotent, and block for at most 30 seconds. They never retry, because only the
/// caller knows whether an operation is still needed.
public interface MachineEngine extends AutoCloseable {
    /// A machine in the cloud provider's list.
    /// @param machine the data on which the pool's decisions are based
    /// @param rented the details to display
    /// @param agent the address of the machine's agent, or empty if the machine has no agent or no address yet
    /// @param web the address of the machine's web server. The address always comes from the provider, never from a
    ///     request
    /// @param ready when the machine became ready, as recorded by a pool manager
    /// @param used when the user was last active, as recorded by a pool manager
    record Found(
            RentedMachine machine,
            MachineDetails rented,
            Optional<InetSocketAddress> agent,
            Optional<InetSocketAddress> web,
            Optional<Instant> ready,
            Optional<Instant> used) {}

    /// Lists all machines that were launched for this pool, including recently terminated machines. The list may be
    /// stale.
    List<Found> list() throws IOException;

    /// Lists the running machines that the legacy pool service assigned to users. They do not count toward the size
    /// of any pool.
    ///
    /// Each machine gets a synthetic `SlotToken`, whose generation number no slot or other machine uses. Use this
    /// token only to tag or terminate the machine, never for a launch.
    default List<Found> inherited() throws IOException {
        return List.of();
    }

    /// Asks the cloud provider to launch a machine.
    /// @param bound the user for whom the machine is launched. A repeated call with the same token must pass the
    ///     same user
    /// @param decided when the launch was decided. The request expires a few minutes later
    /// @return `Launched` or `Refused`
    PoolEvent launch(SlotToken token, Optional<UserId> bound, Instant decided);

    /// Starts a stopped machine.
    /// @return the refusal, or empty if the machine is starting
    Optional<PoolEvent.Refused> start(SlotToken token);

    void terminate(SlotToken token) throws IOException;

    /// Writes tags on a machine. The last writer wins.
    /// @param now the time to record as the machine's ready time, unless one is already recorded
    void tag(SlotToken token, RentedMachine.Notes notes, Instant now) throws IOException;

    /// Records when the user was last active on the machine, so that the next pool manager also knows that time.
    void used(SlotToken token, Instant at) throws IOException;

    @Override
    void close();
}
