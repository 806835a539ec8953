package org.carrel.gateway.pages;

import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.util.Optional;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Header;
import org.carrel.gateway.context.GatewayContext;
import org.carrel.gateway.context.GatewayMetrics.Refusal;
import org.carrel.gateway.exchange.BodyWriter;
import org.carrel.gateway.exchange.Exchange;
import org.carrel.gateway.exchange.GatewayClient;
import org.carrel.gateway.exchange.ResponseEncoder;
import org.carrel.gateway.files.ByteRange;
import org.carrel.gateway.files.FileErrors;
import org.carrel.gateway.files.FileRequest;
import org.carrel.gateway.files.FileResponse;
import org.carrel.gateway.files.ServedFile;
import org.carrel.gateway.http1.RawRequest;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends a file of a document or a pin (docs/adr/0111). A request for a cached file stays on the event loop.
public final class FileExchange implements Exchange {
    private static final Logger log = LoggerFactory.getLogger(FileExchange.class);

    private final GatewayClient client;
    private final GatewayContext parts;
    private final FileRequest request;
    private @Nullable ServedFile file;
    private @Nullable BodyWriter fromMemory;
    private @Nullable DiskWriter fromDisk;
    private boolean over;

    private FileExchange(GatewayClient client, FileRequest request) {
        this.client = client;
        this.parts = client.loop().parts;
        this.request = request;
    }

    public static void start(GatewayClient client, RawRequest raw, Answer.File target) {
        FileRequest request = new FileRequest(raw, target);
        FileExchange exchange = new FileExchange(client, request);
        client.startExchange(exchange);
        if (!request.isHead && !raw.isMethod("GET")) exchange.reply(FileErrors.wrongMethod(request));
        else exchange.parts.files.openCached(request).ifPresentOrElse(exchange::respond, exchange::startLookup);
    }

    private void startLookup() {
        if (parts.fileLookups.tryAcquire(request.target.tree().item())) {
            Thread.ofVirtual().name("file-lookup").start(this::lookUp);
            return;
        }
        parts.metrics.countRefusal(Refusal.LIMIT);
        client.fail(503, "the server is handling too many requests; try again in a moment");
    }

    private void lookUp() {
        Runnable next = () -> reply(FileErrors.unavailable(request));
        try {
            Optional<ServedFile> found = parts.files.open(request);
            next = () -> found.ifPresentOrElse(this::respondIfAllowed, () -> reply(FileErrors.notFound(request)));
        } catch (IOException | RuntimeException failed) {
            log.warn("could not open published files cause=\"{}\"", failed.toString());
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        } finally {
            parts.fileLookups.release(request.target.tree().item());
            client.loop().run(next);
        }
    }

    /// The lookup may have waited a long time for another node.
    private void respondIfAllowed(ServedFile found) {
        if (!over && request.target.isAllowed().getAsBoolean()) respond(found);
        else {
            found.close();
            reply(FileErrors.revoked(request));
        }
    }

    private void respond(ServedFile found) {
        file = found;
        switch (FileResponse.of(request, found, parts.pages)) {
            case FileResponse.Reply(var answer) -> reply(answer);
            case FileResponse.Content(int status, var headers, var range) -> {
                client.onResponseStart(status);
                client.write(ResponseEncoder.head(client, status, headers, range.length()));
                if (request.isHead || range.length() == 0) finish();
                else if (!over) writeBody(found, range);
            }
        }
    }

    private void writeBody(ServedFile found, ByteRange range) {
        if (found.content.isPresent()) fromMemory = new BodyWriter(client, found.content.get(), range, this::finish);
        else fromDisk = new DiskWriter(client, found.path, range, request.target.isAllowed(), this::finish);
        clientWritable();
    }

    private void reply(Answer.Whole answer) {
        if (over) return;
        abandon();
        for (Header header : request.target.headers()) answer = answer.with(header.name(), header.value());
        ResponseEncoder.reply(client, request.isHead, answer);
    }

    private void finish() {
        abandon();
        client.flush();
        client.onResponseComplete(true);
    }

    @Override
    public void clientWritable() {
        if (fromMemory != null) fromMemory.resume();
        if (fromDisk != null) fromDisk.resume();
    }

    @Override
    public void abandon() {
        if (over) return;
        over = true;
        if (fromMemory != null) fromMemory.stop();
        if (fromDisk != null) fromDisk.stop();
        if (file != null) file.close();
    }

    @Override
    public void recheck() {
        if (request.target.isAllowed().getAsBoolean()) return;
        if (file == null) reply(FileErrors.revoked(request));
        else client.abort();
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
}
