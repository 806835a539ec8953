package org.carrel.base.http;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.carrel.domain.access.Credential;
import org.carrel.domain.access.Requester;
import org.carrel.domain.machine.AddressRange;
import org.carrel.domain.user.Principal;

/// An HTTP request, as pages and API resources see it.
public interface Request {
    RequestHead head();

    /// Returns the authenticated user, if any.
    Optional<Principal> principal();

    /// Returns how the request was authenticated. With a cookie, unsafe methods also require an `Origin` header and
    /// a CSRF token. With a bearer token, they do not.
    AuthMethod authMethod();

    /// The sender of this request, as `AccessPolicy` sees it.
    default Requester requester() {
        return requester(List.of());
    }

    /// @param networks the networks that the settings list for the requested API
    default Requester requester(List<AddressRange> networks) {
        Credential credential = switch (authMethod()) {
            case NONE -> Credential.NONE;
            case COOKIE -> Credential.COOKIE;
            case TOKEN -> Credential.TOKEN;
            case PASSWORD -> Credential.PASSWORD;
            case LOCAL -> Credential.LOCAL_SOCKET;
        };
        InetAddress remote = head().remote();
        boolean direct = isDirect(head());
        return new Requester(
                credential,
                principal(),
                direct && remote.isLoopbackAddress(),
                direct && networks.stream().anyMatch(network -> network.contains(remote.getAddress())));
    }

    /// Returns whether the request has no proxy headers, such as `X-Forwarded-For`. Access rules trust a client's
    /// address only in that case. Behind a proxy that is not in the settings, all clients would appear to have the
    /// proxy's address.
    private static boolean isDirect(RequestHead head) {
        return Stream.of("X-Forwarded-For", "Forwarded", "X-Real-IP", "Via")
                .allMatch(name -> head.header(name).isEmpty());
    }

    /// Returns the body as a stream of at most `GatewayLimits.pageBodyBytes`. Reading throws an exception if the
    /// limit is exceeded or the client is too slow.
    InputStream body() throws IOException;

    /// Returns the body with a different size limit. Use this method only for an upload that has already been
    /// authorized.
    /// @param maxBytes the limit that replaces the default
    /// @throws BodyTooLargeException immediately if the declared length is too large, otherwise while the body is
    ///     read
    default InputStream body(long maxBytes) throws IOException {
        return body();
    }

    /// Waits until a small body has arrived, so that a client cannot delay it until after an access decision.
    default void awaitBody() throws IOException {}

    /// Repeats an access decision while the body is read or a download is sent, and ends the request once the result
    /// is false. The decision runs on the handler's thread, or on an event loop after an `Answer.File`. The gateway
    /// itself checks a cookie or a token again.
    default void recheckWith(BooleanSupplier isAllowed) {}

    /// Returns whether the client has disconnected, so that nobody will receive the response.
    default boolean isAbandoned() {
        return false;
    }

    /// Repeats the check of the credential, and the decisions that were passed to `recheckWith`. Call this method
    /// only on the handler's thread, which also reads the feed of an `Answer.Events`.
    default boolean isStillAllowed() {
        return true;
    }

    default Map<String, String> parameters() {
        return parseQuery(head().query());
    }

    /// Returns at most 1000 decoded query parameters. If a name is repeated, its first value is used.
    static Map<String, String> parseQuery(String query) {
        Map<String, String> parameters = new LinkedHashMap<>();
        for (String pair : query.split("&")) {
            if (pair.isEmpty() || parameters.size() == 1000) continue;
            int equals = pair.indexOf('=');
            String name = equals < 0 ? pair : pair.substring(0, equals);
            parameters.putIfAbsent(decoded(name), equals < 0 ? "" : decoded(pair.substring(equals + 1)));
        }
        return parameters;
    }

    /// Decodes percent-encoded text, or returns it unchanged if it has an invalid escape.
    private static String decoded(String text) {
        try {
            return URLDecoder.decode(text, StandardCharsets.UTF_8);
        } catch (IllegalArgumentException broken) {
            return text;
        }
    }

    enum AuthMethod {
        NONE,
        COOKIE,
        TOKEN,
        PASSWORD,
        /// The command line on the node itself, authenticated by the user ID of its socket connection.
        LOCAL
    }
}
