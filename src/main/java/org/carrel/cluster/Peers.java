package org.carrel.cluster;

import java.net.SocketAddress;
import java.util.List;
import java.util.function.UnaryOperator;

/// Provides possible addresses of other nodes' peer ports. The addresses are only hints, and each node is authenticated
/// when a connection is opened.
public interface Peers {
    /// Returns at most 1000 current addresses, which may include this node's own.
    List<? extends SocketAddress> peerAddresses();

    /// Adds a listener that is called when the addresses may have changed. Changes in DNS are not reported.
    /// @param listener must not block
    default void onChange(Runnable listener) {}

    /// Returns whether `peerAddresses` may wait for a DNS lookup.
    default boolean mayBlock() {
        return true;
    }

    /// Returns peers whose addresses are computed from these addresses, and that report the same changes.
    default Peers map(UnaryOperator<List<? extends SocketAddress>> mapper) {
        Peers source = this;
        return new Peers() {
            @Override
            public List<? extends SocketAddress> peerAddresses() {
                return mapper.apply(source.peerAddresses());
            }

            @Override
            public void onChange(Runnable listener) {
                source.onChange(listener);
            }

            @Override
            public boolean mayBlock() {
                return source.mayBlock();
            }
        };
    }
}
