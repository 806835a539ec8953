/// Tests the balancing of fronts in simulated time, as part of `carrel simulate`. Start with `FrontSimulation`, which
/// lists the invariants.
package org.carrel.feature.fronts.simulator;
