package org.carrel.gateway.exchange;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import java.net.InetAddress;
import org.carrel.gateway.context.EventLoopContext;
import org.carrel.gateway.http1.RawRequest;

/// A common interface for an HTTP/1.1 connection and an HTTP/2 stream. Request handlers read and write HTTP/1.1 syntax
/// in both cases. Only the client's event loop may call these methods.
public interface GatewayClient {
    EventLoopContext loop();

    ByteBufAllocator alloc();

    /// Returns the remote address, which belongs to the browser or the nearest proxy.
    InetAddress peer();

    /// Returns whether this is an HTTP/2 stream. Browsers open many such streams at once.
    boolean isMultiplexed();

    /// Retains the parsed request, so that it stays available after the event loop has parsed other requests.
    void retainRequest();

    /// Returns the request that is being handled.
    RawRequest request();

    /// Assigns the current request to the exchange.
    void startExchange(Exchange exchange);

    boolean isServing(Exchange exchange);

    /// Resumes delivering the request body to an exchange that had paused it.
    void resume();

    /// Returns whether the whole request has been read.
    boolean isBodyRead();

    /// Returns whether the connection will close after the current request.
    boolean isLastRequest();

    /// Must be called before the first byte of a final response is written.
    void onResponseStart(int status);

    /// Queues bytes for the next flush. A response head must be written in a single call.
    void write(ByteBuf bytes);

    void flush();

    /// Flushes after the current batch of I/O events. See `DeferredFlushes`.
    void flushLate();

    /// Moves unread bytes directly from the socket `from` to the client; see `SplicePipe`. The bytes follow all
    /// earlier writes.
    /// @return the number of bytes moved, which is 0 if the client's connection needs framing or encryption
    default long splice(Channel from, long maxBytes) {
        return 0;
    }

    /// Returns whether the write buffer has space. The exchange is notified when this changes.
    boolean isWritable();

    /// Signals that the exchange has written its complete response.
    /// @param keepAlive whether the client can detect the end of the response without the connection closing
    void onResponseComplete(boolean keepAlive);

    /// Fails the request, with an error status if the response has not started yet.
    void fail(int status, String reason);

    /// Aborts the response in a way that lets the client detect that the response is incomplete.
    void abort();
}
