package org.carrel.launch.inside;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// One message between `carrel inside` and its node. On the wire, a frame has a type (1 byte), a number (8 bytes), the
/// length of its data (4 bytes) and the data.
///
/// `carrel inside` dials every connection. One *control connection* carries requests and the log. Each *stream
/// connection* carries one byte stream at a time, so TCP provides the flow control, and streams never block each other.
///
/// Sessions outlive upgrades. Never change the meaning of a type. Add a type instead, because both ends ignore unknown
/// types on the control connection.
public final class InsideFrame {
    public static final int VERSION = 1;
    public static final int MAX_CONTROL_BYTES = 256 << 10;
    /// A chunk of a stream or of the log fits into one TLS record, together with its header.
    public static final int MAX_CHUNK_BYTES = 16_000;
    /// Each end sends a frame on the control connection at least this often.
    public static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(3);
    /// The exit status that a sidecar reports, because only the container runtime knows the real one.
    public static final int UNKNOWN_STATUS = -1;

    public enum Type {
        UNKNOWN(0),
        /// The first frame of a connection. The number is the version, and the fields are the session and its secret.
        HELLO_CONTROL(1),
        HELLO_STREAM(2),
        /// The node accepts the control connection. The number is the offset at which it wants the log to continue.
        WELCOME(3),
        /// The node does not know the session, or the session has ended.
        DISOWNED(4),
        HEARTBEAT(5),
        /// The node asks for one more stream connection.
        DIAL(6),
        /// The app has started to accept connections.
        LISTENING(7),
        /// The number is the offset of the data in the app's output.
        LOG(8),
        /// The number is the exit status. The field says whether `carrel inside` itself was asked to terminate.
        EXIT(9),
        EXIT_RECORDED(10),
        /// A request whose field is the signal's name. The number of every request is repeated in its reply.
        SIGNAL(11),
        /// A request whose reply has the CPU time in nanoseconds, the memory in bytes and the number of processes.
        /// COMPAT(0.10.0): After version 0.10, a fourth field says whether a terminal command is running.
        USAGE(12),
        /// A request whose fields are a file's name and content.
        REPLACE_FILE(13),
        /// A request whose field is a pattern. The reply has the path and the content of each file.
        READ_FILES(14),
        REPLY(15),
        /// The reply to a request that failed. The field is the reason.
        FAILURE(16),
        /// The node starts a stream on an idle stream connection. The answer is `REPLY` or `FAILURE`.
        OPEN(17),
        DATA(18),
        /// The sender has no more data for this stream.
        END(19),
        /// The sender wants no more data. A connection is idle again once both ends have sent `END` and `STOP`.
        STOP(20);

        private static final List<Type> ALL = List.of(values());

        final int code;

        Type(int code) {
            this.code = code;
        }

        static Type of(int code) {
            for (Type type : ALL) if (type.code == code) return type;
            return UNKNOWN;
        }
    }

    private final Type type;
    private final long number;
    private final byte[] data;

    public InsideFrame(Type type, long number, byte[] data) {
        this.type = type;
        this.number = number;
        this.data = data;
    }

    public static InsideFrame of(Type type) {
        return of(type, 0, List.of());
    }

    /// Creates a frame whose data is a list of UTF-8 strings, each preceded by its length.
    public static InsideFrame of(Type type, long number, List<String> fields) {
        ByteArrayOutputStream data = new ByteArrayOutputStream();
        for (String field : fields) {
            byte[] bytes = field.getBytes(StandardCharsets.UTF_8);
            data.writeBytes(
                    ByteBuffer.allocate(Integer.BYTES).putInt(bytes.length).array());
            data.writeBytes(bytes);
        }
        return new InsideFrame(type, number, data.toByteArray());
    }

    public Type type() {
        return type;
    }

    public long number() {
        return number;
    }

    public byte[] data() {
        return data;
    }

    public List<String> fields() throws IOException {
        List<String> fields = new ArrayList<>();
        for (ByteBuffer rest = ByteBuffer.wrap(data); rest.hasRemaining(); ) {
            int length = rest.remaining() < Integer.BYTES ? -1 : rest.getInt();
            if (length < 0 || length > rest.remaining()) throw new IOException("malformed " + type + " frame");
            fields.add(new String(data, rest.position(), length, StandardCharsets.UTF_8));
            rest.position(rest.position() + length);
        }
        return fields;
    }

    public String field(int index) throws IOException {
        List<String> fields = fields();
        if (index >= fields.size()) throw new IOException("incomplete " + type + " frame");
        return fields.get(index);
    }
}
