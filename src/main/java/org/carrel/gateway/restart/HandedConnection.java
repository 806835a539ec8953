package org.carrel.gateway.restart;

import java.io.IOException;
import java.util.List;
import org.carrel.gateway.restart.HandoverMessage.Handed;
import org.carrel.gateway.restart.PacketSocket.Packet;

/// An open connection that is being handed from one gateway process to another, consisting of its state and its
/// sockets.
/// @param files the sockets' descriptors, as many as `state` specifies; the holder of this record owns them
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

    /// Closes this process's descriptors. The connection stays open only if the other process also holds it.
    public void drop() {
        files.forEach(SystemCalls::close);
    }
}
