package org.carrel.feature.fronts.tunnel;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Base64;
import java.util.Locale;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.carrel.base.http.client.ServerAddress;
import org.carrel.base.http.client.WebSocketKey;
import org.carrel.base.http.client.WebProxy;

/// A front behind a gateway, and how it is reached from here. Any thread.
/// @param path  of the front
/// @param token asked for each connection, so that a new one counts at once
/// @param proxy between here and there
/// @param tls   by whose certificates the gateway is believed
public record RemoteFront(
        ServerAddress.Web gateway, String path, Token token, Optional<WebProxy> proxy, SSLContext tls) {
    private static final Duration CONNECT = Duration.ofSeconds(10);
    private static final int HEAD_MOST = 16 * 1024;
    private static final int REASON_MOST = 1024;
    private static final int UPGRADE_REQUIRED = 426;

    public interface Token {
        String read() throws IOException;
    }

    /// Asks whether connections would be let in, and makes none.
    /// @throws RefusedException when not
    public void check() throws IOException {
        try (Socket socket = connect()) {
            Answered answered = ask(socket, "Connection: close\r\n");
            if (answered.status != UPGRADE_REQUIRED) throw answered.refused(this);
        }
    }

    /// @throws RefusedException when the gateway, or the proxy, doesn't want it
    public WebSocketStream open() throws IOException {
        Socket socket = connect();
        try {
            byte[] random = new byte[16];
            new SecureRandom().nextBytes(random);
            String key = Base64.getEncoder().encodeToString(random);
            Answered answered = ask(
                    socket,
                    "Connection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: "
                            + key + "\r\n");
            if (answered.status != 101) throw answered.refused(this);
            if (!answered.header("sec-websocket-accept").equals(Optional.of(WebSocketKey.accepted(key))))
                throw new IOException("the server at " + gateway.text() + " sent an invalid WebSocket handshake");
            return new WebSocketStream(socket, answered.rest);
        } catch (IOException | RuntimeException broken) {
            socket.close();
            throw broken;
        }
    }

    private Socket connect() throws IOException {
        Socket socket = new Socket();
        try {
            String host = gateway.host().replace("[", "").replace("]", "");
            InetSocketAddress next = proxy.map(it -> new InetSocketAddress(it.host(), it.port()))
                    .orElseGet(() -> new InetSocketAddress(host, gateway.port()));
            socket.connect(next, (int) CONNECT.toMillis());
            socket.setTcpNoDelay(true);
            socket.setKeepAlive(true);
            socket.setSoTimeout((int) CONNECT.toMillis());
            if (proxy.isPresent()) pass(socket, proxy.get());
            if (!gateway.tls()) return socket;
            SSLSocket encrypted = (SSLSocket) tls.getSocketFactory().createSocket(socket, host, gateway.port(), true);
            SSLParameters parameters = encrypted.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm("HTTPS"); // sockets don't compare the name by themselves
            encrypted.setSSLParameters(parameters);
            encrypted.startHandshake();
            return encrypted;
        } catch (IOException | RuntimeException broken) {
            socket.close();
            throw broken;
        }
    }

    private void pass(Socket socket, WebProxy through) throws IOException {
        String target = gateway.host() + ":" + gateway.port();
        String authorization = through.authorization()
                .map(it -> "Proxy-Authorization: " + it + "\r\n")
                .orElse("");
        socket.getOutputStream()
                .write(("CONNECT " + target + " HTTP/1.1\r\nHost: " + target + "\r\n" + authorization + "\r\n")
                        .getBytes(StandardCharsets.US_ASCII));
        // byte by byte: what follows the head is the gateway's
        Answered answered = Answered.read(socket.getInputStream());
        if (answered.status / 100 != 2)
            throw new TunnelRefusedException(
                    502,
                    "the proxy " + through + " refused to connect to " + target + " and returned HTTP status "
                            + answered.status);
    }

    private Answered ask(Socket socket, String more) throws IOException {
        String secret = token.read();
        if (!secret.matches("[!-~]{1,4096}")) throw new IOException("the token contains invalid characters");
        socket.getOutputStream()
                .write(("GET " + path + " HTTP/1.1\r\nHost: " + gateway.authority() + "\r\nAuthorization: Bearer "
                                + secret + "\r\n" + more + "\r\n")
                        .getBytes(StandardCharsets.US_ASCII));
        return Answered.read(new BufferedInputStream(socket.getInputStream(), 64 * 1024));
    }

    /// @param rest what follows the head
    private record Answered(int status, String head, InputStream rest) {
        static Answered read(InputStream in) throws IOException {
            ByteArrayOutputStream head = new ByteArrayOutputStream(512);
            for (int newest = 0; (newest = newest << 8 | next(in, head)) != 0x0d0a0d0a; )
                if (head.size() > HEAD_MOST) throw new IOException("the server's response headers are too long");
            String text = head.toString(StandardCharsets.ISO_8859_1);
            if (!text.matches("(?s)HTTP/1\\.[01] [1-5][0-9][0-9]\\b.*"))
                throw new IOException("the server sent an invalid HTTP response");
            return new Answered(Integer.parseInt(text.substring(9, 12)), text, in);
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

        TunnelRefusedException refused(RemoteFront asked) throws IOException {
            Optional<String> elsewhere = header("location");
            if (status / 100 == 3 && elsewhere.isPresent())
                return new TunnelRefusedException(
                        400, asked.gateway.text() + " redirects to " + elsewhere.get() + ". Use that address instead.");
            int most = Math.min(
                    REASON_MOST, header("content-length").map(Integer::parseInt).orElse(0));
            String reason = new String(rest.readNBytes(most), StandardCharsets.UTF_8);
            boolean plain = header("content-type")
                    .filter(it -> it.startsWith("text/plain"))
                    .isPresent();
            return new TunnelRefusedException(
                    status,
                    asked.gateway.text() + " responded with "
                            + (plain ? reason.lines().findFirst().orElse("") : "HTTP status " + status));
        }
    }
}
