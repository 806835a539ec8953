package org.carrel.gateway.pages;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Answer.Event;
import org.carrel.base.http.Feed;
import org.carrel.gateway.context.GatewayContext;
import org.carrel.gateway.context.GatewayMetrics.Refusal;
import org.carrel.gateway.exchange.GatewayClient;
import org.carrel.gateway.exchange.ResponseEncoder;

/// Streams server-sent events from a feed to a browser, until the feed ends or the browser disconnects. A virtual
/// thread reads the feed. If the browser is slow, the thread pauses, and the feed can skip events that become outdated
/// meanwhile.
///
/// Each event is `event: <name>`, `data: <line>` and an empty line (HTML standard, section 9.2). After 15 seconds
/// without an event, the stream sends a comment line.
final class EventStream {
    private static final Duration KEEPALIVE_INTERVAL = Duration.ofSeconds(15);
    /// Tells the browser that the user was signed out. If the stream simply ended, the browser would reconnect
    /// after three seconds.
    private static final Event SIGNED_OUT = new Event("out", "{}");

    /// The exchange for which this stream is the response.
    interface Responder {
        /// Returns whether the exchange has ended, so that nothing more may be written.
        boolean isOver();

        /// Sends an ordinary response instead of a stream.
        void respond(Answer.Whole answer);

        /// @param keepAlive whether the connection can be reused, which requires that the client can detect the
        ///     end of the response
        void ended(boolean keepAlive);
    }

    private final GatewayClient client;
    private final GatewayContext parts;
    private final Responder exchange;
    private final Feed<Event> feed;
    private final boolean chunked;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private boolean full;
    private boolean stopped;
    private volatile boolean signedOut;

    /// @param chunked whether the browser supports chunked encoding; otherwise, closing the connection ends the
    ///     stream
    EventStream(GatewayClient client, GatewayContext parts, Responder exchange, Feed<Event> feed, boolean chunked) {
        this.client = client;
        this.parts = parts;
        this.exchange = exchange;
        this.feed = feed;
        this.chunked = chunked;
    }

    /// Sends events, and blocks until the stream ends.
    void run(boolean headOnly) {
        if (!parts.eventSlots.tryAcquire()) {
            parts.metrics.countRefusal(Refusal.LIMIT);
            feed.close();
            exchange.respond(Answer.text(503, "503: the server has too many open event streams\n"));
            return;
        }
        try (feed) {
            client.loop().run(this::writeHead);
            if (headOnly) return;
            pump();
            if (signedOut) send(text(SIGNED_OUT));
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        } finally {
            parts.eventSlots.release();
            client.loop().run(() -> end(headOnly));
        }
    }

    private void pump() throws InterruptedException {
        while (awaitWritable()) {
            Optional<Event> event = feed.next(KEEPALIVE_INTERVAL);
            if (event.isPresent()) send(text(event.get()));
            else if (feed.ended()) return;
            else send(": still here\n\n");
        }
    }

    /// @return false if the stream was stopped, for example because the browser disconnected
    private boolean awaitWritable() throws InterruptedException {
        lock.lock();
        try {
            while (full && !stopped) changed.await();
            return !stopped;
        } finally {
            lock.unlock();
        }
    }

    private static String text(Event event) {
        StringBuilder text = new StringBuilder();
        if (!event.name().isEmpty())
            text.append("event: ").append(oneLine(event.name())).append('\n');
        event.data()
                .lines()
                .forEach(line -> text.append("data: ").append(oneLine(line)).append('\n'));
        if (event.data().isEmpty()) text.append("data: \n");
        return text.append('\n').toString();
    }

    private static String oneLine(String text) {
        return text.replace('\r', ' ').replace('\n', ' ');
    }

    private void send(String text) {
        byte[] bytes = text.getBytes(UTF_8);
        updateState(true, false);
        client.loop().run(() -> write(bytes));
    }

    private void writeHead() {
        if (exchange.isOver()) return;
        client.onResponseStart(200);
        boolean close = !chunked || client.isLastRequest();
        client.write(ResponseEncoder.eventStreamHead(client.loop(), client.alloc(), chunked, close));
        client.flush();
    }

    private void write(byte[] bytes) {
        if (exchange.isOver()) return;
        ByteBuf out = client.alloc().directBuffer(bytes.length + 16);
        if (chunked) out.writeBytes((Integer.toHexString(bytes.length) + "\r\n").getBytes(UTF_8));
        out.writeBytes(bytes);
        if (chunked) out.writeByte('\r').writeByte('\n');
        client.write(out);
        client.flush();
        clientWritable();
    }

    private void end(boolean headOnly) {
        if (exchange.isOver()) return;
        if (chunked && !headOnly) {
            client.write(client.alloc().directBuffer(8).writeBytes("0\r\n\r\n".getBytes(UTF_8)));
        }
        client.flush();
        exchange.ended(chunked);
    }

    /// Updates the back-pressure state. Called on the event loop.
    void clientWritable() {
        updateState(!client.isWritable(), false);
    }

    /// Ends the stream because the user is no longer authenticated.
    void endAsSignedOut() {
        signedOut = true;
        stop();
    }

    /// Stops the stream because the browser has disconnected or the gateway is closing. Closing the feed wakes the
    /// thread that reads it. That call may block on a lock, so it runs outside the event loop.
    void stop() {
        updateState(false, true);
        Thread.ofVirtual().name("close-feed").start(feed::close);
    }

    private void updateState(boolean isFull, boolean isStopped) {
        lock.lock();
        try {
            full = isFull;
            stopped |= isStopped;
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }
}
