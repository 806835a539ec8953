/// Rents pool machines from Amazon EC2. Start with `Ec2Engine`. The client library is loaded only if a pool uses EC2.
package org.carrel.feature.pools.engine.ec2;
