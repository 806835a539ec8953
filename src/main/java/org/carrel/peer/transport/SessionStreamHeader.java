package org.carrel.peer.transport;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.carrel.base.json.Json;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.Scope;
import org.carrel.session.access.AccessRequest;
import org.carrel.session.access.AccessRequest.Traffic;
import org.carrel.session.access.FrontClient;
import org.jspecify.annotations.Nullable;

/// The header that starts a stream to a session, before any user data:
///
/// ```
/// 2 bytes  length of the JSON, big-endian, 2 to 1024
/// n bytes  JSON in UTF-8: {"session": "<id>", "user": "<name>", "kind": "http|websocket|tcp"}
/// ```
///
/// The session's node responds with one `SessionStreamStatus` byte. It trusts an authenticated gateway to name the
/// user, but checks the user's access itself.
///
/// A TCP front adds `"client"`, an object with the connection's `"id"`, the `"gateway"` name and a human-readable
/// `"address"`.
///
/// A header with `"waited": <ms>` requests a notification instead of a connection. When capacity may be free, the node
/// sends `ROOM`, first to the client that has waited longest. Closing the stream cancels the request.
public record SessionStreamHeader(
        SessionId session, Owner user, Traffic kind, Optional<FrontClient> client, Optional<Duration> waited) {
    public static final int MAX_JSON_BYTES = 1024;
    private static final int MIN_JSON_BYTES = 2;
    /// Longer waiting times are clamped to one day.
    private static final long MAX_WAITED_MILLIS = 86_400_000;

    public static SessionStreamHeader of(AccessRequest request) {
        return new SessionStreamHeader(request.session(), request.by().user(), request.kind());
    }

    public SessionStreamHeader(SessionId session, Owner user, Traffic kind) {
        this(session, user, kind, Optional.empty(), Optional.empty());
    }

    SessionStreamHeader of(Optional<FrontClient> other) {
        return new SessionStreamHeader(session, user, kind, other, waited);
    }

    /// Creates a header that requests a notification of free capacity.
    /// @param waited how long the client has already waited
    static SessionStreamHeader capacityRequest(AccessRequest request, Duration waited) {
        return new SessionStreamHeader(
                request.session(), request.by().user(), request.kind(), Optional.empty(), Optional.of(waited));
    }

    AccessRequest request() {
        return new AccessRequest(session, new Principal(user, Set.of(), Set.of(Scope.USE)), kind);
    }

    void write(ByteBuf out) {
        byte[] json = Json.bytes(new HeaderJson(
                session.value(),
                user.value(),
                kind.name().toLowerCase(Locale.ROOT),
                client.orElse(null),
                waited.map(Duration::toMillis).orElse(null)));
        out.writeShort(json.length).writeBytes(json);
    }

    /// Reads a header. No bytes are consumed until the header is complete.
    /// @return empty if more bytes are needed
    /// @throws IOException if the header is invalid
    static Optional<SessionStreamHeader> read(ByteBuf in) throws IOException {
        if (in.readableBytes() < 2) return Optional.empty();
        int length = in.getUnsignedShort(in.readerIndex());
        if (length < MIN_JSON_BYTES || length > MAX_JSON_BYTES)
            throw new IOException("invalid stream header length: " + length);
        if (in.readableBytes() < 2 + length) return Optional.empty();
        in.skipBytes(2);
        byte[] json = new byte[length];
        in.readBytes(json);
        try {
            return Optional.of(Json.read(json, HeaderJson.class).toHeader());
        } catch (Json.BadJson | IllegalArgumentException invalid) {
            throw new IOException(invalid.getMessage(), invalid);
        }
    }

    private record HeaderJson(
            @Nullable String session,
            @Nullable String user,
            @Nullable String kind,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            FrontClient client,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            Long waited) {
        SessionStreamHeader toHeader() {
            if (session == null || user == null || kind == null)
                throw new IllegalArgumentException(
                        "the stream header is missing a required field (session, user or kind)");
            return new SessionStreamHeader(
                    new SessionId(session),
                    Owner.parse(user),
                    Traffic.valueOf(kind.toUpperCase(Locale.ROOT)),
                    Optional.ofNullable(client),
                    Optional.ofNullable(waited)
                            .map(millis -> Duration.ofMillis(Math.clamp(millis, 0, MAX_WAITED_MILLIS))));
        }
    }
}
