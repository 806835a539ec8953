/// Provides TCP ports for services that do not use HTTP, such as Rserve. Each client connection gets its own
/// connection to a replica, which may be on any node. Start with `FrontsFeature`.
///
/// 1. `Front` rejects a client if its address is not allowed or the front is full.
/// 2. `ConnectionBalancer` picks the ready replica with the fewest connections from this front. If all replicas are
///    full, clients wait in order of arrival until they time out.
/// 3. `FrontConnection` connects to the replica under a lease, through the peer port if necessary.
/// 4. `QapStream` forwards bytes unchanged, but blocks commands that would shut down the server.
@org.jspecify.annotations.NullMarked
package org.carrel.feature.fronts;
