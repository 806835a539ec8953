package org.carrel.gateway.restart;

import io.netty.channel.epoll.Epoll;
import io.netty.channel.unix.Socket;
import java.io.IOException;
import java.net.InetSocketAddress;

/// A listening socket that this process created or inherited. As long as any process holds the socket open, new
/// connections are queued instead of refused.
/// @param address the address to which the socket is bound
/// @param descriptor the file descriptor, which the holder of this record owns
public record ListeningSocket(InetSocketAddress address, int descriptor) {
    /// The maximum number of connections that wait to be accepted.
    public static final int BACKLOG = 4096;

    /// Creates a listening socket. Call this method before dropping root privileges, because only root can bind
    /// ports below 1024.
    /// @param address the address, in which port 0 selects any free port
    public static ListeningSocket bind(InetSocketAddress address) throws IOException {
        requireEpoll();
        Socket socket = Socket.newSocketStream();
        try {
            socket.setReuseAddress(true);
            socket.bind(address);
            socket.listen(BACKLOG);
            return new ListeningSocket(socket.localAddress(), socket.intValue());
        } catch (IOException refused) {
            socket.close();
            throw new IOException("could not listen on " + address + ": " + refused.getMessage(), refused);
        }
    }

    /// @throws IOException if the descriptor is not a bound socket that this process can use
    static ListeningSocket received(int descriptor) throws IOException {
        requireEpoll();
        InetSocketAddress address = new Socket(descriptor).localAddress();
        if (address == null) throw new IOException("the received file descriptor is not a bound socket");
        return new ListeningSocket(address, descriptor);
    }

    private static void requireEpoll() throws IOException {
        if (!Epoll.isAvailable()) throw new IOException("native epoll is not available", Epoll.unavailabilityCause());
    }

    /// Returns whether this socket can serve as the listener for `wanted`.
    public boolean isBoundTo(InetSocketAddress wanted) {
        boolean any =
                address.getAddress().isAnyLocalAddress() && wanted.getAddress().isAnyLocalAddress();
        return address.getPort() == wanted.getPort()
                && (any || address.getAddress().equals(wanted.getAddress()));
    }

    public ListeningSocket duplicate() throws IOException {
        return new ListeningSocket(address, SystemCalls.duplicate(descriptor));
    }

    public void close() {
        SystemCalls.close(descriptor);
    }
}
