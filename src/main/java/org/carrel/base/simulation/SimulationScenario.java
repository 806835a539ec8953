package org.carrel.base.simulation;

import java.util.List;
import java.util.function.Predicate;

/// All inputs of a simulation. The same scenario always produces the same steps.
public interface SimulationScenario {
    long seed();

    List<?> inputs();

    Simulation newSimulation();

    /// Returns a scenario that still fails but has fewer inputs, or this scenario if none is found.
    default SimulationScenario shrink(Predicate<SimulationScenario> stillFails) {
        return this;
    }
}
