/// The cluster key, each node's identity and certificate, and the mutual TLS that proves membership. Start with
/// `ClusterTrust`.
@org.jspecify.annotations.NullMarked
package org.carrel.cluster.trust;
