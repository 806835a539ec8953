package org.carrel.gateway;

import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.carrel.gateway.GatewayMetrics.Refusal;
import org.carrel.gateway.http1.RawRequest;
import org.carrel.gateway.http1.ReceivedHead;
import org.carrel.base.http.Answer;
import org.carrel.base.http.BodyTooLarge;
import org.carrel.base.http.Feed;
import org.carrel.base.http.Handler;
import org.carrel.base.http.Header;
import org.carrel.auth.identity.Identities.Identity;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A request answered by a handler of ours, on a virtual thread of its own; their number is bounded.
final class PageExchange implements Exchange, EventStream.Asked {
    private static final Logger log = LoggerFactory.getLogger(PageExchange.class);

    private final Client client;
    private final GatewayParts parts;
    private final ReceivedHead head;
    private final Identity identity;
    private final PageBody body;
    private final boolean isHead;
    private final boolean http11;
    private final AtomicBoolean waitsForContinue;
    private volatile @Nullable EventStream stream;
    private volatile boolean dismissed;
    private volatile boolean over;

    private PageExchange(Client client, RawRequest request, ReceivedHead head, Identity identity) {
        this.client = client;
        this.parts = client.loop().parts;
        this.head = head;
        this.identity = identity;
        this.isHead = request.isMethod("HEAD");
        this.http11 = request.isHttp11();
        this.waitsForContinue = new AtomicBoolean(request.expectsContinue() && request.hasBody());
        this.body = new PageBody(
                request.contentLength(),
                parts.limits.silences().body().toNanos(),
                () -> client.loop().run(client::resume));
        if (!request.hasBody()) body.end();
    }

    static void begin(Client client, RawRequest request, Decision.Page page) {
        GatewayParts parts = client.loop().parts;
        if (!parts.pageSlots.tryAcquire()) {
            parts.metrics.refused(Refusal.LIMIT);
            client.fail(503, "the server is handling too many requests; try again in a moment");
            return;
        }
        PageExchange exchange = new PageExchange(client, request, page.head(), page.identity());
        client.begin(exchange);
        PageRequest asked = new PageRequest(
                page.head(),
                page.identity(),
                exchange.body,
                parts.limits.sizes().pageBodyBytes(),
                exchange::sayContinue);
        Thread.ofVirtual().name("page-" + page.head().id()).start(() -> exchange.answer(asked, page.handler()));
    }

    private void answer(PageRequest asked, Handler handler) {
        Answer answer;
        try {
            answer = handler.answer(asked);
        } catch (BodyTooLarge tooLarge) {
            parts.metrics.refused(Refusal.LIMIT);
            answer = Answer.text(413, "413: " + tooLarge.getMessage() + "\n");
        } catch (PageBody.Unfinished unfinished) {
            answer = Answer.text(408, "408: " + unfinished.getMessage() + "\n");
        } catch (IOException | RuntimeException | Error broken) {
            answer = broke(broken);
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            answer = broke(stopped);
        } finally {
            parts.pageSlots.release();
        }
        switch (answer) {
            case Answer.Whole whole -> give(whole);
            case Answer.Events endless -> {
                Feed<Answer.Event> feed = endless.feed();
                EventStream events = new EventStream(client, parts, this, feed, http11);
                stream = events;
                if (dismissed) events.dismiss();
                if (over) feed.close();
                else events.run(isHead);
            }
        }
    }

    @Override
    public void give(Answer.Whole answer) {
        client.loop().run(() -> write(answer));
    }

    private Answer.Whole broke(Throwable cause) {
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
            bytes = Answers.whole(client.loop(), client.alloc(), answer, isHead, close);
        } catch (IllegalArgumentException unsound) {
            Answer.Whole instead = broke(unsound);
            bytes = Answers.whole(client.loop(), client.alloc(), instead, isHead, close);
        }
        client.answerBegins(answer.status());
        client.write(bytes);
        client.flush();
        ended(!handlerCloses);
    }

    /// The answer is written.
    @Override
    public void ended(boolean clear) {
        if (over) return;
        over = true;
        client.answered(clear);
    }

    @Override
    public boolean isOver() {
        return over;
    }

    private void sayContinue() {
        if (waitsForContinue.compareAndSet(true, false)) client.loop().run(this::writeContinue);
    }

    private void writeContinue() {
        if (over || client.isBodyRead()) return;
        client.write(Answers.goOn(client.alloc()));
        client.flush();
    }

    @Override
    public boolean wantsBody() {
        return body.hasRoom();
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
    }

    @Override
    public void abandon() {
        over = true;
        body.fail();
        EventStream open = stream;
        if (open != null) open.stop();
    }

    /// A page comes to its end; a stream would go on telling.
    @Override
    public void recheck() {
        if (!(identity instanceof Identity.Known known) || known.standing().holds()) return;
        dismissed = true;
        EventStream open = stream;
        if (open != null) open.dismiss();
    }

    @Override
    public boolean isEndless() {
        return stream != null;
    }
}
