/// The reverse proxy, which serves the portal and the traffic of all sessions on one listener. A request takes these
/// steps:
///
/// 1. `Gateway` accepts the connection on a Netty event loop. Each loop keeps its state in a `GatewayWorker`.
/// 2. `ClientConnection` reads the request. `RequestReader` splits heads from bodies, and `RawRequest` parses a head.
/// 3. `RequestRouter` gets the user from `ClientIdentity` and the destination from `Addresses`. It returns a
///    `RoutingDecision`, but does not act on it.
/// 4. `ClientConnection` uses `ResponseEncoder` for a direct reply, `PageExchange` for a page, `FileExchange` for a
///    document, or `ReverseProxy` for a session.
/// 5. `ReverseProxy` finds the user's `HeldLease` for the session, or requests a lease through `PendingAdmission`.
/// 6. `ProxyExchange` sends the request over an idle `UpstreamConnection` of the lease, or over a new one from
///    `UpstreamDialer`. `HeadRewriters` rewrites the headers.
/// 7. `UpstreamConnection` writes the response to the `GatewayClient`. A `Relay` takes over after status 101, and
///    `SplicePipe` moves large bodies where possible. `StaticResponse` takes over static text, to compress it.
///
/// In HTTP/2, a `ClientStream` of a `MultiplexedConnection` replaces `ClientConnection`. A stream may wait at the
/// `StreamGate` before step 3, and in the lease's `UpstreamQueue` in step 6.
///
/// `DeferredFlushes` flushes the writes, and `CoalescingSelectStrategy` decides when a loop polls for events again.
///
/// No class depends on its caller. It reports back through a small interface, such as `GatewayClient`. An event loop
/// must never block or take a lock that is held during I/O. Blocking work runs on a virtual thread, and returns its
/// result to the loop.
///
/// Steps 2 and 4 are in the package `client`, step 3 is in `routing`, and steps 5 to 7 are in `proxy`. `pages` serves
/// the requests that need no session. These packages build on `exchange`, `context` and `io`.
package org.carrel.gateway;
