package org.carrel.auth.identity;

import java.net.InetSocketAddress;
import java.util.Locale;
import java.util.Optional;
import org.carrel.domain.user.Principal;

/// Who is at the other end of a front's connection.
/// @param address  where the connection comes from
/// @param by       whom a token, certificate or cookie proved; empty for who was let in by address
/// @param way      how the bytes come
/// @param standing what the proof lives and ends with
public record Caller(InetSocketAddress address, Optional<Principal> by, Way way, Standing standing) {
    public enum Way {
        /// on the bare port
        PLAIN,
        TLS,
        WEBSOCKET;

        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// let in by address
    public static Caller plain(InetSocketAddress address) {
        return new Caller(address, Optional.empty(), Way.PLAIN, Standing.LASTING);
    }
}
