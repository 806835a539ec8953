package org.carrel.gateway.restart;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.carrel.domain.Require.require;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.auth.identity.Identities;
import org.carrel.auth.identity.Identities.Identity.Known;
import org.carrel.base.http.Request.AuthMethod;
import org.carrel.base.json.Json;
import org.carrel.base.json.RequiredFields;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.Owner.Unnamed;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.Scope;
import org.carrel.gateway.websocket.FrameTracker;
import org.carrel.session.access.AccessRequest.Traffic;
import org.jspecify.annotations.Nullable;

/// The messages between the old and the new Carrel process during a hot restart. Each packet contains the message type,
/// a space and JSON. Unknown fields are ignored, so that different versions can interoperate. An incompatible change
/// requires a new `PROTOCOL` number.
///
/// 1. The new process sends `Ask`.
/// 2. The old process sends `Place` with its standard output, standard error and listening sockets.
/// 3. The new process sends `Ready`.
/// 4. The old process sends its connections as `Kept` and `Relayed`, and then sends `Yours`.
/// 5. The new process sends `Took`.
/// 6. The old process sends `Kept`, `Relayed` and `Busy` until it has no connections left.
///
/// Between steps 2 and 5, both processes also send `Working`.
@RequiredFields
public sealed interface HandoverMessage {
    int PROTOCOL = 1;

    /// Asks the running process to describe itself. Sent by `carrel upgrade`.
    record Who() implements HandoverMessage {}

    /// Describes the running process.
    /// @param uid the user that started the process. If this is 0 (root), the process has a privileged starter and
    ///     may now run as another user.
    /// @param words the command-line arguments, without secrets
    /// @param environment the environment variables that hold settings, without secrets
    record Me(long pid, int uid, String version, List<String> words, String directory, Map<String, String> environment)
            implements HandoverMessage {
        public Me {
            words = List.copyOf(words);
            environment = Map.copyOf(environment);
        }
    }

    /// Requests a hot restart.
    /// COMPAT(0.10.0): An older process omits `takesProgress`, here and in `Place`.
    /// @param takesDoor whether the new process also takes over the peer port's socket. A Carrel version that omits
    ///     this field opens the peer port itself.
    /// @param takesProgress whether the new process understands [Working]
    record Ask(int protocol, long pid, String version, boolean takesDoor, boolean takesProgress)
            implements HandoverMessage {}

    /// Accepts a hot restart and carries the listening sockets.
    /// @param uid the user that started the old process
    /// @param takesProgress whether the old process understands [Working]
    record Place(long pid, int uid, String version, boolean takesProgress) implements HandoverMessage {}

    /// Rejects a request. The old process can send this message instead of any response, and then keeps running.
    record Refused(String why) implements HandoverMessage {}

    /// Reports that the sender has made progress.
    record Working() implements HandoverMessage {}

    record Ready() implements HandoverMessage {}

    /// Tells the new process to take over.
    /// @param busy the number of connections that the old process keeps serving until they end
    record Yours(int busy) implements HandoverMessage {
        public Yours {
            require(busy >= 0, "invalid hot restart message: the number of busy connections must not be negative");
        }
    }

    record Took() implements HandoverMessage {}

    /// Lists all connections that the old process still has.
    record Busy(List<Use> uses) implements HandoverMessage {
        public Busy {
            uses = List.copyOf(uses);
        }
    }

    /// @param connections the number of connections from one user to one session, at least 1
    record Use(Holder holder, int connections) {
        public Use {
            require(connections > 0, "the number of connections from a user to a session must be at least 1");
        }
    }

    /// A message that is sent together with sockets.
    sealed interface Handed extends HandoverMessage {
        int files();
    }

    /// Hands over an HTTP connection that is between two requests. The message carries the client's socket.
    /// @param early the part of the next request that has already been read
    record Kept(byte[] early) implements Handed {
        @Override
        public int files() {
            return 1;
        }
    }

