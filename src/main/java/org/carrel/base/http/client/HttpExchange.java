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
import java.net.StandardProtocolFamily;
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

/// One HTTP/1.1 request and its answer over a connection of its own; blocking.
///
/// Not java.net.http: a command line lives for a moment. In a cold JVM (serial GC, C1, median of 7) one call costs that
/// client 560 ms of CPU and this one 140 ms; and it can't speak over a unix socket. Source: RFC 9112.
public final class HttpExchange implements Closeable {
    private static final int MAX_LINE = 16 * 1024;
    private static final int MAX_HEADERS = 100;
    private static final Duration CONNECT = Duration.ofSeconds(10);
    private static final String CHUNKED = "Transfer-Encoding: chunked";
    private static final int CHUNK_BUFFER = 128 * 1024;

    private final Closeable connection;
    private final InputStream in;
    private int status;
    private final Map<String, String> headers = new HashMap<>();
    private InputStream body = InputStream.nullInputStream();

    private interface Sending {
        /// @param connection closing it ends a write that hangs
        void writeTo(OutputStream out, Closeable connection) throws IOException;
    }

    private HttpExchange(Closeable connection, InputStream in) {
        this.connection = connection;
        this.in = new BufferedInputStream(in, 16 * 1024);
    }

    /// @param tls     by whose certificates the server is believed; empty: those this machine knows
    /// @param target  path and query
    /// @param fields  header lines, without line ends
    /// @param silence longest wait for the next byte
    public static HttpExchange send(
            ServerAddress to,
            Optional<SSLContext> tls,
            String method,
            String target,
            List<String> fields,
            byte[] content,
            Duration silence)
            throws IOException {
        return send(to, tls, silence, whole(head(to.authority(), method, target, fields, content), content));
    }

    /// A `POST` whose body goes in chunks. A server that refuses it before its end is still heard.
    /// @param fields with the `Content-Type`
    public static HttpExchange upload(
            ServerAddress to,
            Optional<SSLContext> tls,
            String target,
            List<String> fields,
            Upload content,
            Duration silence)
            throws IOException {
        List<String> all = new ArrayList<>(fields);
        all.add(CHUNKED);
        byte[] head = head(to.authority(), "POST", target, all, new byte[0]);
        return send(to, tls, silence, (out, connection) -> {
            out.write(head);
            ChunkedOutput chunks = new ChunkedOutput(new BufferedOutputStream(out, CHUNK_BUFFER), connection, silence);
            try {
                content.writeTo(chunks);
                chunks.finish();
            } catch (IOException failed) {
                if (!chunks.isBroken()) throw failed;
            }
        });
    }

