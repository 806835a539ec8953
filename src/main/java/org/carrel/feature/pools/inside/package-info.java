/// The agent that runs on a pool machine as `carrel inside`. It assigns the machine to a user only once, reports the
/// owner and the activity, and knows nothing about the cloud provider or the cluster. Start with
/// `PoolMachineAgentServer`.
@org.jspecify.annotations.NullMarked
package org.carrel.feature.pools.inside;
