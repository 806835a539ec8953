package org.carrel.feature.fronts.service;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;

/// Constants and messages of QAP1, the Rserve protocol. They follow `src/include/Rsrv.h` in Rserve 1.8-11, and the
/// status codes match that server's responses.
final class Qap {
    /// The greeting that Rserve sends when no password is required.
    static final String GREETING = "Rsrv0103QAP1\r\n\r\n--------------\r\n";

    /// The greeting that Rserve sends when a plain-text login is required.
    static final String LOGIN_GREETING = "Rsrv0103QAP1\r\n\r\nARpt----------\r\n";

    static final int GREETING_BYTES = GREETING.length();

    /// The maximum size of a request, which equals Rserve's default `maxinbuf` of 256 MiB.
    static final long MAX_MESSAGE_BYTES = 262_144L << 10;

    /// The login command. Its payload is the user name, a newline and the password.
    static final int LOGIN = 0x001;
    static final int KEY_REQUEST = 0x006;
    /// Like `LOGIN`, but encrypted with the key from a preceding `KEY_REQUEST`.
    static final int SECURE_LOGIN = 0x007;

    static final int AUTH_FAILED = 0x41;
    static final int DISABLED = 0x61;
    static final int UNAVAILABLE = 0x62;
    static final int TOO_LARGE = 0x4b;

    private static final int OK = 0x10001;
    private static final int ERROR = 0x10002;
    private static final int RESPONSE_FLAG = 0x10000;
    private static final int OUT_OF_BAND = 0x20000;
    private static final int SHUTDOWN = 0x004;
    private static final int DETACH = 0x030;
    private static final int ATTACH_LAST = 0x03f;
    private static final int CONTROL = 0x040;
    private static final int CONTROL_LAST = 0x04f;

    private Qap() {}

    /// Returns whether Carrel blocks this Rserve command. Shutdown and control commands would affect all clients of
    /// the shared server. Detach commands would leave a session listening on a port of the node.
    static boolean isForbidden(int command) {
        return command == SHUTDOWN
                || command >= DETACH && command <= ATTACH_LAST
                || command >= CONTROL && command <= CONTROL_LAST;
    }

    /// Returns whether the command expects a response.
    static boolean isRequest(int command) {
        return (command & (RESPONSE_FLAG | OUT_OF_BAND)) == 0;
    }

    static boolean isResponse(int command) {
        return (command & RESPONSE_FLAG) != 0;
    }

    static ByteBuf loginGreeting() {
        return Unpooled.copiedBuffer(LOGIN_GREETING, StandardCharsets.US_ASCII);
    }

    static ByteBuf greeting() {
        return Unpooled.copiedBuffer(GREETING, StandardCharsets.US_ASCII);
    }

    /// Creates an error response with a status code and no payload.
    static ByteBuf error(int status, int id) {
        return response(ERROR | status << 24, id, new byte[0]);
    }

    static ByteBuf ok(int id, byte[] content) {
        return response(OK, id, content);
    }

    private static ByteBuf response(int command, int id, byte[] content) {
        return Unpooled.buffer(QapStream.HEADER_BYTES + content.length)
                .writeIntLE(command)
                .writeIntLE(content.length)
                .writeIntLE(id)
                .writeIntLE(0)
                .writeBytes(content);
    }
}
