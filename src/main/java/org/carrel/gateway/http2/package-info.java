/// HTTP/2 toward browsers, without a word about where requests go. Source: RFC 9113 and, for fields, RFC 7541.
///
/// Begin at `ServerConnection`, which keeps the states of a connection's streams. Netty cuts frames and decodes
/// fields; `RequestFields` makes of those the head that an HTTP/1.1 client would have sent, and `IncomingBody` holds
/// what
/// follows it. `ResponseFramer` makes of an HTTP/1.1 answer what a `ServerStream` sends, in turn with the others
/// (`SendScheduler`), through one `FrameWriter`.
package org.carrel.gateway.http2;
