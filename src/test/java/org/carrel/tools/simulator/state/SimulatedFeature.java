package org.carrel.tools.simulator.state;

import java.io.IOException;

/// One kind of replicated state in the simulation, with its user actions and its invariants.
interface SimulatedFeature {
    /// Performs one random action at this node, and records it in the model if the node acknowledges it.
    /// @throws IOException if the node refuses the action
    void act(StateSimulationNode node) throws IOException, InterruptedException;

    /// Compares the node with the model.
    void check(StateSimulationNode node);
}
