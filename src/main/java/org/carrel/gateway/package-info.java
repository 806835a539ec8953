/// The data plane: one listener for the portal's pages and for the traffic of every session.
///
/// A request goes down through these classes, in this order:
///
/// 1. `Gateway` accepts the connection on an event loop. What a loop has for itself is its `GatewayWorker`.
/// 2. `ClientConnection` reads: `RequestReader` cuts heads and bodies, `RawRequest` says what a head means.
/// 3. `RequestRouter` decides: `ClientIdentity` knows who asks, `Addresses` where the address leads. The result is a
///    `RoutingDecision`, a value; nothing has been done yet.
/// 4. `ClientConnection` sees to it: `ResponseEncoder` for a reply, `PageExchange` for a page, `ReverseProxy` for a
/// session.
/// 5. `ReverseProxy` finds the `HeldLease` by which this user's traffic may go there, or has `PendingAdmission` ask.
/// 6. `ProxyExchange` takes an idle `UpstreamConnection` of the lease, or has `UpstreamDialer` open one, and sends the
/// request. `HeadRewriters` says how heads change on their way.
/// 7. `UpstreamConnection` reads the answer and writes it to the `GatewayClient`. After a 101 a `Relay` passes bytes
/// on. A large body is left to `SplicePipe` where it can be.
///
/// In HTTP/2 a `ClientStream` of a `MultiplexedConnection` stands where `ClientConnection` does. It may wait at the
/// `StreamGate` before step 3, and in the lease's `UpstreamQueue` in step 6.
///
/// What is written leaves with `DeferredFlushes`; `CoalescingSelectStrategy` says when the loop looks for events again.
///
/// Nobody knows who called: a class reports back by a small interface, its own `Caller` or `GatewayClient`. Nothing in
/// here blocks an event loop; what may block runs on virtual threads and comes back to its loop.
package org.carrel.gateway;
