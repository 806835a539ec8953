package org.carrel.gateway.http1;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.carrel.base.http.client.HttpExchange;
import org.carrel.support.fuzz.FuzzTarget;
import org.carrel.support.fuzz.Pieces;

/// Reads the input as a browser's request, as an app's response, and as a response to Carrel's own client. A forwarded
/// head must be valid, keep its framing, and contain none of Carrel's cookies.
public final class Http1FuzzTarget implements FuzzTarget {
    private static final int MAX_HEAD_BYTES = 1024;
    private static final int MAX_FIELDS = 16;
    private static final String CARREL_COOKIE = "[ \t]*(__host-|__secure-)?carrel_(?!host-)";
    private static final Pattern SENDS_COOKIE = Pattern.compile("(?i)\ncookie:([^\r]*;)?" + CARREL_COOKIE);
    private static final Pattern SETS_COOKIE = Pattern.compile("(?i)\nset-cookie:" + CARREL_COOKIE);

    private interface HeadParser {
        BodyFraming parse(byte[] head) throws BadMessageException;
    }

    /// @param length the length of the message, or -1 if it is incomplete or invalid
    private record Result(int length, String body, String error) {}

    @Override
    public List<byte[]> seeds() {
        return FuzzTarget.text(
                "GET /a/%41b?c=d HTTP/1.1\r\nHost: a.test:80\r\nCookie: a=1; carrel_id=2; __Secure-carrel_host-b=3\r\n\r\n",
                "GET http://[::1]/ HTTP/1.1\r\nHost: [::1]\r\nConnection: Upgrade, x\r\nUpgrade: websocket\r\nX: y\r\n\r\n",
                "PUT / HTTP/1.0\r\nContent-Length: 2\r\nAuthorization: Bearer carrel_a\r\nExpect: 100-continue\r\n\r\nab",
                "GET / HTTP/1.0\r\nX-Forwarded-For: 192.0.2.1:5, [2001:db8::1]\r\nX-Forwarded-Host: a.test\r\n\r\n",
                "POST / HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n2;x=y\r\nab\r\n0\r\nSum: 1\r\n\r\n",
                "HTTP/1.1 200 OK\r\nContent-Type: text/html\r\nContent-Length: 20, 20\r\n\r\n<!--a--><head a='b'>",
                "HTTP/1.1 302\r\nLocation: http://localhost:1/a\r\nTransfer-Encoding: chunked\r\n\r\n1\r\na\r\n0\r\n\r\n",
                "HTTP/1.0 204 \r\nSet-Cookie: __Host-a=1; Path=/; Domain=test\r\nSet-Cookie: carrel_id=2\r\n\r\n");
    }

    @Override
    public boolean run(byte[] input) throws Exception {
        Result request = Pieces.sameResult(input, pieces -> read(pieces, Http1FuzzTarget::request));
        Result response = Pieces.sameResult(input, pieces -> read(pieces, Http1FuzzTarget::response));
        Pieces.sameResult(input, Http1FuzzTarget::readAsClient);
        assertThat(HtmlHeadFinder.insertionIndex(input, input.length)).isLessThanOrEqualTo(input.length);
        return request.length() > 0 || response.length() > 0;
    }

    private static Result read(List<byte[]> pieces, HeadParser parser) {
        ByteBuf in = Unpooled.buffer();
        HeadEndFinder finder = new HeadEndFinder(MAX_HEAD_BYTES);
        StringBuilder body = new StringBuilder();
        BodyFraming framing = null;
        try {
            for (byte[] piece : pieces) {
                in.writeBytes(piece);
                if (framing == null) {
                    int length = finder.find(in);
                    if (length < 0) continue;
                    framing = parser.parse(ByteBufUtil.getBytes(in.readSlice(length)));
                }
                in.skipBytes(
                        framing.take(in, (data, at, length) -> body.append(data.toString(at, length, ISO_8859_1))));
                if (framing.isDone()) return new Result(in.readerIndex(), body.toString(), "");
            }
            return new Result(-1, body.toString(), "incomplete");
        } catch (BadMessageException refused) {
            return new Result(-1, body.toString(), refused.reason());
        } finally {
            in.release();
        }
    }

    private static BodyFraming request(byte[] head) throws BadMessageException {
        RawRequest request = new RawRequest(MAX_FIELDS);
        request.parse(head, head.length);
        assertThat(request.path() + "/").startsWith("/").doesNotContain("/../");
        ForwardedHeaders.client(request.fields(), InetAddress.getLoopbackAddress(), _ -> true);
        ForwardedHeaders.authorities(request.fields());

        ByteArrayBuilder out = new ByteArrayBuilder(64);
        new RequestRewrite(mapping(""), false, Set.of(), List.of(), List.of(), Set.of())
                .write(request, "1", false, out);
        RawRequest forwarded = new RawRequest(2 * MAX_FIELDS);
        assertThatCode(() -> forwarded.parse(out.array(), out.length())).doesNotThrowAnyException();
        assertThat(summary(forwarded)).isEqualTo(summary(request));
        assertThat(new String(out.array(), 0, out.length(), ISO_8859_1)).doesNotContainPattern(SENDS_COOKIE);
        return BodyFraming.of(request);
    }

    private static List<Object> summary(RawRequest request) {
        return List.of(
                request.method(),
                request.path(),
                request.query(),
                request.contentLength(),
                request.isChunked(),
                request.upgrade());
    }

    private static BodyFraming response(byte[] head) throws BadMessageException {
        RawResponse response = new RawResponse(MAX_FIELDS);
        response.parse(head, head.length);

        ByteArrayBuilder out = new ByteArrayBuilder(64);
        new ResponseRewrite(mapping("/s/1"), ResponseRewrite.Isolation.NONE, Set.of(), List.of())
                .write(response, false, 0, out);
        RawResponse forwarded = new RawResponse(2 * MAX_FIELDS);
        assertThatCode(() -> forwarded.parse(out.array(), out.length())).doesNotThrowAnyException();
        assertThat(forwarded.contentLength()).isEqualTo(response.contentLength());
        assertThat(forwarded.isChunked()).isEqualTo(response.isChunked());
        assertThat(new String(out.array(), 0, out.length(), ISO_8859_1)).doesNotContainPattern(SETS_COOKIE);
        return response.body(false);
    }

    private static UrlMapping mapping(String prefix) {
        return new UrlMapping(prefix, true, false, "https", "a.test", false);
    }

    private static String readAsClient(List<byte[]> pieces) {
        try (HttpExchange exchange = HttpExchange.send(Pieces.socket(pieces), "a.test", "GET", "/", List.of())) {
            return exchange.status() + new String(exchange.body().readAllBytes(), ISO_8859_1);
        } catch (IOException refused) {
            return refused.toString();
        }
    }
}
