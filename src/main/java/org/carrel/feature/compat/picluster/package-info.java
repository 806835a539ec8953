/// The HTTP API of the older Raspberry Pi cluster, served by every node at the portal's address
/// (docs/guide/picluster.md). `PiClusterApi` has the routes, `PiClusterNodes` the data, and `PiClusterResponseFormat`
/// the JSON.
package org.carrel.feature.compat.picluster;
