/// Parses HTTP/1 heads strictly, tracks body framing, and rewrites headers. The code works on bytes and uses no
/// channels or threads. Start with `RawRequest` and `RequestRewrite`.
package org.carrel.gateway.http1;
