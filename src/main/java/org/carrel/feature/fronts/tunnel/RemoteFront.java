package org.carrel.feature.fronts.tunnel;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.Locale;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.carrel.base.RandomBytes;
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
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);
    private static final int MAX_HEADER_BYTES = 16 * 1024;
    private static final int MAX_REASON_BYTES = 1024;
    private static final int UPGRADE_REQUIRED = 426;

    public interface TokenSource {
        String read() throws IOException;
    }

    /// Checks that the gateway would accept a connection, without opening a WebSocket.
    /// @throws TunnelRefusedException if the connection would be refused
    public void check() throws IOException {
        try (Socket socket = connect()) {
            Response response = sendRequest(socket, "Connection: close\r\n");
            if (response.status != UPGRADE_REQUIRED) throw response.toException(this);
        }
    }

    /// Opens a WebSocket to the front.
    /// @throws TunnelRefusedException if the gateway or the proxy refuses the connection
    public WebSocketStream open() throws IOException {
        Socket socket = connect();
        try {
            String key = Base64.getEncoder().encodeToString(RandomBytes.next(16));
            Response response = sendRequest(
                    socket,
                    "Connection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: "
                            + key + "\r\n");
            if (response.status != 101) throw response.toException(this);
            if (!response.header("sec-websocket-accept").equals(Optional.of(WebSocketKey.acceptValue(key))))
                throw new IOException("the server at " + gateway.text() + " sent an invalid WebSocket handshake");
            return new WebSocketStream(socket, response.rest);
        } catch (IOException | RuntimeException failure) {
            socket.close();
            throw failure;
        }
    }

    private Socket connect() throws IOException {
        Socket socket = new Socket();
        try {
            String host = gateway.host().replace("[", "").replace("]", "");
            InetSocketAddress next = proxy.map(it -> new InetSocketAddress(it.host(), it.port()))
                    .orElseGet(() -> new InetSocketAddress(host, gateway.port()));
            socket.connect(next, (int) CONNECT_TIMEOUT.toMillis());
            socket.setTcpNoDelay(true);
            socket.setKeepAlive(true);
            socket.setSoTimeout((int) CONNECT_TIMEOUT.toMillis());
            if (proxy.isPresent()) connectThroughProxy(socket, proxy.get());
            if (!gateway.tls()) return socket;
            SSLSocket encrypted = (SSLSocket) tls.getSocketFactory().createSocket(socket, host, gateway.port(), true);
            SSLParameters parameters = encrypted.getSSLParameters();
            // TLS sockets do not verify the host name by default.
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            encrypted.setSSLParameters(parameters);
            encrypted.startHandshake();
            return encrypted;
        } catch (IOException | RuntimeException failure) {
            socket.close();
            throw failure;
        }
    }

    private void connectThroughProxy(Socket socket, WebProxy through) throws IOException {
        String target = gateway.host() + ":" + gateway.port();
        String authorization = through.authorization()
                .map(it -> "Proxy-Authorization: " + it + "\r\n")
                .orElse("");
        socket.getOutputStream()
                .write(("CONNECT " + target + " HTTP/1.1\r\nHost: " + target + "\r\n" + authorization + "\r\n")
                        .getBytes(StandardCharsets.US_ASCII));
        // Read without buffering, because the bytes after the proxy's headers come from the gateway.
        Response response = Response.read(socket.getInputStream());
        if (response.status / 100 != 2)
            throw new TunnelRefusedException(
                    502,
                    "the proxy " + through + " refused to connect to " + target + " and returned HTTP status "
                            + response.status);
    }

    private Response sendRequest(Socket socket, String extraHeaders) throws IOException {
        String secret = token.read();
        if (!secret.matches("[!-~]{1,4096}")) throw new IOException("the token contains invalid characters");
        socket.getOutputStream()
                .write(("GET " + path + " HTTP/1.1\r\nHost: " + gateway.authority() + "\r\nAuthorization: Bearer "
                                + secret + "\r\n" + extraHeaders + "\r\n")
                        .getBytes(StandardCharsets.US_ASCII));
        return Response.read(new BufferedInputStream(socket.getInputStream(), 64 * 1024));
    }

    /// An HTTP response whose status line and headers have been read.
    /// @param rest the bytes that follow the headers
    private record Response(int status, String head, InputStream rest) {
        static Response read(InputStream in) throws IOException {
            ByteArrayOutputStream head = new ByteArrayOutputStream(512);
            for (int lastFourBytes = 0; (lastFourBytes = lastFourBytes << 8 | next(in, head)) != 0x0d0a0d0a; )
                if (head.size() > MAX_HEADER_BYTES) throw new IOException("the server's response headers are too long");
            String text = head.toString(StandardCharsets.ISO_8859_1);
            if (!text.matches("(?s)HTTP/1\\.[01] [1-5][0-9][0-9]\\b.*"))
                throw new IOException("the server sent an invalid HTTP response");
            return new Response(Integer.parseInt(text.substring(9, 12)), text, in);
        }

        private static int next(InputStream in, ByteArrayOutputStream head) throws IOException {
            int one = in.read();
            if (one < 0) throw new EOFException("the server closed the connection without responding");
            head.write(one);
            return one;
        }

        Optional<String> header(String name) {
            return head.lines()
                    .skip(1)
                    .filter(line -> line.toLowerCase(Locale.ROOT).startsWith(name + ":"))
                    .map(line -> line.substring(name.length() + 1).strip())
                    .findFirst();
        }

        TunnelRefusedException toException(RemoteFront front) throws IOException {
            Optional<String> location = header("location");
            if (status / 100 == 3 && location.isPresent())
                return new TunnelRefusedException(
                        400, front.gateway.text() + " redirects to " + location.get() + ". Use that address instead.");
            int length = Math.min(
                    MAX_REASON_BYTES,
                    header("content-length").map(Integer::parseInt).orElse(0));
            String reason = new String(rest.readNBytes(length), StandardCharsets.UTF_8);
            boolean plain = header("content-type")
                    .filter(it -> it.startsWith("text/plain"))
                    .isPresent();
            return new TunnelRefusedException(
                    status,
                    front.gateway.text() + " responded with "
                            + (plain ? reason.lines().findFirst().orElse("") : "HTTP status " + status));
        }
    }
}
