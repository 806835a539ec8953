package org.carrel.session.kind;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.carrel.base.http.Header;
import org.carrel.domain.machine.Endpoint;
import org.carrel.launch.AttachedServer;

/// Checks whether an `rserver` accepts the credentials that Carrel will send, without starting R. The check makes two
/// requests:
///
/// 1. A request for the start page verifies only the cookie key. That page opens for any correctly signed account name.
/// 2. A request to `/events/get_events` also verifies the account. This request never starts R
/// (`ServerSessionProxy.cpp`, `proxyEventsRequest`).
///
/// The server redirects unknown browsers (`ServerBrowser.cpp`) and unknown users (`ServerAuthCommon.cpp`) without an
/// error message.
final class RStudioSignInCheck {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    /// How long to wait for `rserver` to reject an account. A rejection arrives quickly, because it does not
    /// involve R.
    private static final Duration REJECTION_TIMEOUT = Duration.ofSeconds(1);

    private static final String TOKEN = "rs-csrf-token=";
    private static final Pattern UNAUTHORIZED = Pattern.compile("\"code\"\\s*:\\s*3\\b");

    private RStudioSignInCheck() {}

    /// @param inject the headers that sign the account in
    /// @param account the account's name, which is used only in the message
    /// @return the reason for the rejection and how to fix it, or empty if the server did not reject the
    ///     credentials
    /// @throws IOException if the server does not respond
    static Optional<String> refusal(Endpoint server, List<Header> inject, String account) throws IOException {
        Optional<String> ofKey = refusalOfKey(server, inject);
        if (ofKey.isPresent()) return ofKey;
        List<String> headers = headers(inject);
        headers.add("X-RStudio-Session-Required: 1");
        headers.add("X-RStudio-Refresh-Auth-Creds: 0");
        headers.add("X-RS-CSRF-Token: " + token(inject));
        headers.add("Content-Type: application/json");
        String question = "{\"clientId\":\"carrel\",\"params\":[-1]}";
        try {
            SocketHttp.Reply events = send(server, "POST", "/events/get_events", headers, question, REJECTION_TIMEOUT);
            return events.status() == 200 && UNAUTHORIZED.matcher(events.body()).find()
                    ? Optional.of("RStudio Server rejected the account " + account
                            + ". Check that the account exists on this node. Also check that its uid and groups satisfy"
                            + " `auth-minimum-user-id` and `auth-required-user-group` in /etc/rstudio/rserver.conf")
                    : Optional.empty();
        } catch (SocketTimeoutException handedOn) {
            // The request was accepted and passed to R, which serves one page at a time.
            return Optional.empty();
        }
    }

    /// Checks the cookie key but not the account. If `rserver` rejects the key, returns the reason.
    static Optional<String> refusalOfKey(Endpoint server, List<Header> inject) throws IOException {
        SocketHttp.Reply page = send(server, "GET", "/", headers(inject), "", TIMEOUT);
        return page.status() == 302 ? Optional.of(explainRedirect(page.location())) : Optional.empty();
    }

    /// @throws IOException if the server does not respond
    static void ping(Endpoint server) throws IOException {
        send(server, "GET", "/", headers(List.of()), "", TIMEOUT);
    }

    /// Thrown when Carrel's relay to an attached RStudio Server is reachable, but RStudio Server itself does not
    /// respond. The message is a complete sentence.
    static final class NotRespondingException extends IOException {
        NotRespondingException(String message) {
            super(message);
        }
    }

    private static SocketHttp.Reply send(
            Endpoint server, String method, String path, List<String> headers, String body, Duration timeout)
            throws IOException {
        SocketHttp.Reply reply = SocketHttp.send(server, method, path, headers, body, timeout);
        if (reply.status() == 503 && reply.body().startsWith(AttachedServer.SERVER_UNREACHABLE_PREFIX))
            throw new NotRespondingException(reply.body().strip());
        return reply;
    }

    static List<String> headers(List<Header> inject) {
        List<String> headers = new ArrayList<>(List.of("User-Agent: " + KindDriver.USER_AGENT));
        for (Header header : inject) headers.add(header.name() + ": " + header.value());
        return headers;
    }

    private static String explainRedirect(String location) {
        if (location.contains("unsupported_browser"))
            return "RStudio Server rejected Carrel as an unsupported browser; set"
                    + " `www-verify-user-agent=0` in /etc/rstudio/rserver.conf";
        if (location.contains("auth-sign-in"))
            return "RStudio Server rejected Carrel's sign-in cookie because the two programs use different"
                    + " keys. Set secure-cookie-key to the key file that RStudio Server reads. That file is "
                    + RStudioCookieKeys.PRIMARY_KEY_FILE + " if it exists, otherwise "
                    + RStudioCookieKeys.FALLBACK_KEY_FILE
                    + ". If the key has changed, restart RStudio Server and Carrel";
        return "RStudio Server unexpectedly redirected its start page to " + location.replaceAll("[^ -~]", "?");
    }

    private static String token(List<Header> inject) {
        for (Header header : inject)
            for (String cookie : header.value().split("; "))
                if (cookie.startsWith(TOKEN)) return cookie.substring(TOKEN.length());
        return "";
    }
}
