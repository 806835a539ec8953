package org.carrel.gateway.exchange;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Header;
import org.carrel.gateway.context.EventLoopContext;
import org.carrel.gateway.context.GatewayMetrics.Refusal;
import org.carrel.gateway.http1.ByteArrayBuilder;
import org.carrel.gateway.http1.RawRequest;

/// Encodes the responses that Carrel itself generates as HTTP/1.1.
public final class ResponseEncoder {
    private static final DateTimeFormatter DATE =
            DateTimeFormatter.ofPattern("EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.ENGLISH);
    private static final Map<Integer, String> REASONS = Map.ofEntries(
            Map.entry(200, "OK"),
            Map.entry(201, "Created"),
            Map.entry(202, "Accepted"),
            Map.entry(204, "No Content"),
            Map.entry(206, "Partial Content"),
            Map.entry(302, "Found"),
            Map.entry(303, "See Other"),
            Map.entry(304, "Not Modified"),
            Map.entry(307, "Temporary Redirect"),
            Map.entry(308, "Permanent Redirect"),
            Map.entry(400, "Bad Request"),
            Map.entry(401, "Unauthorized"),
            Map.entry(403, "Forbidden"),
            Map.entry(404, "Not Found"),
            Map.entry(405, "Method Not Allowed"),
            Map.entry(408, "Request Timeout"),
            Map.entry(409, "Conflict"),
            Map.entry(410, "Gone"),
            Map.entry(412, "Precondition Failed"),
            Map.entry(413, "Content Too Large"),
            Map.entry(416, "Range Not Satisfiable"),
            Map.entry(417, "Expectation Failed"),
            Map.entry(421, "Misdirected Request"),
            Map.entry(426, "Upgrade Required"),
            Map.entry(429, "Too Many Requests"),
            Map.entry(431, "Request Header Fields Too Large"),
            Map.entry(500, "Internal Server Error"),
            Map.entry(502, "Bad Gateway"),
            Map.entry(503, "Service Unavailable"),
            Map.entry(504, "Gateway Timeout"),
            Map.entry(505, "HTTP Version Not Supported"));

    private static volatile DateLine dateLine = DateLine.at(0);

    /// Formatting a date is slow, so all responses within a second share the result.
    private record DateLine(long second, String text) {
        static DateLine at(long second) {
            return new DateLine(
                    second, "Date: " + DATE.format(Instant.ofEpochSecond(second).atZone(ZoneOffset.UTC)) + "\r\n");
        }
    }

    private ResponseEncoder() {}

    /// Encodes a plain-text error for a request that cannot be passed to a page handler.
    public static ByteBuf plainError(EventLoopContext loop, ByteBufAllocator allocator, int status, String detail) {
        return encode(
                loop,
                allocator,
                Answer.text(status, status + " " + reason(status) + ": " + detail + "\n"),
                false,
                true);
    }

    /// Sends a 503 response and closes a connection that exceeds the connection limit.
    public static void rejectConnection(EventLoopContext loop, Channel channel) {
        loop.parts.metrics.countRefusal(Refusal.LIMIT);
        ByteBuf crowded = plainError(
                loop, channel.alloc(), 503, "the server has too many open connections; try again in a moment");
        channel.writeAndFlush(crowded).addListener(ChannelFutureListener.CLOSE);
    }

    /// Sends a complete response immediately.
    public static void reply(GatewayClient client, RawRequest request, Answer.Whole answer) {
        reply(client, request.isMethod("HEAD"), answer);
    }

    public static void reply(GatewayClient client, boolean isHead, Answer.Whole answer) {
        client.onResponseStart(answer.status());
        boolean close = client.isLastRequest() || !client.isBodyRead();
        client.write(encode(client.loop(), client.alloc(), answer, isHead, close));
        client.flush();
        client.onResponseComplete(true);
    }

    /// @param head whether this is a HEAD request, whose response has a Content-Length but no body
    public static ByteBuf encode(
            EventLoopContext loop, ByteBufAllocator allocator, Answer.Whole answer, boolean head, boolean close) {
        boolean bodiless = answer.status() == 204 || answer.status() == 304;
        ByteArrayBuilder out = start(loop.out.clear(), answer.status());
        boolean hasNosniff = false;
        for (Header header : answer.headers()) {
            appendHeader(out, header);
            hasNosniff |= header.name().equalsIgnoreCase("X-Content-Type-Options");
        }
        if (!hasNosniff) out.add("X-Content-Type-Options: nosniff\r\n");
        if (!bodiless)
            out.add("Content-Length: ")
                    .add(Integer.toString(answer.body().length))
                    .add("\r\n");
        end(out, close);
        int body = head || bodiless ? 0 : answer.body().length;
        return loop.copyOutput(allocator, body).writeBytes(answer.body(), 0, body);
    }

    /// Encodes the status line and headers of an event stream.
    public static ByteBuf eventStreamHead(
            EventLoopContext loop, ByteBufAllocator allocator, boolean chunked, boolean close) {
        ByteArrayBuilder out = start(loop.out.clear(), 200);
        out.add("Content-Type: text/event-stream\r\nCache-Control: no-store\r\nX-Accel-Buffering: no\r\n");
        out.add("X-Content-Type-Options: nosniff\r\n");
        if (chunked) out.add("Transfer-Encoding: chunked\r\n");
        end(out, close);
        return loop.copyOutput(allocator, 0);
    }

    /// Encodes the status line and headers of a download.
    public static ByteBuf downloadHead(
            EventLoopContext loop,
            ByteBufAllocator allocator,
            Answer.Download download,
            boolean chunked,
            boolean close) {
        ByteArrayBuilder out = start(loop.out.clear(), 200);
        download.headers().forEach(header -> appendHeader(out, header));
        download.length().ifPresent(length -> appendHeader(out, new Header("Content-Length", Long.toString(length))));
        if (chunked) out.add("Transfer-Encoding: chunked\r\n");
        end(out, close);
        return loop.copyOutput(allocator, 0);
    }

    /// Encodes the head of a successful response whose body is written separately.
    public static ByteBuf head(GatewayClient client, int status, List<Header> headers, long length) {
        ByteArrayBuilder out = start(client.loop().out.clear(), status);
        headers.forEach(header -> appendHeader(out, header));
        appendHeader(out, new Header("Content-Length", Long.toString(length)));
        end(out, client.isLastRequest() || !client.isBodyRead());
        return client.loop().copyOutput(client.alloc(), 0);
    }

    public static ByteBuf continueResponse(ByteBufAllocator allocator) {
        return allocator.directBuffer(32).writeBytes("HTTP/1.1 100 Continue\r\n\r\n".getBytes(ISO_8859_1));
    }

    private static ByteArrayBuilder start(ByteArrayBuilder out, int status) {
        out.add("HTTP/1.1 ")
                .add(Integer.toString(status))
                .add(' ')
                .add(reason(status))
                .add("\r\n");
        long now = Instant.now().getEpochSecond();
        DateLine line = dateLine;
        if (line.second() != now) dateLine = line = DateLine.at(now);
        return out.add(line.text());
    }

    private static void end(ByteArrayBuilder out, boolean close) {
        if (close) out.add("Connection: close\r\n");
        out.add("\r\n");
    }

    /// Appends a header with its value in UTF-8. Control characters are rejected, so a value cannot inject another
    /// line.
    private static void appendHeader(ByteArrayBuilder out, Header header) {
        out.add(requireNoControlChars(header.name())).add(": ");
        out.add(requireNoControlChars(header.value()).getBytes(UTF_8)).add("\r\n");
    }

    private static String requireNoControlChars(String text) {
        for (int i = 0; i < text.length(); i++)
            if (text.charAt(i) < 0x20 && text.charAt(i) != '\t')
                throw new IllegalArgumentException("a response header contains a control character");
        return text;
    }

    private static String reason(int status) {
        return REASONS.getOrDefault(status, "Status");
    }
}
