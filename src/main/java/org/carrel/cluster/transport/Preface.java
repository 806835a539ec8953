package org.carrel.cluster.transport;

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

/// How a connection to a session begins, before anything of the user is sent:
/// ```
/// 2 bytes  length of the JSON, big-endian, 2 to 1024
/// n bytes  JSON, UTF-8: {"session": "<id>", "user": "<name>", "kind": "http|websocket|tcp"}, and of a front's client
///          "client": {"id": "<of the connection>", "gateway": "<name>", "address": "<for people>"}
/// ```
/// With `"waited": <ms>` it asks for no connection but leaves word: the answer `ROOM` comes when there may be room
/// for one more, to those first whose clients have waited longest. Closing the stream takes the word back.
///
/// The door answers with one byte, a `Status`. Who asks is proved by the certificate of the connection, and what user
/// they ask for is believed of a gateway; whether that user may is decided here.
public record Preface(
        SessionId session, Owner user, Traffic kind, Optional<FrontClient> client, Optional<Duration> waited) {
    public static final int JSON_MOST = 1024;
    private static final int JSON_LEAST = 2;
    /// milliseconds; who says more is believed a day
    private static final long WAITED_MOST = 86_400_000;

    public static Preface of(AccessRequest request) {
        return new Preface(request.session(), request.by().user(), request.kind());
    }

    public Preface(SessionId session, Owner user, Traffic kind) {
        this(session, user, kind, Optional.empty(), Optional.empty());
    }

    Preface of(Optional<FrontClient> other) {
        return new Preface(session, user, kind, other, waited);
    }

    /// @param waited by the client for which word is left
    static Preface word(AccessRequest request, Duration waited) {
        return new Preface(
                request.session(), request.by().user(), request.kind(), Optional.empty(), Optional.of(waited));
    }

    AccessRequest request() {
        return new AccessRequest(session, new Principal(user, Set.of(), Set.of(Scope.USE)), kind);
    }

    void write(ByteBuf out) {
        byte[] json = Json.bytes(new Words(
                session.value(),
                user.value(),
                kind.name().toLowerCase(Locale.ROOT),
                client.orElse(null),
                waited.map(Duration::toMillis).orElse(null)));
        out.writeShort(json.length).writeBytes(json);
    }

    /// Takes nothing until all of it is there.
    /// @return empty when more must come
    /// @throws IOException when it is none, with what is wrong
    static Optional<Preface> read(ByteBuf in) throws IOException {
        if (in.readableBytes() < 2) return Optional.empty();
        int length = in.getUnsignedShort(in.readerIndex());
        if (length < JSON_LEAST || length > JSON_MOST) throw new IOException("invalid stream header length: " + length);
        if (in.readableBytes() < 2 + length) return Optional.empty();
        in.skipBytes(2);
        byte[] json = new byte[length];
        in.readBytes(json);
        try {
            return Optional.of(Json.read(json, Words.class).preface());
        } catch (Json.BadJson | IllegalArgumentException senseless) {
            throw new IOException(senseless.getMessage(), senseless);
        }
    }

    private record Words(
            @Nullable String session,
            @Nullable String user,
            @Nullable String kind,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            FrontClient client,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            Long waited) {
        Preface preface() {
            if (session == null || user == null || kind == null)
                throw new IllegalArgumentException(
                        "the stream header is missing a required field (session, user or kind)");
            return new Preface(
                    new SessionId(session),
                    Owner.parse(user),
                    Traffic.valueOf(kind.toUpperCase(Locale.ROOT)),
                    Optional.ofNullable(client),
                    Optional.ofNullable(waited).map(millis -> Duration.ofMillis(Math.clamp(millis, 0, WAITED_MOST))));
        }
    }
}
