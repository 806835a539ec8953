package org.carrel.gateway.context;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.EventLoop;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import org.carrel.base.RandomBytes;
import org.carrel.base.http.RequestId;
import org.carrel.gateway.http1.BadMessageException;
import org.carrel.gateway.http1.ByteArrayBuilder;
import org.carrel.gateway.http1.RawRequest;
import org.carrel.gateway.http1.RawResponse;
import org.carrel.gateway.io.CoalescingSelectStrategy;
import org.carrel.gateway.io.DeferredFlushes;
import org.carrel.gateway.io.SplicePipe;
import org.carrel.gateway.io.Transport;
import org.carrel.peer.transport.ContentTunnel;
import org.carrel.peer.transport.RemoteConnections;
import org.jspecify.annotations.Nullable;

/// The clock, buffers and request ID generator that the requests on one event loop share. Only that event loop uses
/// them, so request handling needs no locks.
public final class EventLoopContext {
    public final EventLoop executor;
    public final GatewayContext parts;
    public final Transport transport;
    public final RawResponse response;
    public final ByteArrayBuilder out = new ByteArrayBuilder(4096);
    public final DeferredFlushes deferredFlushes;
    public final CoalescingSelectStrategy coalescing = new CoalescingSelectStrategy();
    public final SplicePipe splice = new SplicePipe();
    private final String idPrefix = RandomBytes.hex(5);
    private final Optional<RemoteConnections> remote;
    private @Nullable ContentTunnel contentTunnel;
    private RawRequest request;
    private byte[] responseHead = new byte[1024];
    private long ids;
    /// The `System.nanoTime` at the event loop's last timer tick. This value is precise enough for inactivity
    /// timeouts. An idle event loop has no ticks, so each new connection or lease must call [#exactNow].
    public long now = System.nanoTime();
    /// The total size of the request heads of this loop's queued HTTP/2 streams.
    public int waitingHeadBytes;

    public EventLoopContext(EventLoop executor, GatewayContext parts, Transport transport) {
        this.executor = executor;
        this.parts = parts;
        this.transport = transport;
        this.request = newRequest();
        this.response = new RawResponse(parts.limits.sizes().headFields());
        this.deferredFlushes = new DeferredFlushes(executor);
        this.remote = parts.trust.map(trust -> new RemoteConnections(executor, transport.tcp(), trust));
    }

    /// Sets `now` to the current time and returns it. Use this method to start a short timeout. Otherwise, `now`
    /// holds the time of the last timer tick, which can be seconds old on an overloaded machine.
    public long exactNow() {
        now = System.nanoTime();
        return now;
    }

    /// Returns the connections to sessions on other nodes, and fails if this node has no cluster key. A caller that
    /// holds a lease for a remote session is safe, because getting that lease also requires the key.
    public RemoteConnections remote() {
        return remote.orElseThrow(() -> new IllegalStateException(
                "cannot reach a session on another node because this node has no cluster key"));
    }

    public ContentTunnel contentTunnel() {
        if (contentTunnel == null)
            contentTunnel = new ContentTunnel(executor, transport.tcp(), parts.trust.orElseThrow());
        return contentTunnel;
    }

    public void end() {
        if (contentTunnel != null) contentTunnel.close();
        remote.ifPresent(RemoteConnections::close);
        splice.close();
    }

    /// Returns the reusable object into which request heads are parsed.
    public RawRequest request() {
        return request;
    }

    /// Gives the last parsed request to the caller, and allocates a new object for the next request.
    public RawRequest detachRequest() {
        RawRequest kept = request;
        request = newRequest();
        return kept;
    }

    public RawRequest newRequest() {
        return new RawRequest(parts.limits.sizes().headFields());
    }

    /// Returns the reusable buffer for parsing a response head. The next response on this event loop overwrites the
    /// buffer.
    public byte[] headArray(int length) {
        if (responseHead.length < length) responseHead = new byte[length * 2];
        return responseHead;
    }

    /// Parses the result of `RawResponse.copyHead` into the reusable response object.
    public RawResponse reparse(byte[] head) {
        try {
            response.parse(head, head.length);
            return response;
        } catch (BadMessageException impossible) {
            throw new IllegalStateException(
                    "internal error: could not parse response headers that were accepted earlier", impossible);
        }
    }

    /// @return false if the event loop has shut down
    public boolean run(Runnable task) {
        try {
            executor.execute(task);
            return true;
        } catch (RejectedExecutionException ended) {
            return false;
        }
    }

    public RequestId nextId() {
        return new RequestId(idPrefix + Long.toString(ids++, 36));
    }

    /// Copies the content of `out` into a new buffer, with `extraCapacity` spare bytes for data that follows.
    public ByteBuf copyOutput(ByteBufAllocator allocator, int extraCapacity) {
        return allocator.directBuffer(out.length() + extraCapacity).writeBytes(out.array(), 0, out.length());
    }
}
