package org.carrel.tools.simulator.state;

import java.io.IOException;

/// One kind of state: what people do with it, and what must be true of it.
interface Feature {
    /// Performs one random action at this node, and records it in the model if the node acknowledges it.
    /// @throws IOException if the node refuses the action
    void act(Node node) throws IOException, InterruptedException;

    /// Compares the node with the model.
    void check(Node node);
}
