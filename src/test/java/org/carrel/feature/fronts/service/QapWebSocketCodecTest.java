package org.carrel.feature.fronts.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.carrel.peer.transport.StreamSocketAdapter;
import org.carrel.session.kind.RawRserveClient;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class QapWebSocketCodecTest {
    private static final String GREETING = "Rsrv0103QAP1\r\n\r\n--------------\r\n";
    private static final int MASK = 0x8e17c35a;

    private final List<Object> events = new ArrayList<>();
    private final EmbeddedChannel channel =
            new EmbeddedChannel(new QapWebSocketCodec(), new ChannelInboundHandlerAdapter() {
                @Override
                public void userEventTriggered(ChannelHandlerContext context, Object event) {
                    events.add(event);
                }
            });

    @AfterEach
    void release() {
        channel.finishAndReleaseAll();
    }

    // ---- from the client

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 7, 125, 126, 127, 65_535, 65_536, 200_001})
    void decodes_frames_of_all_sizes_however_the_input_is_split(int size) {
        byte[] sent = random(size);
        for (int cut : new int[] {1, 3, 13, 4096, Integer.MAX_VALUE}) {
            // The smaller frames already cover every way to split a header.
            if (size > 200 && cut < 4096) continue;
            byte[] frames =
                    join(frame(0x02, sent), frame(0x00, sent), frame(0x89, new byte[] {1, 2}), frame(0x80, sent));
            for (int at = 0; at < frames.length; at += Math.min(cut, frames.length - at))
                channel.writeInbound(Unpooled.copiedBuffer(frames, at, Math.min(cut, frames.length - at)));
            assertThat(received()).isEqualTo(join(sent, sent, sent));
            assertThat(written()).as("the ping is answered").isEqualTo(new byte[] {(byte) 0x8a, 2, 1, 2});
        }
        assertThat(events).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "81, text, 1003",
        "c2, a reserved bit, 1002",
        "83, a reserved opcode, 1002",
        "80, a continuation of nothing, 1002",
        "09, a ping in pieces, 1002"
    })
    void a_protocol_violation_closes_the_connection_with_the_matching_code(String first, String what, int code) {
        channel.writeInbound(Unpooled.wrappedBuffer(frame(Integer.parseInt(first, 16), new byte[4])));
        assertThat(events).as(what).containsExactly(FrontCloseReason.PROTOCOL);
        assertThat(written()).isEqualTo(new byte[] {(byte) 0x88, 2, (byte) (code >> 8), (byte) code});
        assertThat(received()).isEmpty();
    }

    @Test
    void rejects_an_unmasked_frame_and_a_frame_of_invalid_length() {
        channel.writeInbound(Unpooled.wrappedBuffer(new byte[] {(byte) 0x82, 4, 1, 2, 3, 4, 5, 6, 7, 8}));
        assertThat(events).containsExactly(FrontCloseReason.PROTOCOL);
        QapWebSocketCodecTest other = new QapWebSocketCodecTest();
        byte[] endless = new byte[14];
        endless[0] = (byte) 0x82;
        for (int i = 1; i < endless.length; i++) endless[i] = (byte) 0xff;
        other.channel.writeInbound(Unpooled.wrappedBuffer(endless));
        assertThat(other.events).containsExactly(FrontCloseReason.PROTOCOL);
        other.release();
    }

    @Test
    void a_close_frame_ends_the_input_and_later_frames_are_ignored() {
        channel.writeInbound(Unpooled.wrappedBuffer(join(frame(0x88, new byte[] {3, -24}), frame(0x82, new byte[9]))));
        assertThat(events).containsExactly(ChannelInputShutdownEvent.INSTANCE);
        assertThat(received()).isEmpty();
        assertThat(channel.isActive()).as("an answer may still be on its way").isTrue();
    }

    @Test
    void a_client_that_was_not_reading_gets_one_pong_for_its_latest_ping() {
        channel.unsafe().outboundBuffer().setUserDefinedWritability(1, false);
        channel.writeInbound(Unpooled.wrappedBuffer(frame(0x89, new byte[] {1}), frame(0x89, new byte[] {2})));
        channel.unsafe().outboundBuffer().setUserDefinedWritability(1, true);
        channel.runPendingTasks();
        assertThat(written()).isEqualTo(new byte[] {(byte) 0x8a, 1, 2});
    }

    // ---- to the client

    @Test
    void sends_the_greeting_as_text_and_each_response_as_one_binary_message() {
        byte[] small = answer(0);
        byte[] middle = answer(300);
        byte[] large = answer(66_000);
        byte[] all = join(GREETING.getBytes(StandardCharsets.US_ASCII), small, middle, large, small);
        for (int cut : new int[] {7, 33, 1000, 65_536, Integer.MAX_VALUE}) {
            EmbeddedChannel each = new EmbeddedChannel(new QapWebSocketCodec());
            for (int at = 0; at < all.length; at += Math.min(cut, all.length - at))
                each.writeOneOutbound(Unpooled.copiedBuffer(all, at, Math.min(cut, all.length - at)));
            each.flushOutbound();
            List<Message> messages = messages(written(each));
            assertThat(messages).extracting(Message::opcode).containsExactly(1, 2, 2, 2, 2);
            assertThat(messages.getFirst().text()).isEqualTo(GREETING);
            assertThat(messages.stream().skip(1).map(Message::bytes).toList())
                    .containsExactly(small, middle, large, small);
        }
    }

    @Test
    void ending_the_output_sends_one_close_frame_and_nothing_after_it() {
        StreamSocketAdapter.endOutput(channel);
        channel.writeOutbound(Unpooled.wrappedBuffer(new byte[40]));
        assertThat(written()).isEqualTo(new byte[] {(byte) 0x88, 2, 3, -24});
        assertThat(channel.isActive()).isTrue();
        channel.close();
        assertThat(written()).as("said once").isEmpty();
    }

    @Test
    void pings_an_idle_client_and_disconnects_it_if_it_never_responds() {
        long every = QapWebSocketCodec.PING_INTERVAL.toMillis();
        for (int i = 0; i < 10; i++) {
            channel.advanceTimeBy(every, TimeUnit.MILLISECONDS);
            channel.runScheduledPendingTasks();
            assertThat(written()).isEqualTo(new byte[] {(byte) 0x89, 0});
            channel.writeInbound(Unpooled.wrappedBuffer(frame(0x8a, new byte[0])));
        }
        for (int i = 0; i < 4; i++) {
            channel.advanceTimeBy(every, TimeUnit.MILLISECONDS);
            channel.runScheduledPendingTasks();
        }
        assertThat(channel.isActive()).isFalse();
    }

    // ---- frame encoding and decoding

    private record Message(int opcode, byte[] bytes) {
        String text() {
            return new String(bytes, StandardCharsets.US_ASCII);
        }
    }

    private static byte[] answer(int length) {
        byte[] header = new byte[16];
        RawRserveClient.header(RawRserveClient.OK, length).get(header);
        return join(header, random(length));
    }

    private static byte[] frame(int first, byte[] payload) {
        ByteBuf frame = Unpooled.buffer().writeByte(first);
        if (payload.length < 126) frame.writeByte(0x80 | payload.length);
        else if (payload.length < 1 << 16) frame.writeByte(0x80 | 126).writeShort(payload.length);
        else frame.writeByte(0x80 | 127).writeLong(payload.length);
        frame.writeInt(MASK);
        for (int i = 0; i < payload.length; i++) frame.writeByte(payload[i] ^ MASK >>> 24 - 8 * (i % 4));
        return ByteBufUtil.getBytes(frame);
    }

    private static List<Message> messages(byte[] frames) {
        List<Message> messages = new ArrayList<>();
        ByteBuf in = Unpooled.wrappedBuffer(frames);
        ByteArrayOutputStream whole = new ByteArrayOutputStream();
        int opcode = 0;
        while (in.isReadable()) {
            int first = in.readUnsignedByte();
            long length = in.readUnsignedByte();
            if (length == 126) length = in.readUnsignedShort();
            else if (length == 127) length = in.readLong();
            if ((first & 0x0f) != 0) opcode = first & 0x0f;
            byte[] payload = new byte[(int) length];
            in.readBytes(payload);
            whole.writeBytes(payload);
            if ((first & 0x80) == 0) continue;
            messages.add(new Message(opcode, whole.toByteArray()));
            whole.reset();
        }
        return messages;
    }

    private static byte[] random(int size) {
        byte[] bytes = new byte[size];
        new Random(size).nextBytes(bytes);
        return bytes;
    }

    private static byte[] join(byte[]... parts) {
        ByteArrayOutputStream whole = new ByteArrayOutputStream();
        for (byte[] part : parts) whole.writeBytes(part);
        return whole.toByteArray();
    }

    private byte[] received() {
        ByteArrayOutputStream whole = new ByteArrayOutputStream();
        for (ByteBuf next = channel.readInbound(); next != null; next = channel.readInbound()) take(next, whole);
        return whole.toByteArray();
    }

    private byte[] written() {
        return written(channel);
    }

    private static byte[] written(EmbeddedChannel from) {
        ByteArrayOutputStream whole = new ByteArrayOutputStream();
        for (ByteBuf next = from.readOutbound(); next != null; next = from.readOutbound()) take(next, whole);
        return whole.toByteArray();
    }

    private static void take(ByteBuf piece, ByteArrayOutputStream into) {
        into.writeBytes(ByteBufUtil.getBytes(piece));
        piece.release();
    }
}
