/// TLS for the public listener, whose certificate is reloaded when its files change. Start with `ListenerTls` and
/// `ListenerCertificate`. The certificates for connections between nodes are in `cluster.trust`.
package org.carrel.gateway.tls;
