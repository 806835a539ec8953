package org.carrel.cluster.transport;

/// Another machine is there, but its Carrel doesn't serve: it refuses connections, hung up before it had answered, or
/// takes connections again and doesn't answer yet. Mostly it is just being started anew, and its sessions run on. A
/// machine that says nothing at all is none of these.
public final class Unavailable extends Unreachable {
    private final boolean slow;

    Unavailable(String message) {
        this(message, false);
    }

    Unavailable(String message, boolean slow) {
        super(message);
        this.slow = slow;
    }

    /// The connection was taken, and its handshake didn't end in time: either side may only be busy.
    public boolean isSlow() {
        return slow;
    }
}
