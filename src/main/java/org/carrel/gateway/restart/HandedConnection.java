package org.carrel.gateway.restart;

import java.io.IOException;
import java.util.List;
import org.carrel.gateway.restart.HandoverMessage.Handed;
import org.carrel.gateway.restart.PacketSocket.Packet;

/// The state and the sockets of an open connection that one gateway process hands to another.
/// @param files the sockets' descriptors, whose count must equal `state.files()`. The holder of this record owns them.
public record HandedConnection(Handed state, List<Integer> files) {
    public HandedConnection {
        files = List.copyOf(files);
        if (files.size() != state.files())
            throw new IllegalArgumentException(
                    "the old Carrel process sent the wrong number of file descriptors for a connection: "
                            + files.size());
    }

    /// @throws IOException if descriptors are missing, in which case the received descriptors are closed
    static HandedConnection of(Handed state, Packet packet) throws IOException {
        try {
            return new HandedConnection(state, packet.files());
        } catch (IllegalArgumentException wrong) {
            packet.drop();
            throw new IOException(wrong.getMessage(), wrong);
        }
    }

    int[] descriptors() {
        return files.stream().mapToInt(file -> file).toArray();
    }

    /// Closes this process's descriptors for the connection. The connection stays open only if another gateway
    /// process also has descriptors for it.
    public void drop() {
        files.forEach(SystemCalls::close);
    }
}
