/// Serves the requests that need no session: pages, REST calls, event streams, downloads and documents. Start with
/// `PageExchange` and `FileExchange`.
package org.carrel.gateway.pages;
