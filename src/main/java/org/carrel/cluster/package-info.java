/// The interfaces through which other packages use the cluster. Start with `Nodes` and `Node`, whose operations are
/// the same for a local and a remote node. A standalone node is a cluster of one.
package org.carrel.cluster;
