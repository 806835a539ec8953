package org.carrel.gateway.pages;

import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.carrel.auth.identity.Identities.Identity;
import org.carrel.base.http.Answer;
import org.carrel.base.http.BodyTooLargeException;
import org.carrel.base.http.Feed;
import org.carrel.base.http.Handler;
import org.carrel.base.http.Header;
import org.carrel.gateway.context.GatewayContext;
import org.carrel.gateway.context.GatewayMetrics.Refusal;
import org.carrel.gateway.exchange.Exchange;
import org.carrel.gateway.exchange.GatewayClient;
import org.carrel.gateway.exchange.ResponseEncoder;
import org.carrel.gateway.http1.RawRequest;
import org.carrel.gateway.http1.ReceivedHead;
import org.carrel.gateway.routing.RoutingDecision;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs one of Carrel's own request handlers on a virtual thread. The number of concurrent page exchanges is limited.
public final class PageExchange implements Exchange, EventStream.Responder {
    private static final Logger log = LoggerFactory.getLogger(PageExchange.class);

    private final GatewayClient client;
    private final GatewayContext parts;
    private final ReceivedHead head;
    private final Identity identity;
    private final PageBody body;
    private final AccessRecheck access = new AccessRecheck();
    private final boolean isHead;
    private final boolean http11;
    private final AtomicBoolean waitsForContinue;
    private volatile @Nullable EventStream stream;
    private volatile @Nullable DownloadStream download;
    private volatile boolean signedOut;
    private volatile boolean over;

    private PageExchange(GatewayClient client, RawRequest request, ReceivedHead head, Identity identity) {
        this.client = client;
        this.parts = client.loop().parts;
        this.head = head;
        this.identity = identity;
        this.isHead = request.isMethod("HEAD");
        this.http11 = request.isHttp11();
        this.waitsForContinue = new AtomicBoolean(request.expectsContinue() && request.hasBody());
        this.body = new PageBody(
                request.contentLength(),
                parts.limits.timeouts().body().toNanos(),
                access,
                () -> client.loop().run(client::resume));
        if (!request.hasBody()) body.end();
        if (identity instanceof Identity.Known known) access.add(known.credentialStatus()::isValid);
    }

    public static void start(GatewayClient client, RawRequest request, RoutingDecision.Page page) {
        GatewayContext parts = client.loop().parts;
        if (!parts.pageSlots.tryAcquire()) {
            parts.metrics.countRefusal(Refusal.LIMIT);
            client.fail(503, "the server is handling too many requests; try again in a moment");
            return;
        }
        PageExchange exchange = new PageExchange(client, request, page.head(), page.identity());
        client.startExchange(exchange);
        PageRequest pageRequest = new PageRequest(
                page.head(),
                page.identity(),
                exchange.access,
                exchange.body,
                parts.limits.sizes().pageBodyBytes(),
                exchange::sendContinue);
        Thread.ofVirtual()
                .name("page-" + page.head().id())
                .start(() -> exchange.runHandler(pageRequest, page.handler()));
    }

    private void runHandler(PageRequest pageRequest, Handler handler) {
        Answer answer;
        try {
            answer = answerUnlessRevoked(pageRequest, handler);
            // A download keeps its slot, so that the limit on pages also limits the memory for downloads.
            if (answer instanceof Answer.Download file) send(file);
        } catch (BodyTooLargeException tooLarge) {
            parts.metrics.countRefusal(Refusal.LIMIT);
            answer = Answer.text(413, "413: " + tooLarge.getMessage() + "\n");
        } catch (PageBody.IncompleteBodyException unfinished) {
            answer = Answer.text(408, "408: " + unfinished.getMessage() + "\n");
        } catch (IOException | RuntimeException | Error broken) {
            answer = internalError(broken);
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            answer = internalError(stopped);
        } finally {
            parts.pageSlots.release();
        }
        switch (answer) {
            case Answer.Whole whole -> respond(whole);
            case Answer.Download _ -> {}
            case Answer.File file -> client.loop().run(() -> passToFileServer(file));
            case Answer.Events endless -> {
                Feed<Answer.Event> feed = endless.feed();
                EventStream events = new EventStream(client, parts, this, feed, http11);
                stream = events;
                if (signedOut) events.endAsSignedOut();
                if (over) feed.close();
                else events.run(isHead);
            }
        }
    }

