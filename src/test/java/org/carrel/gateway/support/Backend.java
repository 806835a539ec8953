package org.carrel.gateway.support;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.carrel.domain.machine.Endpoint;

/// A fake app server that records the bytes it receives and responds according to a script.
public final class Backend implements AutoCloseable {
    /// Handles one request on a connection.
    @FunctionalInterface
    public interface Script {
        /// Writes the response.
        /// @return true to keep the connection open for another request
        boolean answer(ReceivedRequest request, InputStream in, OutputStream out)
                throws IOException, InterruptedException;
    }

    /// A received request.
    /// @param connection the number of its connection, starting at 1
    /// @param head the request line and headers, including the final empty line
    public record ReceivedRequest(int connection, String head, byte[] body) {
        public String line() {
            return head.substring(0, head.indexOf("\r\n"));
        }

        public Optional<String> header(String name) {
            return head.lines()
                    .filter(line -> line.toLowerCase(Locale.ROOT).startsWith(name.toLowerCase(Locale.ROOT) + ":"))
                    .map(line -> line.substring(name.length() + 1).strip())
                    .findFirst();
        }

        public String bodyText() {
            return new String(body, ISO_8859_1);
        }
    }

    private final ServerSocket listener;
    private final Script script;
    private final List<ReceivedRequest> requests = new CopyOnWriteArrayList<>();
    private final List<Closeable> others = new CopyOnWriteArrayList<>();
    private final List<Socket> open = new CopyOnWriteArrayList<>();
    private final ByteArrayOutputStream raw = new ByteArrayOutputStream();
    private final AtomicInteger connections = new AtomicInteger();
    private boolean eager = true;

    public Backend(Script script) {
        this.script = script;
        try {
            listener = new ServerSocket(0, 1024, InetAddress.getLoopbackAddress());
        } catch (IOException broken) {
            throw new UncheckedIOException(broken);
        }
        Thread.ofVirtual().start(this::accept);
    }

    /// Returns a backend that responds with status 200 and the request line and headers as the body.
    public static Backend echo() {
        return answering(request -> "HTTP/1.1 200 OK\r\nContent-Type: text/plain\r\nContent-Length: "
                + request.head().length() + "\r\n\r\n" + request.head());
    }

    public static Backend answering(java.util.function.Function<ReceivedRequest, String> answer) {
        return new Backend((request, in, out) -> {
            out.write(answer.apply(request).getBytes(ISO_8859_1));
            return true;
        });
    }

    /// Makes this backend also listen on a Unix socket.
    public Endpoint alsoOn(java.nio.file.Path socket) throws IOException {
        ServerSocketChannel unix = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        unix.bind(UnixDomainSocketAddress.of(socket), 1024);
        others.add(unix);
        Thread.ofVirtual().start(() -> accept(unix));
        return new Endpoint.Unix(socket.toString());
    }

    private void accept(ServerSocketChannel unix) {
        try {
            while (true) {
                SocketChannel channel = unix.accept();
                others.add(channel);
                int number = connections.incrementAndGet();
                InputStream in = Channels.newInputStream(channel);
                OutputStream out = Channels.newOutputStream(channel);
                Thread.ofVirtual().start(() -> serve(channel, in, out, number));
            }
        } catch (IOException closed) {
            // The listener was closed.
        }
    }

    /// Leaves request bodies unread, so that the script can read them.
    public Backend leavingBodies() {
        eager = false;
        return this;
    }

    public Endpoint endpoint() {
        return new Endpoint.Tcp(listener.getLocalPort());
    }

    public List<ReceivedRequest> requests() {
        return List.copyOf(requests);
    }

    public ReceivedRequest last() {
        return requests.getLast();
    }

    /// Returns the received bytes in order of arrival, up to about 1 MiB.
    public String rawBytes() {
        synchronized (raw) {
            return raw.toString(ISO_8859_1);
        }
    }

    public int connections() {
        return connections.get();
    }

    public long openConnections() {
        return open.stream().filter(socket -> !socket.isClosed()).count();
    }

    /// Closes all open TCP connections, like an app whose keep-alive timeout has expired.
    public void dropConnections() throws IOException {
        for (Socket socket : open) socket.close();
    }

    private void accept() {
        try {
            while (true) {
                Socket socket = listener.accept();
                socket.setTcpNoDelay(true);
                open.add(socket);
                int number = connections.incrementAndGet();
                Thread.ofVirtual().start(() -> serve(socket, number));
            }
        } catch (IOException closed) {
            // The listener was closed.
        }
    }

    private void serve(Socket socket, int number) {
        try {
            serve(socket, socket.getInputStream(), socket.getOutputStream(), number);
        } catch (IOException gone) {
            // The client disconnected.
        } finally {
            open.remove(socket);
        }
    }

    private void serve(Closeable connection, InputStream bytes, OutputStream out, int number) {
        try (connection) {
            InputStream in = new RecordingInputStream(bytes);
            boolean more = true;
            while (more) {
                String head = head(in);
                if (head.isEmpty()) return;
                byte[] body = eager ? body(head, in) : new byte[0];
                ReceivedRequest request = new ReceivedRequest(number, head, body);
                requests.add(request);
                more = script.answer(request, in, out);
                out.flush();
            }
        } catch (IOException gone) {
            // The client disconnected.
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    public static String head(InputStream in) throws IOException {
        StringBuilder head = new StringBuilder();
        while (!head.toString().endsWith("\r\n\r\n")) {
            int b = in.read();
            if (b < 0) return "";
            head.append((char) b);
        }
        return head.toString();
    }

    private static byte[] body(String head, InputStream in) throws IOException {
        String lower = head.toLowerCase(Locale.ROOT);
        if (lower.contains("\r\ntransfer-encoding: chunked")) return chunks(in);
        int at = lower.indexOf("\r\ncontent-length: ");
        if (at < 0) return new byte[0];
        String length = lower.substring(at + 18, lower.indexOf("\r\n", at + 2));
        return in.readNBytes(Integer.parseInt(length.strip()));
    }

    public static byte[] chunks(InputStream in) throws IOException {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        while (true) {
            String line = line(in);
            int size = Integer.parseInt(line.split(";")[0], 16);
            if (size == 0) {
                while (!line(in).isEmpty()) {}
                return all.toByteArray();
            }
            all.write(in.readNBytes(size));
            line(in);
        }
    }

    private static String line(InputStream in) throws IOException {
        StringBuilder line = new StringBuilder();
        while (true) {
            int b = in.read();
            if (b < 0) throw new SocketException("ended in the middle of a line");
            if (b == '\n') return line.toString().strip();
            line.append((char) b);
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        for (Closeable other : others) other.close();
        dropConnections();
    }

    private final class RecordingInputStream extends InputStream {
        private final InputStream from;

        RecordingInputStream(InputStream from) {
            this.from = from;
        }

        @Override
        public int read() throws IOException {
            int b = from.read();
            synchronized (raw) {
                if (b >= 0 && raw.size() < 1 << 20) raw.write(b);
            }
            return b;
        }

        @Override
        public int read(byte[] into, int at, int length) throws IOException {
            int count = from.read(into, at, length);
            synchronized (raw) {
                if (count > 0 && raw.size() < 1 << 20) raw.write(into, at, count);
            }
            return count;
        }
    }
}
