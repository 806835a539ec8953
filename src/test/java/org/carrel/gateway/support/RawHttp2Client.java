package org.carrel.gateway.support;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2Headers;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.carrel.support.TrustAllTls;

/// An HTTP/2 client that sends any frames, whether valid or not. It reads only while a caller is waiting for something.
public final class RawHttp2Client implements AutoCloseable {
    private static final int FRAME_BYTES = 16 * 1024;
    private static final int WINDOW = 65_535;

    /// One stream and the data received on it.
    public final class Stream {
        public final int id;
        public final List<Http2Headers> heads = new ArrayList<>();
        private final ByteArrayOutputStream body = new ByteArrayOutputStream();
        private long window = WINDOW;
        private boolean takes = true;
        private boolean ended;
        private Http2Error reset;

        private Stream(int id) {
            this.id = id;
        }

        /// Stops sending window updates for this stream until `resumeReading` is called.
        public Stream pauseReading() {
            takes = false;
            return this;
        }

        public Stream resumeReading() throws IOException {
            takes = true;
            frame(Http2FrameTypes.WINDOW_UPDATE, 0, id, number(WINDOW));
            return this;
        }

        /// Sends data within the stream's flow-control window, waiting for window updates as needed.
        public Stream send(byte[] data, boolean last) throws IOException {
            int sent = 0;
            do {
                await(() -> window > 0 || reset != null);
                if (reset != null) return this;
                int piece = (int) Math.min(Math.min(window, FRAME_BYTES), data.length - sent);
                window -= piece;
                sent += piece;
                int flags = last && sent == data.length ? Http2Flags.END_STREAM : 0;
                frame(Http2FrameTypes.DATA, flags, id, Arrays.copyOfRange(data, sent - piece, sent));
            } while (sent < data.length);
            return this;
        }

        public Stream send(String data, boolean last) throws IOException {
            return send(data.getBytes(ISO_8859_1), last);
        }

        public void cancel() throws IOException {
            frame(Http2FrameTypes.RST_STREAM, 0, id, number((int) Http2Error.CANCEL.code()));
        }

        public long window() {
            return window;
        }

        public int received() {
            return body.size();
        }

        /// Waits for the end of the stream and returns the response status.
        public int status() throws IOException {
            await(() -> ended || reset != null);
            if (!ended) throw new IOException("the stream was reset: " + reset);
            return Integer.parseInt(heads.getLast().status().toString());
        }

        public String body() throws IOException {
            status();
            return body.toString(ISO_8859_1);
        }

        public Optional<String> header(String name) throws IOException {
            status();
            return Optional.ofNullable(heads.getLast().get(name)).map(CharSequence::toString);
        }

        /// Waits until the stream is reset and returns the error code.
        public Http2Error reset() throws IOException {
            await(() -> reset != null);
            return reset;
        }
    }

    public record GoAway(int lastStream, Http2Error error) {}

    public final Map<Integer, Integer> settings = new HashMap<>();
    public final List<GoAway> goAways = new ArrayList<>();
    private final SSLSocket socket;
    private final DataInputStream in;
    private final OutputStream out;
    private final DefaultHttp2HeadersDecoder decoder = new DefaultHttp2HeadersDecoder(true, true, 1 << 20);
    private final Map<Integer, Stream> streams = new HashMap<>();
    private final ByteBuf block = Unpooled.wrappedBuffer(new byte[1 << 16]).clear();
    private boolean endsWithBlock;
    private boolean corked;
    private int next = 1;
    private int pongs;

