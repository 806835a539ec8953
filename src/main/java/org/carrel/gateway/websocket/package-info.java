/// Tracks WebSocket frames after the handshake (RFC 6455, section 5), without channels or threads. Start with
/// `FrameTracker`.
package org.carrel.gateway.websocket;
