/// Tests the decisions of pools against a simulated cloud, as part of `carrel simulate`. Start with `PoolSimulation`
/// and `PoolInvariants`.
package org.carrel.feature.pools.simulator;
