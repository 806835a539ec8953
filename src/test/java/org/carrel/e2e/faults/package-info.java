/// Long scenarios that compare three real nodes with a model (ADR 96). Each `Action` is performed on the `Cluster` and
/// recorded in the model, and `Checks` compares every node with the model. Start reading at `Scenario`.
///
/// `RandomFaultsTest` chooses the actions at random while a `Fault` lasts. `MixedVersionsTest` performs some of them
/// during a rolling upgrade. `FaultCoverageTest` fails if a route or a command is unknown to the scenario.
package org.carrel.e2e.faults;
