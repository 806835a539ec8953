package org.carrel.base.http.client;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.carrel.base.BulkInputStream;

/// One blocking HTTP/1.1 request and its response, on a dedicated connection (RFC 9112).
///
/// This class is used instead of java.net.http, which does not support Unix sockets and starts too slowly for a
/// command-line tool. In a cold JVM (serial GC, C1, median of 7 runs), one request takes 560 ms of CPU time with
/// java.net.http and 140 ms with this class.
public final class HttpExchange implements Closeable {
    /// The header line that asks to switch protocols. It replaces the default, `Connection: close`.
    public static final String UPGRADE = "Connection: Upgrade";

    private static final int MAX_LINE = 16 * 1024;
    private static final int MAX_HEADERS = 100;
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);
    private static final String CHUNKED = "Transfer-Encoding: chunked";
    private static final int CHUNK_BUFFER = 128 * 1024;

    private final Closeable connection;
    private final InputStream in;
    private int status;
    private final Map<String, String> headers = new HashMap<>();
    private InputStream body = InputStream.nullInputStream();

    private interface RequestWriter {
        /// @param connection the underlying connection, which can be closed to abort a blocked write
        void writeTo(OutputStream out, Closeable connection) throws IOException;
    }

    private HttpExchange(Closeable connection, InputStream in) {
        this.connection = connection;
        this.in = new BufferedInputStream(in, 16 * 1024);
    }

    /// @param tls the TLS context that verifies the server, or empty to use the system's trust store
    /// @param target the path and query
    /// @param headerLines the header lines, without line terminators
    /// @param idleTimeout the maximum time to wait for the next byte
    public static HttpExchange send(
            ServerAddress to,
            Optional<SSLContext> tls,
            String method,
            String target,
            List<String> headerLines,
            byte[] content,
            Duration idleTimeout)
            throws IOException {
        return send(to, tls, idleTimeout, bufferedRequest(to.authority(), method, target, headerLines, content));
    }

    /// Sends a `POST` request with a chunked body. If the server rejects the request before the body is complete,
    /// its response is still read.
    /// @param headerLines the header lines, including `Content-Type`
    public static HttpExchange upload(
            ServerAddress to,
            Optional<SSLContext> tls,
            String target,
            List<String> headerLines,
            StreamingRequestBody content,
            Duration idleTimeout)
            throws IOException {
        List<String> all = new ArrayList<>(headerLines);
        all.add(CHUNKED);
        byte[] head = head(to.authority(), "POST", target, all, new byte[0]);
        return send(to, tls, idleTimeout, (out, connection) -> {
            out.write(head);
            ChunkedOutput chunks =
                    new ChunkedOutput(new BufferedOutputStream(out, CHUNK_BUFFER), connection, idleTimeout);
            try {
                content.writeTo(chunks);
                chunks.finish();
            } catch (IOException failed) {
                if (!chunks.isBroken()) throw failed;
            }
        });
    }

    private static HttpExchange send(
            ServerAddress to, Optional<SSLContext> tls, Duration idleTimeout, RequestWriter request)
            throws IOException {
        return switch (to) {
            case ServerAddress.Web web -> awaitResponse(sendOver(web, tls, idleTimeout, request));
            case ServerAddress.Local(var socket) ->
                awaitResponse(sendOver(SocketChannel.open(UnixDomainSocketAddress.of(socket)), idleTimeout, request));
        };
    }

    /// Sends a request over an existing connection. Closing the exchange closes that connection.
    public static HttpExchange send(
            SocketChannel channel,
            String method,
            String target,
            List<String> headerLines,
            byte[] content,
            Duration idleTimeout)
            throws IOException {
        return awaitResponse(
                sendOver(channel, idleTimeout, bufferedRequest("localhost", method, target, headerLines, content)));
    }

    /// Sends a request to a server that may be hostile. Closing the exchange closes the connection.
    /// @param timeout the time limit for the whole response, including its body
    public static HttpExchange sendWithin(
            Duration timeout,
            SocketChannel channel,
            String method,
            String target,
            List<String> headerLines,
            byte[] content)
            throws IOException {
        bufferedRequest("localhost", method, target, headerLines, content)
                .writeTo(Channels.newOutputStream(channel), channel);
        InputStream in = ChannelTimeoutInputStream.total(channel, timeout);
        return awaitResponse(new HttpExchange(in, in));
    }

    /// Sends a request without a body over a socket that may then switch protocols, by `CONNECT` or `Upgrade`. After
    /// status 101, `body` returns the bytes of the new protocol.
    public static HttpExchange send(
            Socket socket, String authority, String method, String target, List<String> headerLines)
            throws IOException {
        socket.getOutputStream().write(head(authority, method, target, headerLines, new byte[0]));
        return awaitResponse(new HttpExchange(socket, socket.getInputStream()));
    }

    /// Sends a request without a body and reads only the status line. There is no timeout; an interrupt ends the wait.
    public static int requestStatus(SocketChannel channel, String method, String target, List<String> headerLines)
            throws IOException {
        Channels.newOutputStream(channel).write(head("localhost", method, target, headerLines, new byte[0]));
        return new HttpExchange(channel, Channels.newInputStream(channel)).readStatus();
    }

    private static HttpExchange awaitResponse(HttpExchange exchange) throws IOException {
        try {
            exchange.readHead();
            return exchange;
        } catch (IOException | RuntimeException broken) {
            exchange.close();
            throw broken;
        }
    }

    public int status() {
        return status;
    }

    public Optional<String> header(String name) {
        return Optional.ofNullable(headers.get(name.toLowerCase(Locale.ROOT)));
    }

    public InputStream body() {
        return body;
    }

    @Override
    public void close() throws IOException {
        connection.close();
    }

    private static byte[] head(
            String authority, String method, String target, List<String> headerLines, byte[] content) {
        StringBuilder head = new StringBuilder(256);
        head.append(method).append(' ').append(target).append(" HTTP/1.1\r\n");
        head.append("Host: ").append(authority).append("\r\n");
        if (!method.equals("CONNECT") && !headerLines.contains(UPGRADE)) head.append("Connection: close\r\n");
        for (String field : headerLines) {
            if (field.indexOf('\r') >= 0 || field.indexOf('\n') >= 0)
                throw new IllegalArgumentException("a header must not contain a line break");
            head.append(field).append("\r\n");
        }
        boolean isTyped = headerLines.stream().anyMatch(field -> field.startsWith("Content-Type:"));
        if (content.length > 0 && !isTyped) head.append("Content-Type: application/json\r\n");
        if (content.length > 0 || method.equals("POST") && !headerLines.contains(CHUNKED))
            head.append("Content-Length: ").append(content.length).append("\r\n");
        return head.append("\r\n").toString().getBytes(StandardCharsets.UTF_8);
    }

    private static HttpExchange sendOver(
            ServerAddress.Web web, Optional<SSLContext> tls, Duration idleTimeout, RequestWriter request)
            throws IOException {
        Socket plain = new Socket();
        Socket socket = plain;
        try {
            connect(socket, web.host(), web.port(), idleTimeout);
            if (web.tls()) socket = startTls(socket, tls, web);
            request.writeTo(socket.getOutputStream(), plain);
            return new HttpExchange(socket, socket.getInputStream());
        } catch (IOException | RuntimeException broken) {
            socket.close();
            throw broken;
        }
    }

    public static void connect(Socket socket, String host, int port, Duration idleTimeout) throws IOException {
        socket.connect(new InetSocketAddress(host, port), (int) CONNECT_TIMEOUT.toMillis());
        socket.setTcpNoDelay(true);
        socket.setSoTimeout((int) idleTimeout.toMillis());
    }

    /// Starts TLS on a connected socket and verifies that the certificate belongs to the server.
    public static Socket startTls(Socket plain, Optional<SSLContext> tls, ServerAddress.Web server) throws IOException {
        String host = server.host().replace("[", "").replace("]", "");
        SSLSocketFactory factory =
                tls.map(SSLContext::getSocketFactory).orElseGet(() -> (SSLSocketFactory) SSLSocketFactory.getDefault());
        SSLSocket socket = (SSLSocket) factory.createSocket(plain, host, server.port(), true);
        SSLParameters parameters = socket.getSSLParameters();
        // By default, an SSLSocket does not verify the host name.
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        socket.setSSLParameters(parameters);
        socket.startHandshake();
        return socket;
    }

    private static HttpExchange sendOver(SocketChannel channel, Duration idleTimeout, RequestWriter request)
            throws IOException {
        try {
            request.writeTo(Channels.newOutputStream(channel), channel);
            ChannelTimeoutInputStream in = ChannelTimeoutInputStream.idle(channel, idleTimeout);
            return new HttpExchange(in, in);
        } catch (IOException | RuntimeException broken) {
            channel.close();
            throw broken;
        }
    }

    private static RequestWriter bufferedRequest(
            String authority, String method, String target, List<String> headerLines, byte[] content) {
        byte[] head = head(authority, method, target, headerLines, content);
        return (out, _) -> {
            ByteArrayOutputStream whole = new ByteArrayOutputStream(head.length + content.length);
            whole.write(head);
            whole.write(content);
            whole.writeTo(out);
            out.flush();
        };
    }

    private void readHead() throws IOException {
        do {
            headers.clear();
            status = readStatus();
            int count = 0;
            for (String line = readLine(); !line.isEmpty(); line = readLine()) {
                int colon = line.indexOf(':');
                if (colon <= 0 || ++count > MAX_HEADERS) throw new IOException("the server's response is malformed");
                headers.put(
                        line.substring(0, colon).toLowerCase(Locale.ROOT),
                        line.substring(colon + 1).trim());
            }
        } while (status < 200 && status != 101);
        body = status == 204 || status == 304 ? InputStream.nullInputStream() : openBody();
    }

    private int readStatus() throws IOException {
        String[] parts = readLine().split(" ", 3);
        if (parts.length < 2 || !parts[0].startsWith("HTTP/1.") || !parts[1].matches("[1-5][0-9][0-9]"))
            throw new IOException("the server's response is not HTTP");
        return Integer.parseInt(parts[1]);
    }

    private InputStream openBody() throws IOException {
        if ("chunked".equalsIgnoreCase(headers.get("transfer-encoding"))) return new ChunkedBody(in, MAX_LINE);
        String length = headers.get("content-length");
        if (length == null) return in; // The body ends when the server closes the connection.
        if (!length.matches("[0-9]{1,15}")) throw new IOException("the server's response is malformed");
        return new FixedBody(in, Long.parseLong(length));
    }

    private String readLine() throws IOException {
        return readLine(in, MAX_LINE);
    }

    /// Reads one line and returns it without its terminator.
    public static String readLine(InputStream in, int maxLength) throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream(128);
        for (int b = in.read(); b != '\n'; b = in.read()) {
            if (b < 0) throw new EOFException("the server closed the connection before responding");
            if (line.size() >= maxLength) throw new IOException("a line in the response is too long");
            line.write(b);
        }
        String text = line.toString(StandardCharsets.UTF_8);
        return text.endsWith("\r") ? text.substring(0, text.length() - 1) : text;
    }

    /// A body of known length. Reading throws an exception if the body is truncated.
    private static final class FixedBody extends BulkInputStream {
        private final InputStream in;
        private long left;

        FixedBody(InputStream in, long length) {
            this.in = in;
            this.left = length;
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            if (length == 0) return 0;
            if (left == 0) return -1;
            int count = in.read(into, offset, (int) Math.min(length, left));
            if (count < 0) throw new EOFException("the response ended unexpectedly");
            left -= count;
            return count;
        }
    }
}
