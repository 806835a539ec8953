package org.carrel.launch.engine;

import java.io.EOFException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.carrel.base.Loop;
import org.carrel.base.Trigger;
import org.carrel.domain.Excerpts;
import org.carrel.launch.inside.FrameSocket;
import org.carrel.launch.inside.InsideFrame;
import org.carrel.launch.inside.InsideFrame.Type;

/// The node's end of a session's control connection. Only the connection's own threads block on the socket, because
/// the session's user controls the other end.
final class ControlConnection implements AutoCloseable {
    private static final Duration SESSION_TIMEOUT = InsideFrame.HEARTBEAT_INTERVAL.multipliedBy(10);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);
    private static final int MAX_QUEUED_FRAMES = 256;
    private static final int MAX_REASON_LENGTH = 200;

    private final FrameSocket socket;
    private final BlockingQueue<InsideFrame> outgoing = new LinkedBlockingQueue<>(MAX_QUEUED_FRAMES);
    private final Map<Long, CompletableFuture<InsideFrame>> requests = new ConcurrentHashMap<>();
    private final AtomicLong requestNumbers = new AtomicLong();
    private final Loop writer = Loop.of("inside-control", InsideFrame.HEARTBEAT_INTERVAL, this::write);

    ControlConnection(FrameSocket socket, long logOffset) {
        this.socket = socket;
        outgoing.add(InsideFrame.of(Type.WELCOME, logOffset, List.of()));
        writer.start();
    }

    /// Returns the next frame that is not a reply.
    InsideFrame read() throws IOException {
        while (true) {
            InsideFrame frame = socket.read(InsideFrame.MAX_CONTROL_BYTES, SESSION_TIMEOUT);
            // Virtual threads are not preempted, so a session that never pauses would keep a carrier for itself.
            Thread.yield();
            if (frame.type() != Type.REPLY && frame.type() != Type.FAILURE) return frame;
            CompletableFuture<InsideFrame> request = requests.get(frame.number());
            if (request != null) request.complete(frame);
        }
    }

    void send(InsideFrame frame) {
        if (!outgoing.offer(frame)) close();
    }

    boolean isOpen() {
        return !socket.isClosed();
    }

    /// @throws EOFException if the connection closes before the reply arrives
    InsideFrame call(Type type, String... fields) throws IOException {
        InsideFrame request = InsideFrame.of(type, requestNumbers.incrementAndGet(), List.of(fields));
        if (request.data().length > InsideFrame.MAX_CONTROL_BYTES) throw new IOException("the request is too large");
        CompletableFuture<InsideFrame> pending = new CompletableFuture<>();
        requests.put(request.number(), pending);
        try {
            if (!isOpen()) throw connectionLost();
            send(request);
            InsideFrame reply = pending.get(REQUEST_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            if (reply.type() == Type.FAILURE)
                throw new IOException(Excerpts.printable(reply.field(0), MAX_REASON_LENGTH));
            return reply;
        } catch (ExecutionException _) {
            throw connectionLost();
        } catch (TimeoutException e) {
            throw new IOException("the session did not respond", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while waiting for the session", e);
        } finally {
            requests.remove(request.number());
        }
    }

    private static EOFException connectionLost() {
        return new EOFException("the connection to the session was lost");
    }

    private Trigger write() throws InterruptedException {
        InsideFrame frame = outgoing.poll(InsideFrame.HEARTBEAT_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
        try {
            socket.write(frame == null ? InsideFrame.of(Type.HEARTBEAT) : frame);
            return Trigger.NOW;
        } catch (IOException _) {
            socket.close();
            return Trigger.END;
        }
    }

    @Override
    public void close() {
        socket.close();
        writer.stop();
        requests.values().forEach(it -> it.completeExceptionally(new EOFException()));
    }
}
