package org.carrel.gateway.restart;

import io.netty.channel.unix.UnixChannel;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Duplicates the socket descriptors of Netty channels.
public final class SocketDescriptors {
    private SocketDescriptors() {}

    /// Returns duplicate descriptors, which keep the connections open after the channels are closed. If any
    /// duplication fails, no duplicate is left open.
    public static List<Integer> duplicate(UnixChannel... channels) throws IOException {
        List<Integer> duplicates = new ArrayList<>();
        try {
            for (UnixChannel channel : channels)
                duplicates.add(SystemCalls.duplicate(channel.fd().intValue()));
            return duplicates;
        } catch (IOException none) {
            duplicates.forEach(SystemCalls::close);
            throw none;
        }
    }
}