    /// Hands over a connection that has switched from HTTP to another protocol. The message carries the client's
    /// socket and the session's socket.
    /// @param talk the WebSocket state, or null if bytes are relayed without inspection
    record Relayed(Holder holder, @Nullable Talk talk) implements Handed {
        @Override
        public int files() {
            return 2;
        }
    }

    /// The state of a WebSocket connection.
    /// @param query the query string of the handshake request
    /// @param extended whether the session accepted an extension
    /// @param up the parser state for frames from the browser
    /// @param down the parser state for frames from the session
    /// @param poll whether no message is user input. COMPAT(0.17.0): Version 0.17.0 omits this field
    record Talk(String query, boolean extended, FrameTracker.State up, FrameTracker.State down, boolean poll) {}

    /// The user and session of a connection, with enough detail to authorize the connection again.
    /// @param claim a value that lets the new process check whether the user's credential is still valid
    record Holder(
            String session,
            String user,
            List<String> groups,
            List<String> scopes,
            String traffic,
            String proof,
            String claim) {
        public Holder {
            groups = List.copyOf(groups);
            scopes = List.copyOf(scopes);
        }

        public static Holder of(SessionId session, Known known, Traffic traffic) {
            Principal by = known.principal();
            return new Holder(
                    session.value(),
                    by.user().value(),
                    by.groups().stream().sorted().toList(),
                    by.scopes().stream().map(Scope::word).sorted().toList(),
                    traffic.name(),
                    known.authMethod().name(),
                    known.credentialStatus().claim());
        }

        /// @throws IllegalArgumentException if the session ID is invalid
        public SessionId sessionId() {
            return new SessionId(session);
        }

        /// @throws IllegalArgumentException if the user name is invalid
        public Principal principal() {
            return new Principal(
                    Owner.parse(user),
                    groups.stream().collect(Collectors.toSet()),
                    scopes.stream().flatMap(word -> Scope.of(word).stream()).collect(Collectors.toSet()));
        }

        /// Returns the user's identity, or empty if the credential is no longer valid.
        /// @throws IllegalArgumentException if the credential type or user name is invalid
        public Optional<Known> known(Identities identities) {
            AuthMethod by = AuthMethod.valueOf(proof);
            // An anonymous client has no credential that could expire. The agent still checks its access again.
            if (by == AuthMethod.NONE && user.equals(Unnamed.ANYBODY.value())) return Optional.of(Known.ANYBODY);
            return identities.revalidate(by, claim, principal());
        }

        /// @throws IllegalArgumentException if the traffic type is unknown
        public Traffic kind() {
            return Traffic.valueOf(traffic);
        }
    }

    Map<String, Class<? extends HandoverMessage>> TYPES_BY_NAME = Stream.<Class<? extends HandoverMessage>>of(
                    Who.class,
                    Me.class,
                    Ask.class,
                    Place.class,
                    Refused.class,
                    Working.class,
                    Ready.class,
                    Yours.class,
                    Took.class,
                    Busy.class,
                    Kept.class,
                    Relayed.class)
            .collect(Collectors.toUnmodifiableMap(HandoverMessage::typeName, type -> type));

    static String text(HandoverMessage message) {
        return typeName(message.getClass()) + " " + Json.text(message);
    }

    /// Parses a message. Required fields are guaranteed to be present, but their text is not validated.
    /// @throws IOException if the message is incomplete or has an unknown type
    static HandoverMessage parse(String text) throws IOException {
        int space = text.indexOf(' ');
        Class<? extends HandoverMessage> type = space < 0 ? null : TYPES_BY_NAME.get(text.substring(0, space));
        if (type == null)
            throw new IOException("received a control message that this version of Carrel does not support");
        return Json.readResponse(text.substring(space + 1).getBytes(UTF_8), type);
    }

    private static String typeName(Class<?> type) {
        return type.getSimpleName().toLowerCase(Locale.ROOT);
    }
}
