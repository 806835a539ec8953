package org.carrel.gateway;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.EventLoop;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import org.carrel.cluster.transport.RemoteConnections;
import org.carrel.gateway.http1.Bytes;
import org.carrel.gateway.http1.RawRequest;
import org.carrel.gateway.http1.RawResponse;
import org.carrel.base.http.RequestId;

/// What one event loop lends to whoever handles a request on it: clock, buffers, names. So nothing on the way of a
/// request needs a lock. Only ever touched by that loop.
final class Loop {
    final EventLoop executor;
    final GatewayParts parts;
    final Transport transport;
    final RawResponse response;
    final Bytes out = new Bytes(4096);
    final LateFlushes lateFlushes;
    final Coalescing coalescing = new Coalescing();
    final SplicePipe splice = new SplicePipe();
    private final String idStart = HexFormat.of().formatHex(randomBytes());
    private final Optional<RemoteConnections> far;
    private RawRequest request;
    private byte[] answerHead = new byte[1024];
    private long ids;
    /// nanoseconds, as of the last tick; good enough for limits on silence
    long now = System.nanoTime();
    /// of all its streams that wait for a place
    int waitingHeadBytes;

    Loop(EventLoop executor, GatewayParts parts, Transport transport) {
        this.executor = executor;
        this.parts = parts;
        this.transport = transport;
        this.request = unparsed();
        this.response = new RawResponse(parts.limits.sizes().headFields());
        this.lateFlushes = new LateFlushes(executor);
        this.far = parts.trust.map(trust -> new RemoteConnections(executor, transport.tcp(), trust));
    }

    /// Updates `now`, for a timeout that is too short to start at the last tick. On an overloaded machine, that tick
    /// can be seconds ago.
    long exactNow() {
        now = System.nanoTime();
        return now;
    }

    /// Connections to sessions on other nodes. Whoever has leave to carry traffic there got it by the same key.
    RemoteConnections far() {
        return far.orElseThrow(() -> new IllegalStateException(
                "cannot reach a session on another node because this node has no cluster key"));
    }

    void end() {
        far.ifPresent(RemoteConnections::close);
        splice.close();
    }

    /// Where heads of requests are parsed, one after the other.
    RawRequest request() {
        return request;
    }

    /// The head that was parsed last stays; the next one is parsed elsewhere.
    RawRequest keepRequest() {
        RawRequest kept = request;
        request = unparsed();
        return kept;
    }

    RawRequest unparsed() {
        return new RawRequest(parts.limits.sizes().headFields());
    }

    /// Where the head of an answer is looked at; its content holds until the next answer on this loop.
    byte[] headArray(int length) {
        if (answerHead.length < length) answerHead = new byte[length * 2];
        return answerHead;
    }

    /// @return false when this loop has already ended
    boolean run(Runnable task) {
        try {
            executor.execute(task);
            return true;
        } catch (RejectedExecutionException ended) {
            return false;
        }
    }

    RequestId nextId() {
        return new RequestId(idStart + Long.toString(ids++, 36));
    }

    /// What was written into `out`, as one buffer with room for what may follow at once.
    ByteBuf takeOut(ByteBufAllocator allocator, int room) {
        return allocator.directBuffer(out.length() + room).writeBytes(out.array(), 0, out.length());
    }

    private static byte[] randomBytes() {
        byte[] bytes = new byte[5];
        new SecureRandom().nextBytes(bytes);
        return bytes;
    }
}