    public RawHttp2Client(InetSocketAddress address) throws IOException {
        socket = (SSLSocket) TrustAllTls.context().getSocketFactory().createSocket("localhost", address.getPort());
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(30_000);
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setApplicationProtocols(new String[] {"http/1.1", "h2"});
        socket.setSSLParameters(parameters);
        socket.startHandshake();
        if (!"h2".equals(socket.getApplicationProtocol())) throw new IOException("h2 wasn't agreed on");
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        out = new BufferedOutputStream(socket.getOutputStream(), 1 << 18);
        out.write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(ISO_8859_1));
        frame(Http2FrameTypes.SETTINGS, 0, 0, new byte[0]);
    }

    /// Opens a stream.
    /// @param fields alternating header names and values
    public Stream open(boolean last, List<String> fields) throws IOException {
        Stream stream = new Stream(next);
        next += 2;
        streams.put(stream.id, stream);
        headers(stream.id, last, fields);
        return stream;
    }

    public void headers(int stream, boolean last, List<String> fields) throws IOException {
        byte[] all = literals(fields);
        for (int at = 0; at == 0 || at < all.length; at += FRAME_BYTES) {
            int end = Math.min(all.length, at + FRAME_BYTES);
            int flags =
                    (at == 0 && last ? Http2Flags.END_STREAM : 0) | (end == all.length ? Http2Flags.END_HEADERS : 0);
            byte type = at == 0 ? Http2FrameTypes.HEADERS : Http2FrameTypes.CONTINUATION;
            frame(type, flags, stream, Arrays.copyOfRange(all, at, end));
        }
    }

    /// Encodes the fields as HPACK literals without indexing (RFC 7541, 5.1 and 6.2.2).
    private static byte[] literals(List<String> fields) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (int i = 0; i < fields.size(); i++) {
            if (i % 2 == 0) out.write(0);
            int length = fields.get(i).length();
            out.write(Math.min(length, 127));
            for (int rest = length - 127; rest >= 0; rest = rest < 128 ? -1 : rest / 128)
                out.write(rest < 128 ? rest : rest % 128 + 128);
            out.writeBytes(fields.get(i).getBytes(ISO_8859_1));
        }
        return out.toByteArray();
    }

    public void frame(byte type, int flags, int stream, byte[] payload) throws IOException {
        ByteBuffer frame = ByteBuffer.allocate(9 + payload.length);
        frame.putInt(payload.length << 8 | type).put((byte) flags).putInt(stream);
        out.write(frame.put(payload).array());
        if (!corked) out.flush();
    }

    /// Buffers subsequent frames and sends them together before the next read.
    public void cork() {
        corked = true;
    }

    /// Returns when the gateway has read all that was sent so far.
    public void sync() throws IOException {
        int before = pongs;
        frame(Http2FrameTypes.PING, 0, 0, new byte[8]);
        await(() -> pongs > before);
    }

    public void await(BooleanSupplier condition) throws IOException {
        while (!condition.getAsBoolean()) if (!readFrame()) throw new IOException("closed after " + goAways);
    }

    /// Reads until the connection closes, and returns the last GOAWAY frame.
    public GoAway readToEnd() throws IOException {
        while (readFrame()) {}
        return goAways.getLast();
    }

    private boolean readFrame() throws IOException {
        if (corked) out.flush();
        corked = false;
        int first = in.read();
        if (first < 0) return false;
        int length = first << 16 | in.readUnsignedShort();
        byte type = in.readByte();
        Http2Flags flags = new Http2Flags((short) in.readUnsignedByte());
        Stream stream = streams.get(in.readInt());
        if (length > FRAME_BYTES) throw new IOException("a frame of " + length + " bytes");
        ByteBuffer payload = ByteBuffer.wrap(in.readNBytes(length));
        switch (type) {
            case Http2FrameTypes.DATA -> data(stream, payload.array(), flags.endOfStream());
            case Http2FrameTypes.HEADERS, Http2FrameTypes.CONTINUATION -> fields(stream, payload, flags);
            case Http2FrameTypes.RST_STREAM -> stream.reset = Http2Error.valueOf(payload.getInt());
            case Http2FrameTypes.GO_AWAY ->
                goAways.add(new GoAway(payload.getInt(), Http2Error.valueOf(payload.getInt())));
            case Http2FrameTypes.WINDOW_UPDATE -> {
                if (stream != null) stream.window += payload.getInt();
            }
            case Http2FrameTypes.SETTINGS -> {
                while (payload.hasRemaining()) settings.put((int) payload.getShort(), payload.getInt());
            }
            case Http2FrameTypes.PING -> {
                if (flags.ack()) pongs++;
                else sendQuietly(type, Http2Flags.ACK, 0, payload.array());
            }
            default -> throw new IOException("a frame of type " + type);
        }
        return true;
    }

    private void data(Stream stream, byte[] data, boolean last) throws IOException {
        stream.body.writeBytes(data);
        stream.ended = last;
        if (data.length == 0) return;
        sendQuietly(Http2FrameTypes.WINDOW_UPDATE, 0, 0, number(data.length));
        if (stream.takes && !last) sendQuietly(Http2FrameTypes.WINDOW_UPDATE, 0, stream.id, number(data.length));
    }

    /// Sends an automatic frame, such as a window update. The gateway may have closed the connection long before.
    private void sendQuietly(byte type, int flags, int stream, byte[] payload) {
        try {
            frame(type, flags, stream, payload);
        } catch (IOException closed) {
            // A later read detects any missing data.
        }
    }

    private void fields(Stream stream, ByteBuffer payload, Http2Flags flags) throws IOException {
        block.writeBytes(payload);
        endsWithBlock |= flags.endOfStream();
        if (!flags.endOfHeaders()) return;
        try {
            stream.heads.add(decoder.decodeHeaders(stream.id, block));
        } catch (Http2Exception unsound) {
            throw new IOException(unsound);
        }
        stream.ended = endsWithBlock;
        endsWithBlock = false;
        block.clear();
    }

    private static byte[] number(int value) {
        return ByteBuffer.allocate(4).putInt(value).array();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
