/// Carrel's blocking HTTP client. `HttpExchange` performs one request. `OutboundHttp` calls services outside the
/// cluster through the machine's HTTP proxy.
package org.carrel.base.http.client;
