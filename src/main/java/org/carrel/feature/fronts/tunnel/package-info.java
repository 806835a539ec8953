/// A port of this machine that leads through any HTTP proxy to a service behind a Carrel's public listener.
///
/// ```
/// program -> Tunnel (local port) -> FarEnd: proxy? TLS? token -> WebSocketStream -> gateway, /rserve/<app> -> R
/// ```
@org.jspecify.annotations.NullMarked
package org.carrel.feature.fronts.tunnel;
