/// Machines for a first look, without an engine that rents any out.
@org.jspecify.annotations.NullMarked
package org.carrel.feature.pools.demo;
