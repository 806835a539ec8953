/// Machines rented from Amazon EC2, for pools.
/// `Ec2Engine` is the engine; its library is loaded only where a pool names it.
package org.carrel.feature.pools.engine.ec2;
