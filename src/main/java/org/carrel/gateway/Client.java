package org.carrel.gateway;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import java.net.InetAddress;
import org.carrel.gateway.http1.RawRequest;

/// A client's connection, or one stream of it, as those see it who answer its requests. They read and write HTTP/1.1
/// in either case. Only ever touched by its event loop.
interface Client {
    Loop loop();

    ByteBufAllocator alloc();

    /// The address at its other end: the browser's, or the nearest proxy's.
    InetAddress peer();

    /// It is one of many streams, which a browser opens all at once.
    boolean isMultiplexed();

    /// Its request will be asked for again after others have been parsed on this loop.
    void keepRequest();

    /// The request that is being answered.
    RawRequest request();

    /// From now on its request is this exchange's.
    void begin(Exchange begun);

    boolean isServing(Exchange asked);

    /// An exchange that was waiting wants body bytes again.
    void resume();

    /// The whole of the request has been read.
    boolean isBodyRead();

    /// The connection can carry no other request behind the present one.
    boolean isLastRequest();

    /// To be called before the first byte of a final answer.
    void answerBegins(int status);

    /// Sent with the next flush. A head is written in one piece.
    void write(ByteBuf bytes);

    void flush();

    /// Flushes behind the batch of events that is being read: see `LateFlushes`.
    void flushLate();

    /// Passes on, behind what was written, bytes that wait unread in a socket: see `SplicePipe`.
    /// @return how many; none where they have to be framed or encrypted
    default long splice(Channel from, long most) {
        return 0;
    }

    /// Not too much waits for it. When that changes its exchange is told.
    boolean isWritable();

    /// The exchange has written its whole answer.
    /// @param keep the answer's own end is clear without closing
    void answered(boolean keep);

    /// Ends the request with a status when one can still be sent.
    void fail(int status, String why);

    /// Ends an answer that can't be completed, so that the client sees that it isn't whole.
    void cutOff();
}
