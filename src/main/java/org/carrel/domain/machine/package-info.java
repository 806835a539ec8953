/// Basic values that describe a machine: its name, addresses and resources. Start with `NodeId`, `Endpoint` and
/// `Capacity`.
package org.carrel.domain.machine;
