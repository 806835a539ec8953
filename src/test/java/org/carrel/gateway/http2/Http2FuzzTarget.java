package org.carrel.gateway.http2;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.carrel.gateway.http1.BadMessageException;
import org.carrel.gateway.http1.RawRequest;
import org.carrel.support.fuzz.FuzzTarget;
import org.carrel.support.fuzz.Pieces;
import org.carrel.support.fuzz.TrackingAllocator;

/// Reads the input as the frames that follow a client's preface, and answers each complete request. No field may add a
/// line to the HTTP/1.1 head, and a body must have its declared length.
public final class Http2FuzzTarget implements FuzzTarget {
    private static final int MAX_HEAD_BYTES = 1024;
    private static final int MAX_FIELDS = 16;
    private static final byte[] PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(ISO_8859_1);
    private static final byte[] RESPONSE = "HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\nhello".getBytes(ISO_8859_1);
    private static final Pattern HEAD =
            Pattern.compile("[^ \r\n]+ [^ \r\n]+ HTTP/1.1\r\n([^: \r\n]+: [^\r\n\0]*\r\n)*\r\n");
    private static final String SETTINGS = "000000 04 00 00000000";
    private static final String GET = "000006 01 05 00000001 828784410161";
    private static final String ANSWERED = "answered";

    @Override
    public List<byte[]> seeds() {
        return FuzzTarget.hex(
                // PING and GOAWAY
                SETTINGS + GET + "000008 06 00 00000000 0102030405060708 000008 07 00 00000000 0000000000000000",
                // A small window that grows
                "000006 04 00 00000000 000400000002" + GET + "000004 08 00 00000001 00000009",
                // POST with a length, padded DATA and trailers
                SETTINGS + "000009 01 04 00000001 8387844101615c0132 000004 00 08 00000001 01616200"
                        + "000005 01 05 00000001 0001610162",
                // CONTINUATION with a cookie and a host, PRIORITY and RST_STREAM
                SETTINGS + GET + "000003 01 00 00000003 838784 000009 09 04 00000003 be6003613d31660161"
                        + "000005 02 00 00000003 0000000110 000004 03 00 00000003 00000008");
    }

    @Override
    public boolean run(byte[] input) throws Exception {
        return Pieces.sameResult(input, Http2FuzzTarget::serve).contains(ANSWERED);
    }

    private static List<String> serve(List<byte[]> pieces) {
        try (TrackingAllocator buffers = new TrackingAllocator()) {
            List<String> events = new ArrayList<>();
            EmbeddedChannel channel = buffers.channel(new ChannelInboundHandlerAdapter());
            ChannelHandlerContext context = channel.pipeline().firstContext();
            ServerConnection connection =
                    new ServerConnection(channel, new Requests(events), MAX_HEAD_BYTES, MAX_FIELDS);
            try {
                connection.read(context, buffers.copyOf(PREFACE));
                for (byte[] piece : pieces) connection.read(context, buffers.copyOf(piece));
            } catch (Http2Exception refused) {
                connection.fail(refused.error());
            }
            connection.writeToChannel();
            connection.close();
            channel.flush();
            channel.finish();
            events.add(TrackingAllocator.drain(channel.outboundMessages()));
            return events;
        }
    }

    private record Requests(List<String> events) implements ServerConnection.Owner {
        @Override
        public void opened(ServerStream stream, RequestFields fields) {
            RawRequest request = new RawRequest(MAX_FIELDS);
            try {
                byte[] head = fields.head(!stream.isRequestEnded());
                events.add(new String(head, ISO_8859_1));
                assertThat(events.getLast()).matches(HEAD).hasSizeLessThanOrEqualTo(MAX_HEAD_BYTES);
                request.parse(head, head.length);
            } catch (BadMessageException refused) {
                stream.reset(Http2Error.CANCEL);
                return;
            }
            assertThat(request.upgrade()).isEmpty();
            Responder responder = new Responder(stream, request.contentLength(), events);
            stream.listen(responder);
            stream.expectLength(request.contentLength());
            if (!stream.isClosed()) responder.onBodyReceived();
        }

        @Override
        public void malformed(String reason) {
            events.add(reason);
        }

        @Override
        public void wantsFlush() {}
    }

    /// Leaves the body in the stream until it is complete, so that a reset has a buffer to release.
    private record Responder(ServerStream stream, long declaredLength, List<String> events)
            implements ServerStream.Listener {
        @Override
        public void onBodyReceived() {
            if (!stream.isRequestEnded()) return;
            ByteBuf body = stream.takeBody();
            if (declaredLength >= 0) assertThat(body.readableBytes()).isEqualTo(declaredLength);
            events.add(body.toString(ISO_8859_1));
            body.release();
            try {
                new ResponseFramer(stream, new ResponseHeaderEncoder(MAX_FIELDS), false)
                        .write(Unpooled.wrappedBuffer(RESPONSE));
            } catch (BadMessageException impossible) {
                throw new AssertionError(impossible);
            }
        }

        @Override
        public void writabilityChanged() {}

        @Override
        public void closed(boolean isComplete) {
            events.add(isComplete ? ANSWERED : "reset");
        }
    }
}
