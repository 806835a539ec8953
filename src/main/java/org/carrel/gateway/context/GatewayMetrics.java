package org.carrel.gateway.context;

/// Receives the gateway's metrics. Methods are called on event loops, so they must be fast and must not block.
public interface GatewayMetrics {
    GatewayMetrics NONE = new GatewayMetrics() {
        @Override
        public void countResponse(int status) {}

        @Override
        public void bytes(long fromClients, long toClients) {}

        @Override
        public void connections(int change) {}

        @Override
        public void webSockets(int change) {}

        @Override
        public void countRetry() {}

        @Override
        public void countRefusal(Refusal reason) {}
    };

    /// The reason why the gateway rejected a request before passing it to a portal page or a session.
    enum Refusal {
        /// The request was not valid HTTP.
        MALFORMED,
        /// Carrel does not serve the requested host name.
        HOST,
        /// The request was cross-site or had the wrong `Origin` header.
        ORIGIN,
        /// A size or count limit was exceeded.
        LIMIT,
        /// The client timed out.
        SLOW,
        /// A WebSocket frame violated the protocol.
        FRAME,
        /// The TLS handshake failed.
        TLS;

        /// @param status the HTTP status that was sent to the client
        public static Refusal of(int status) {
            return switch (status) {
                case 421 -> HOST;
                case 403 -> ORIGIN;
                case 431 -> LIMIT;
                default -> MALFORMED;
            };
        }
    }

    void countResponse(int status);

    void bytes(long fromClients, long toClients);

    void connections(int change);

    void webSockets(int change);

    /// Counts a request that was sent again because a pooled connection to its session had closed.
    void countRetry();

    void countRefusal(Refusal reason);
}
