/// The interface to the cloud providers from which pools rent machines. Start with `MachineEngine`. `MachineEngines`
/// loads an implementation on demand.
package org.carrel.feature.pools.engine;
