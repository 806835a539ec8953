/// The agent inside a rented machine: says whose it is, gives it away once, and tells how it is used. It runs on that
/// machine alone (`carrel inside`), and knows no engine and no cluster.
@org.jspecify.annotations.NullMarked
package org.carrel.feature.pools.inside;
