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
import org.carrel.domain.access.Credential;
import org.carrel.domain.access.Requester;
import org.carrel.domain.machine.AddressRange;
import org.carrel.domain.user.Principal;

/// What a page or an API resource is written against.
public interface Request {
    RequestHead head();

    /// who is asking, when proved
    Optional<Principal> principal();

    /// how it was proved: a cookie needs an Origin and a token for unsafe methods, a bearer token doesn't
    Proof proof();

    /// The sender of this request, as `AccessPolicy` sees it.
    default Requester requester() {
        return requester(List.of());
    }

    /// @param networks the networks that the settings list for the requested API
    default Requester requester(List<AddressRange> networks) {
        Credential credential = switch (proof()) {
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

    /// Behind an undeclared proxy all clients have one address, so the address of a forwarded request does not count.
    private static boolean isDirect(RequestHead head) {
        return head.header("X-Forwarded-For").isEmpty()
                && head.header("Forwarded").isEmpty()
                && head.header("X-Real-IP").isEmpty()
                && head.header("Via").isEmpty();
    }

    /// The body, streamed, at most `Limits.pageBodyBytes`. Reading past the limit throws; so does a client that is too
    /// slow.
    InputStream body() throws IOException;

    /// The same for an upload, of somebody who is known to be allowed one.
    /// @param mostBytes instead of the usual limit
    /// @throws BodyTooLarge at once where its length was announced, else while it is read
    default InputStream body(long mostBytes) throws IOException {
        return body();
    }

    /// The parameters behind `?`, decoded; of equal names the first, and 1000 at most.
    default Map<String, String> parameters() {
        Map<String, String> parameters = new LinkedHashMap<>();
        for (String pair : head().query().split("&")) {
            if (pair.isEmpty() || parameters.size() == 1000) continue;
            int equals = pair.indexOf('=');
            String name = equals < 0 ? pair : pair.substring(0, equals);
            parameters.putIfAbsent(decoded(name), equals < 0 ? "" : decoded(pair.substring(equals + 1)));
        }
        return parameters;
    }

    /// A broken escape stays as it is.
    private static String decoded(String text) {
        try {
            return URLDecoder.decode(text, StandardCharsets.UTF_8);
        } catch (IllegalArgumentException broken) {
            return text;
        }
    }

    enum Proof {
        NONE,
        COOKIE,
        TOKEN,
        PASSWORD,
        /// the command line on the node itself, by peer uid
        LOCAL
    }
}
