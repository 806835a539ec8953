/// Forwards a local port to a service behind a remote Carrel's public port, through an HTTP proxy if necessary. Start
/// with `Tunnel`, which accepts local connections. `RemoteFront` handles the proxy, TLS and the token, and opens a
/// `WebSocketStream` to the gateway's `/rserve/<app>`.
@org.jspecify.annotations.NullMarked
package org.carrel.feature.fronts.tunnel;
