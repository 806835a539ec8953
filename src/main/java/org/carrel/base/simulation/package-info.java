/// The framework that the simulators of clusters, pools and fronts share. Start with `Simulation`, which runs one
/// scenario in simulated time. A feature adds simulations through `SimulationProvider`.
package org.carrel.base.simulation;