    /// A handler would report the failed read as a problem with its storage or with the uploaded file.
    private Answer answerUnlessRevoked(PageRequest request, Handler handler) throws IOException, InterruptedException {
        try {
            Answer answer = handler.answer(request);
            if (!access.isRevoked() || !(answer instanceof Answer.Whole)) return answer;
        } catch (IOException | UncheckedIOException failed) {
            if (!access.isRevoked()) throw failed;
        }
        return Answer.text(403, "403: your permissions changed while the request was in progress\n");
    }

    private void send(Answer.Download file) {
        DownloadStream sending = new DownloadStream(client, this, file, access, http11);
        download = sending;
        if (over || signedOut) sending.stop();
        try {
            sending.send(isHead);
        } catch (IOException | RuntimeException failure) {
            if (!sending.isStopped())
                log.warn("could not send download path={} request={}", head.path(), head.id(), failure);
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    private void passToFileServer(Answer.File file) {
        if (over) return;
        over = true;
        FileExchange.start(client, client.request(), file.onlyWhile(access::isAllowed));
    }

    private void stopDownload() {
        DownloadStream sending = download;
        if (sending != null) sending.stop();
    }

    @Override
    public void respond(Answer.Whole answer) {
        client.loop().run(() -> write(answer));
    }

    private Answer.Whole internalError(Throwable cause) {
        log.error("could not serve page method={} path={} request={}", head.method(), head.path(), head.id(), cause);
        return Answer.text(
                500, "500: internal server error. For details, search the server log for request " + head.id() + ".\n");
    }

    private void write(Answer.Whole answer) {
        if (over) return;
        ByteBuf bytes;
        boolean handlerCloses = answer.headers().contains(new Header("Connection", "close"));
        boolean close = !handlerCloses && (client.isLastRequest() || !client.isBodyRead());
        try {
            bytes = ResponseEncoder.encode(client.loop(), client.alloc(), answer, isHead, close);
        } catch (IllegalArgumentException invalid) {
            Answer.Whole instead = internalError(invalid);
            bytes = ResponseEncoder.encode(client.loop(), client.alloc(), instead, isHead, close);
        }
        client.onResponseStart(answer.status());
        client.write(bytes);
        client.flush();
        ended(!handlerCloses);
    }

    /// Completes the exchange after the response has been written.
    @Override
    public void ended(boolean keepAlive) {
        if (over) return;
        over = true;
        client.onResponseComplete(keepAlive);
    }

    @Override
    public boolean isOver() {
        return over;
    }

    private void sendContinue() {
        if (waitsForContinue.compareAndSet(true, false)) client.loop().run(this::writeContinue);
    }

    private void writeContinue() {
        if (over || client.isBodyRead()) return;
        client.write(ResponseEncoder.continueResponse(client.alloc()));
        client.flush();
    }

    @Override
    public boolean wantsBody() {
        return body.hasCapacity();
    }

    @Override
    public boolean takesFraming() {
        return false;
    }

    @Override
    public void body(ByteBuf part) {
        body.put(part);
        part.release();
    }

    @Override
    public void bodyEnded() {
        body.end();
    }

    @Override
    public void clientWritable() {
        EventStream open = stream;
        if (open != null) open.clientWritable();
        DownloadStream sending = download;
        if (sending != null) sending.clientWritable();
    }

    @Override
    public void abandon() {
        over = true;
        body.fail();
        stopDownload();
        EventStream open = stream;
        if (open != null) open.stop();
    }

    /// Ends an event stream or a download if the user's credential is no longer valid. This also reaches a
    /// response that sends nothing, for which `AccessRecheck` does not run.
    @Override
    public void recheck() {
        if (!(identity instanceof Identity.Known known)
                || known.credentialStatus().isValid()) return;
        signedOut = true;
        stopDownload();
        EventStream open = stream;
        if (open != null) open.endAsSignedOut();
    }

    @Override
    public boolean isEndless() {
        return stream != null;
    }
}
