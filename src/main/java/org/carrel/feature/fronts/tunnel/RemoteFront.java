package org.carrel.feature.fronts.tunnel;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.carrel.base.RandomBytes;
import org.carrel.base.http.client.HttpExchange;
import org.carrel.base.http.client.ServerAddress;
import org.carrel.base.http.client.WebProxy;
import org.carrel.base.http.client.WebSocketKey;

/// Opens WebSocket connections to a TCP front on a remote gateway. This class is thread-safe.
/// @param path the URL path of the front
/// @param token supplies the API token. It is called for each connection, so that a new token takes effect immediately
/// @param proxy the HTTP proxy to connect through, if any
/// @param tls the context that verifies the gateway's certificate
public record RemoteFront(
        ServerAddress.Web gateway, String path, TokenSource token, Optional<WebProxy> proxy, SSLContext tls) {
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(10);
    private static final int MAX_REASON_BYTES = 1024;
    private static final int UPGRADE_REQUIRED = 426;

    public interface TokenSource {
        String read() throws IOException;
    }

    /// Checks that the gateway would accept a connection, without opening a WebSocket.
    /// @throws TunnelRefusedException if the connection would be refused
    public void check() throws IOException {
        try (Socket socket = connect()) {
            HttpExchange response = sendRequest(socket);
            if (response.status() != UPGRADE_REQUIRED) throw refusal(response);
        }
    }

    /// Opens a WebSocket to the TCP front on the gateway.
    /// @throws TunnelRefusedException if the gateway or the proxy refuses the connection
    public WebSocketStream open() throws IOException {
        Socket socket = connect();
        try {
            String key = Base64.getEncoder().encodeToString(RandomBytes.next(16));
            HttpExchange response = sendRequest(
                    socket,
                    HttpExchange.UPGRADE,
                    "Upgrade: websocket",
                    "Sec-WebSocket-Version: 13",
                    "Sec-WebSocket-Key: " + key);
            if (response.status() != 101) throw refusal(response);
            if (!response.header("sec-websocket-accept").equals(Optional.of(WebSocketKey.acceptValue(key))))
                throw new IOException("the server at " + gateway.text() + " sent an invalid WebSocket handshake");
            return new WebSocketStream(socket, new BufferedInputStream(response.body(), 64 * 1024));
        } catch (IOException | RuntimeException failure) {
            socket.close();
            throw failure;
        }
    }

    private Socket connect() throws IOException {
        Socket socket = new Socket();
        try {
            String host = proxy.map(WebProxy::host).orElse(gateway.host());
            HttpExchange.connect(socket, host, proxy.map(WebProxy::port).orElse(gateway.port()), RESPONSE_TIMEOUT);
            socket.setKeepAlive(true);
            if (proxy.isPresent()) connectThroughProxy(socket, proxy.get());
            return gateway.tls() ? HttpExchange.startTls(socket, Optional.of(tls), gateway) : socket;
        } catch (IOException | RuntimeException failure) {
            socket.close();
            throw failure;
        }
    }

    private void connectThroughProxy(Socket socket, WebProxy through) throws IOException {
        String target = gateway.host() + ":" + gateway.port();
        List<String> headers = through.authorization()
                .map(it -> List.of("Proxy-Authorization: " + it))
                .orElse(List.of());
        // The exchange cannot buffer any of the gateway's bytes, because the gateway waits for the client to send
        // first.
        HttpExchange response = HttpExchange.send(socket, target, "CONNECT", target, headers);
        if (response.status() / 100 != 2)
            throw new TunnelRefusedException(
                    502,
                    "the proxy " + through + " refused to connect to " + target + " and returned HTTP status "
                            + response.status());
    }

    private HttpExchange sendRequest(Socket socket, String... extraHeaders) throws IOException {
        String secret = token.read();
        if (!secret.matches("[!-~]{1,4096}")) throw new IOException("the token contains invalid characters");
        List<String> headers = new ArrayList<>(List.of(extraHeaders));
        headers.addFirst("Authorization: Bearer " + secret);
        return HttpExchange.send(socket, gateway.authority(), "GET", path, headers);
    }

    private TunnelRefusedException refusal(HttpExchange response) throws IOException {
        int status = response.status();
        Optional<String> location = response.header("location");
        if (status / 100 == 3 && location.isPresent())
            return new TunnelRefusedException(
                    400, gateway.text() + " redirects to " + location.get() + ". Use that address instead.");
        String reason = "HTTP status " + status;
        if (response.header("content-type").orElse("").startsWith("text/plain")) {
            byte[] text =
                    response.body().readNBytes(response.header("content-length").isPresent() ? MAX_REASON_BYTES : 0);
            reason =
                    new String(text, StandardCharsets.UTF_8).lines().findFirst().orElse("");
        }
        return new TunnelRefusedException(status, gateway.text() + " responded with " + reason);
    }
}
