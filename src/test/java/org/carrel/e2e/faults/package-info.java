/// The long scenario `random-faults`. `RandomFaultsTest` runs it in rounds: a `Fault` strikes the `Cluster`, `Actions`
/// are performed and recorded in the `Model`, the fault is repaired, and `RightsCheck` and `FilesCheck` compare every
/// node with the model.
package org.carrel.e2e.faults;
