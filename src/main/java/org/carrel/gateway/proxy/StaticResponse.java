package org.carrel.gateway.proxy;

import io.netty.buffer.ByteBuf;
import java.util.Optional;
import org.carrel.base.http.Answer;
import org.carrel.domain.kind.ProxyRules;
import org.carrel.gateway.context.CompressionCache;
import org.carrel.gateway.context.EventLoopContext;
import org.carrel.gateway.context.GatewayContext;
import org.carrel.gateway.exchange.BodyWriter;
import org.carrel.gateway.exchange.GatewayClient;
import org.carrel.gateway.exchange.ResponseEncoder;
import org.carrel.gateway.http1.ChunkTracker;
import org.carrel.gateway.http1.RawRequest;
import org.carrel.gateway.http1.RawResponse;
import org.carrel.gateway.http1.ResponseRewrite;
import org.carrel.gateway.http1.StaticText;
import org.carrel.gateway.routing.RoutingDecision;
import org.carrel.gateway.routing.SharedScripts;
import org.jspecify.annotations.Nullable;

/// Collects a static file from a session, and compresses it on a virtual thread. The client then receives the
/// compressed file, or a redirect to the file's address among the [SharedScripts].
final class StaticResponse implements ChunkTracker.Sink {
    /// A smaller script is not worth the second request after a redirect.
    private static final int MIN_SHARED_BYTES = 2048;

    private static final byte[] NOTHING = new byte[0];

    interface Listener {
        ResponseRewrite responseRewrite();

        void onResponseStart(int status);

        void onResponseWritten();
    }

    private final GatewayClient client;
    private final EventLoopContext loop;
    private final RoutingDecision.Proxy to;
    private final Listener listener;
    private final byte[] head;
    private final boolean isGzip;
    private final boolean isShared;
    private byte[] body;
    private int received;
    private CompressionCache.@Nullable Body entry;
    private @Nullable BodyWriter writer;
    private boolean compressing;
    private boolean closed;

    private StaticResponse(
            GatewayClient client, RoutingDecision.Proxy to, RawResponse response, boolean isShared, Listener listener) {
        this.client = client;
        this.loop = client.loop();
        this.to = to;
        this.listener = listener;
        this.head = response.copyHead();
        this.isGzip = response.fields().has("content-encoding");
        this.isShared = isShared;
        this.body = new byte[Math.toIntExact(response.contentLength())];
    }

    /// Returns empty if the response must be streamed unchanged.
    static Optional<StaticResponse> of(
            GatewayClient client, RoutingDecision.Proxy to, ProxyRules rules, RawResponse response, Listener listener) {
        if (to.isApiCall() || !StaticText.matches(response)) return Optional.empty();
        boolean isEncoded = response.fields().has("content-encoding");
        boolean mayShare = !rules.sharedScripts().isEmpty()
                && StaticText.isScript(response)
                && (!isEncoded
                        || response.fields().joinedValues("content-encoding").equals("gzip"));
        if (isEncoded && !mayShare) return Optional.empty();
        RawRequest request = client.request();
        GatewayContext parts = client.loop().parts;
        boolean isShared = mayShare && new SharedScripts(parts).includes(request, to, rules);
        if (isEncoded && !isShared || !StaticText.allowsGzip(request)) return Optional.empty();
        if (!parts.compression.reserve(to.lease().session(), response.contentLength())) return Optional.empty();
        return Optional.of(new StaticResponse(client, to, response, isShared, listener));
    }

    @Override
    public void data(ByteBuf in, int from, int length) {
        in.getBytes(from, body, received, length);
        received += length;
    }

    /// Starts the compression, after the whole body has arrived.
    void compress() {
        compressing = true;
        Thread.ofVirtual().name("compress-" + to.id()).start(() -> {
            try {
                entry = loop.parts.compression.compress(body, isGzip).orElse(null);
            } finally {
                loop.run(this::compressed);
            }
        });
    }

    private void compressed() {
        compressing = false;
        if (closed) close();
        else respond(loop.reparse(head));
    }

    private void respond(RawResponse response) {
        CompressionCache.Body file = entry;
        boolean close = client.isLastRequest();
        if (file != null && isShared && file.gzip.length >= MIN_SHARED_BYTES) {
            Answer.Whole redirect = new SharedScripts(loop.parts)
                    .redirect(client.request(), to, file.digest, StaticText.isLongLived(response));
            send(redirect.status(), ResponseEncoder.encode(loop, client.alloc(), redirect, false, close), NOTHING);
        } else if (file != null && file.gzip.length < body.length) {
            releaseBody();
            listener.responseRewrite().writeCompressed(response, close, file.gzip.length, loop.out);
            send(200, loop.copyOutput(client.alloc(), 0), file.gzip);
        } else {
            listener.responseRewrite().write(response, close, 0, loop.out);
            send(200, loop.copyOutput(client.alloc(), 0), body);
        }
    }

    private void send(int status, ByteBuf newHead, byte[] content) {
        writer = new BodyWriter(client, content, listener::onResponseWritten);
        listener.onResponseStart(status);
        client.write(newHead);
        clientWritable();
    }

    void clientWritable() {
        if (writer != null) writer.resume();
    }

    /// Stops the response. If a compression is running, its memory stays reserved until the compression ends.
    void close() {
        closed = true;
        if (compressing) return;
        if (writer != null) writer.stop();
        if (entry != null) entry.close();
        entry = null;
        releaseBody();
    }

    private void releaseBody() {
        loop.parts.compression.release(to.lease().session(), body.length);
        body = NOTHING;
    }
}
