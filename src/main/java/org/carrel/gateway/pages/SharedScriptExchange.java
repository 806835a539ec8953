package org.carrel.gateway.pages;

import io.netty.buffer.ByteBuf;
import java.util.List;
import org.carrel.base.http.Header;
import org.carrel.gateway.context.CompressionCache;
import org.carrel.gateway.exchange.BodyWriter;
import org.carrel.gateway.exchange.Exchange;
import org.carrel.gateway.exchange.GatewayClient;
import org.carrel.gateway.exchange.ResponseEncoder;
import org.carrel.gateway.routing.SharedScripts;

/// Sends one of the [SharedScripts] from the cache. No header comes from a session, because browsers reuse the
/// response in other sessions.
public final class SharedScriptExchange implements Exchange {
    private static final List<Header> HEADERS = List.of(
            new Header("Content-Type", SharedScripts.CONTENT_TYPE),
            new Header("Content-Encoding", "gzip"),
            new Header("Vary", "Accept-Encoding"),
            new Header("Cache-Control", "private, max-age=31536000, immutable"),
            new Header("X-Content-Type-Options", "nosniff"));

    private final GatewayClient client;
    private final CompressionCache.Body script;
    private final BodyWriter writer;

    private SharedScriptExchange(GatewayClient client, CompressionCache.Body script) {
        this.client = client;
        this.script = script;
        this.writer = new BodyWriter(client, script.gzip, this::finish);
    }

    /// @param script an open entry, which the exchange closes
    public static void start(GatewayClient client, CompressionCache.Body script) {
        SharedScriptExchange exchange = new SharedScriptExchange(client, script);
        client.startExchange(exchange);
        client.onResponseStart(200);
        client.write(ResponseEncoder.head(client, 200, HEADERS, script.gzip.length));
        exchange.writer.resume();
    }

    private void finish() {
        script.close();
        client.onResponseComplete(true);
    }

    @Override
    public void clientWritable() {
        writer.resume();
    }

    @Override
    public void abandon() {
        writer.stop();
        script.close();
    }

    @Override
    public boolean wantsBody() {
        return false;
    }

    @Override
    public boolean takesFraming() {
        return false;
    }

    @Override
    public void body(ByteBuf part) {
        part.release();
    }

    /// Does nothing, because the session had finished sending this script while the user had access.
    @Override
    public void recheck() {}
}
