/// The API of the Open Foris RStudio pool service, which Arena calls. docs/guide/pools.md lists its commands.
///
/// `PoolFace` serves `POST /pool`. `MachineGate` admits a signed-in user to a machine at `/<instanceId>_<userId>/`.
@org.jspecify.annotations.NullMarked
package org.carrel.compat.pool;
