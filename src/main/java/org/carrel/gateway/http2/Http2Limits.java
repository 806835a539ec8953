package org.carrel.gateway.http2;

/// The fixed limits of an HTTP/2 connection from a client. Source: RFC 9113 10.5.
public final class Http2Limits {
    /// The maximum number of concurrent streams.
    public static final int MAX_STREAMS = 128;

    /// The maximum burst of frames that cause work but no HTTP response. Stream resets by either side, refused
    /// requests, settings, pings and empty DATA frames all count.
    ///
    /// The limit must be generous, because a browser resets all of a page's streams when the user leaves the page.
    public static final int MAX_OVERHEAD_FRAMES = 1000;

    private static final int OVERHEAD_FRAMES_PER_SECOND = 50;
    static final long NANOS_PER_OVERHEAD_FRAME = 1_000_000_000 / OVERHEAD_FRAMES_PER_SECOND;

    /// The flow control window for all data that the connection receives. The server replenishes this window as
    /// soon as bytes arrive, so that one stalled upload does not block other uploads. Each stream has a separate
    /// window, which limits the stream's buffered data.
    static final int RECEIVE_WINDOW = 4 * 1024 * 1024;

    private Http2Limits() {}
}
