/// Forwards requests and WebSockets to sessions and published APIs. Start with `ReverseProxy` and `ProxyExchange`.
package org.carrel.gateway.proxy;
