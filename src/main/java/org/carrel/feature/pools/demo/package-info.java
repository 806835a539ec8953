/// Simulates a cloud provider, so that the demo can show a pool without renting machines. Start with `DemoMachines`.
@org.jspecify.annotations.NullMarked
package org.carrel.feature.pools.demo;
