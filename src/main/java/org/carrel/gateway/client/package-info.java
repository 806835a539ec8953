/// Reads requests from clients, and passes each request to its handler. Start with `ClientConnection` for HTTP/1.1, and
/// with `MultiplexedConnection` for HTTP/2.
package org.carrel.gateway.client;
