/// The HTTP API of the older Raspberry Pi cluster, served by every node at the portal's address
/// (docs/guide/picluster.md). `PiClusterFace` has the routes, `NodeTable` the data, and `ResponseFormat` the JSON.
package org.carrel.feature.compat.picluster;
