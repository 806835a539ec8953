/// Whole clusters and pools in one thread, from seeds, with everything that goes wrong in them, around the very classes
/// of `domain`. `ClusterSimulation` is a cluster, `ClusterInvariants` says what must hold; `carrel simulate` runs it.
package org.carrel.tools.simulator;
