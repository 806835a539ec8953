package org.carrel.gateway.exchange;

import io.netty.buffer.ByteBuf;
import java.util.Optional;

/// Handles one request until its response is complete. All methods are called on the client's event loop.
public interface Exchange {
    /// Returns whether the exchange can accept body data now. When this becomes true, the exchange calls
    /// `GatewayClient.resume`.
    boolean wantsBody();

    /// Returns whether the exchange wants the raw body with its chunk framing, rather than only the data.
    boolean takesFraming();

    /// @param part the next part of the request body; the exchange takes ownership of it
    void body(ByteBuf part);

    default void bodyEnded() {}

    /// Flushes the data that was passed to `body`.
    default void flush() {}

    default void clientWritable() {}

    /// Cancels the exchange because the client's connection has ended or failed. Nothing more may be written to the
    /// client.
    void abandon();

    /// Checks the exchange's timeouts.
    default void tick(long now) {}

    /// Checks the authorization again, and ends the exchange if access has been revoked.
    void recheck();

    /// Returns whether the response is an unbounded stream, such as an event stream. Shutdown does not wait for
    /// such responses.
    default boolean isEndless() {
        return false;
    }

    /// Returns the session and user of a proxied request, or empty for Carrel's own pages.
    default Optional<LeaseKey> leaseKey() {
        return Optional.empty();
    }
}
