package org.carrel.domain.machine;

import static org.carrel.domain.Require.require;

/// The local address on which a ready session listens. Only the agent creates endpoints, and never from request data.
public sealed interface Endpoint {
    /// @param path the absolute path of a Unix socket, at most 100 bytes (the kernel allows 107)
    record Unix(String path) implements Endpoint {
        public Unix {
            require(path.startsWith("/") && path.length() <= 100, "invalid Unix socket path: " + path);
        }
    }

    /// A TCP port on the loopback interface.
    record Tcp(int port) implements Endpoint {
        public Tcp {
            require(port > 0 && port < 65536, "invalid port: " + port);
        }
    }
}
