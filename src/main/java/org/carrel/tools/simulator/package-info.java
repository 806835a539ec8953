/// Implements `carrel simulate`, which runs whole clusters on one thread with the real classes of `domain`. A seed
/// determines each scenario and its faults. Start with `ClusterSimulation` and `ClusterInvariants`.
package org.carrel.tools.simulator;
