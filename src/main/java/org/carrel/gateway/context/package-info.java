/// The settings, limits, metrics and caches that requests share. `GatewayContext` serves the whole gateway, and
/// `EventLoopContext` serves one event loop.
package org.carrel.gateway.context;
