package org.carrel.feature.pools.engine;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.carrel.feature.pools.model.PoolEvent;
import org.carrel.feature.pools.model.RentedMachine;
import org.carrel.feature.pools.model.SlotToken;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.service.Pools;

/// What rents out machines, for one pool. A plug-in beside `Launcher`, for what has no agent of its own on the spot.
///
/// Calls may come from any thread, block for half a minute at most, and be repeated: whoever asks twice gets the same.
/// None is tried again in here; whoever calls knows whether it is still wanted.
public interface MachineEngine extends AutoCloseable {
    /// @param machine what decisions rest on
    /// @param rented  what people see of it
    /// @param agent   where the agent inside answers; empty where there is none, or no address yet
    /// @param web     where its web server answers: the engine's own word, never a request's
    /// @param ready   since when it is, as a manager wrote it down
    /// @param used    when its user last did something there, as far as managers wrote it down
    record Found(
            RentedMachine machine,
            Pools.Rented rented,
            Optional<InetSocketAddress> agent,
            Optional<InetSocketAddress> web,
            Optional<Instant> ready,
            Optional<Instant> used) {}

    /// All machines with tokens of this pool, those that ended a while ago too. It may be old.
    List<Found> list() throws IOException;

    /// Machines that the older pool service launched for users and wrote their names on; they run, and no pool counts
    /// them. Each has a token by which it can be noted and ended, and never launched; the number of
    /// its generation is no slot's, and no other machine's.
    default List<Found> inherited() throws IOException {
        return List.of();
    }

    /// @param bound   whom for; a part of what the token stands for
    /// @param decided the call is void some minutes after this
    /// @return `Launched` or `Refused`
    PoolEvent launch(SlotToken token, Optional<UserId> bound, Instant decided);

    /// Switches on one that was switched off.
    /// @return `Refused`; empty when it is under way
    Optional<PoolEvent.Refused> start(SlotToken token);

    void terminate(SlotToken token) throws IOException;

    /// The last writer wins.
    /// @param now when it got ready, if nobody has written that yet
    void note(SlotToken token, RentedMachine.Notes notes, Instant now) throws IOException;

    /// Notes when its user last did something there, for managers that come after.
    void used(SlotToken token, Instant at) throws IOException;

    @Override
    void close();
}
