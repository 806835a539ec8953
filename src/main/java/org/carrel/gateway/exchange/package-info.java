/// The types through which a client connection and the handler of its request work together. Start with `Exchange` and
/// `GatewayClient`.
package org.carrel.gateway.exchange;
