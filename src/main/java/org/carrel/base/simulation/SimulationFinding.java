package org.carrel.base.simulation;

import java.util.List;

/// A violation and the inputs that reproduce it.
/// @param inputs the number of inputs in the original scenario
/// @param minimalInputs the inputs that remain after shrinking
/// @param trace the last steps of the shrunk scenario
public record SimulationFinding(
        long seed, String violation, int inputs, List<String> minimalInputs, List<String> trace) {
    @Override
    public String toString() {
        return "seed " + seed + ": " + violation + "\n" + minimalInputs.size() + " of " + inputs
                + " inputs are enough to reproduce the violation:\n  " + String.join("\n  ", minimalInputs)
                + "\nlast lines of the trace:\n  " + String.join("\n  ", trace);
    }
}
