/// Implements HTTP/2 for browsers (RFC 9113 and RFC 7541), independently of routing. Start with `ServerConnection`,
/// which tracks the state of a connection's streams.
///
/// Netty splits frames and decodes header fields. `RequestFields` converts the fields to an HTTP/1.1 head, and
/// `IncomingBody` holds the body. `ResponseFramer` converts an HTTP/1.1 response for a `ServerStream`, and
/// `SendScheduler` lets the streams take turns on one `FrameWriter`.
package org.carrel.gateway.http2;
