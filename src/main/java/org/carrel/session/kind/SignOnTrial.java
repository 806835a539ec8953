package org.carrel.session.kind;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.carrel.domain.machine.Endpoint;
import org.carrel.base.http.Header;
import org.carrel.launch.Launcher;

/// Asks an `rserver` whether it takes the sign-on that requests to it will carry, and begins no R by that.
///
/// The first page proves the key alone: it opens for every name that is signed well. The account is looked at before
/// events are fetched (`ServerSessionProxy.cpp`, `proxyEventsRequest`), which never begins an R. Both filters lead
/// away in silence: unknown browsers (`ServerBrowser.cpp`) and unknown users (`ServerAuthCommon.cpp`).
final class SignOnTrial {
    private static final Duration PATIENCE = Duration.ofSeconds(5);
    /// a refusal comes from the server itself
    private static final Duration AT_ONCE = Duration.ofSeconds(1);

    private static final String TOKEN = "rs-csrf-token=";
    private static final Pattern UNAUTHORIZED = Pattern.compile("\"code\"\\s*:\\s*3\\b");

    private SignOnTrial() {}

    /// @param inject  what signs the account on
    /// @param account named in the sentence only
    /// @return why it refuses, with the next step; empty when it doesn't, or says something else
    /// @throws IOException when it doesn't answer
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
            SocketHttp.Reply events = ask(server, "POST", "/events/get_events", headers, question, AT_ONCE);
            return events.status() == 200 && UNAUTHORIZED.matcher(events.body()).find()
                    ? Optional.of("RStudio Server rejected the account " + account
                            + ". Check that the account exists on this node. Also check that its uid and groups satisfy"
                            + " `auth-minimum-user-id` and `auth-required-user-group` in /etc/rstudio/rserver.conf")
                    : Optional.empty();
        } catch (SocketTimeoutException handedOn) {
            return Optional.empty(); // to an R that answers one page after the other
        }
    }

    /// The same of the key alone.
    static Optional<String> refusalOfKey(Endpoint server, List<Header> inject) throws IOException {
        SocketHttp.Reply page = ask(server, "GET", "/", headers(inject), "", PATIENCE);
        return page.status() == 302 ? Optional.of(away(page.location())) : Optional.empty();
    }

    /// @throws IOException when it doesn't
    static void answers(Endpoint server) throws IOException {
        ask(server, "GET", "/", headers(List.of()), "", PATIENCE);
    }

    /// The way there is open, and nobody at its end; said in a whole sentence.
    static final class SilentException extends IOException {
        SilentException(String sentence) {
            super(sentence);
        }
    }

    private static SocketHttp.Reply ask(
            Endpoint server, String method, String path, List<String> headers, String body, Duration patience)
            throws IOException {
        SocketHttp.Reply reply = SocketHttp.ask(server, method, path, headers, body, patience);
        if (reply.status() == 503 && reply.body().startsWith(Launcher.SILENT_SERVER))
            throw new SilentException(reply.body().strip());
        return reply;
    }

    private static List<String> headers(List<Header> inject) {
        List<String> headers = new ArrayList<>(List.of("User-Agent: " + KindDriver.USER_AGENT));
        for (Header header : inject) headers.add(header.name() + ": " + header.value());
        return headers;
    }

    private static String away(String location) {
        if (location.contains("unsupported_browser"))
            return "RStudio Server rejected Carrel as an unsupported browser; set"
                    + " `www-verify-user-agent=0` in /etc/rstudio/rserver.conf";
        if (location.contains("auth-sign-in"))
            return "RStudio Server rejected Carrel's sign-in cookie because the two programs use different"
                    + " keys. Set secure-cookie-key to the key file that RStudio Server reads. That file is "
                    + CookieKeys.FIRST + " if it exists, otherwise " + CookieKeys.SECOND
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
