/// Long scenarios that compare three real nodes with a model. `Actions` are performed on the `Cluster` and recorded
/// in the `Model`, and `Checks` compares every node with the model.
///
/// `RandomFaultsTest` chooses the actions at random while a `Fault` lasts. `MixedVersionsTest` performs them during
/// a rolling upgrade.
package org.carrel.e2e.faults;
