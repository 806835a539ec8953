/// Decides how nodes form a cluster, and how two clusters with the same key merge. Start with `ClusterFormation`,
/// which decides whether a node joins, founds a cluster, merges or waits.
package org.carrel.domain.membership;