    private static HttpExchange send(ServerAddress to, Optional<SSLContext> tls, Duration silence, Sending request)
            throws IOException {
        return switch (to) {
            case ServerAddress.Web web -> answered(over(web, tls, silence, request));
            case ServerAddress.Local(var socket) -> {
                SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX);
                try {
                    channel.connect(UnixDomainSocketAddress.of(socket));
                } catch (IOException | RuntimeException broken) {
                    channel.close();
                    throw broken;
                }
                yield answered(over(channel, silence, request));
            }
        };
    }

    /// The same over a connection that is there already, which ends with it.
    public static HttpExchange send(
            SocketChannel over, String method, String target, List<String> fields, byte[] content, Duration silence)
            throws IOException {
        return answered(over(over, silence, whole(head("localhost", method, target, fields, content), content)));
    }

    private static HttpExchange answered(HttpExchange exchange) throws IOException {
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

    private static byte[] head(String authority, String method, String target, List<String> fields, byte[] content) {
        StringBuilder head = new StringBuilder(256);
        head.append(method).append(' ').append(target).append(" HTTP/1.1\r\n");
        head.append("Host: ").append(authority).append("\r\nConnection: close\r\n");
        for (String field : fields) {
            if (field.indexOf('\r') >= 0 || field.indexOf('\n') >= 0)
                throw new IllegalArgumentException("a header must not contain a line break");
            head.append(field).append("\r\n");
        }
        boolean isTyped = fields.stream().anyMatch(field -> field.startsWith("Content-Type:"));
        if (content.length > 0 && !isTyped) head.append("Content-Type: application/json\r\n");
        if (content.length > 0 || method.equals("POST") && !fields.contains(CHUNKED))
            head.append("Content-Length: ").append(content.length).append("\r\n");
        return head.append("\r\n").toString().getBytes(StandardCharsets.UTF_8);
    }

    private static HttpExchange over(ServerAddress.Web web, Optional<SSLContext> tls, Duration silence, Sending request)
            throws IOException {
        Socket plain = new Socket();
        Socket socket = plain;
        try {
            String host = web.host().replace("[", "").replace("]", "");
            socket.connect(new InetSocketAddress(host, web.port()), (int) CONNECT.toMillis());
            socket.setTcpNoDelay(true);
            socket.setSoTimeout((int) silence.toMillis());
            if (web.tls()) socket = encrypted(socket, tls, host, web.port());
            request.writeTo(socket.getOutputStream(), plain);
            return new HttpExchange(socket, socket.getInputStream());
        } catch (IOException | RuntimeException broken) {
            socket.close();
            throw broken;
        }
    }

    private static Socket encrypted(Socket plain, Optional<SSLContext> tls, String host, int port) throws IOException {
        SSLSocketFactory factory =
                tls.map(SSLContext::getSocketFactory).orElseGet(() -> (SSLSocketFactory) SSLSocketFactory.getDefault());
        SSLSocket socket = (SSLSocket) factory.createSocket(plain, host, port, true);
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS"); // sockets don't compare the name by themselves
        socket.setSSLParameters(parameters);
        socket.startHandshake();
        return socket;
    }

    private static HttpExchange over(SocketChannel channel, Duration silence, Sending request) throws IOException {
        try {
            request.writeTo(Channels.newOutputStream(channel), channel);
            TimedInput in = new TimedInput(channel, silence);
            return new HttpExchange(in, in);
        } catch (IOException | RuntimeException broken) {
            channel.close();
            throw broken;
        }
    }

    private static Sending whole(byte[] head, byte[] content) {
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
            String[] parts = line().split(" ", 3);
            if (parts.length < 2 || !parts[0].startsWith("HTTP/1.") || !parts[1].matches("[1-5][0-9][0-9]"))
                throw new IOException("the server's response is not HTTP");
            status = Integer.parseInt(parts[1]);
            for (String line = line(); !line.isEmpty(); line = line()) {
                int colon = line.indexOf(':');
                if (colon <= 0 || headers.size() >= MAX_HEADERS)
                    throw new IOException("the server's response is malformed");
                headers.put(
                        line.substring(0, colon).toLowerCase(Locale.ROOT),
                        line.substring(colon + 1).trim());
            }
        } while (status < 200);
        body = status == 204 || status == 304 ? InputStream.nullInputStream() : framed();
    }

    private InputStream framed() throws IOException {
        if ("chunked".equalsIgnoreCase(headers.get("transfer-encoding"))) return new ChunkedBody(in, MAX_LINE);
        String length = headers.get("content-length");
        if (length == null) return in; // until the server closes
        if (!length.matches("[0-9]{1,15}")) throw new IOException("the server's response is malformed");
        return new FixedBody(in, Long.parseLong(length));
    }

    private String line() throws IOException {
        return line(in, MAX_LINE);
    }

    /// @return one line without its end
    public static String line(InputStream in, int most) throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream(128);
        for (int b = in.read(); b != '\n'; b = in.read()) {
            if (b < 0) throw new EOFException("the server closed the connection before responding");
            if (line.size() >= most) throw new IOException("a line in the response is too long");
            line.write(b);
        }
        String text = line.toString(StandardCharsets.UTF_8);
        return text.endsWith("\r") ? text.substring(0, text.length() - 1) : text;
    }

    /// A body of known length; ends early with an error, never silently.
    private static final class FixedBody extends InputStream {
        private final InputStream in;
        private long left;

        FixedBody(InputStream in, long length) {
            this.in = in;
            this.left = length;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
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
