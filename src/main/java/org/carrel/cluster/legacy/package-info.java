/// Everything that an upgrade from storage format 1 or 2 needs (commits `cd1a2a9` and `c597d6f5`). Those versions have
/// no replicated store: each kind of shared state has its own file and its own call between nodes.
///
/// Each `LegacyState` translates one kind into records of the store and back. `LegacyBridge` holds them all. No other
/// package knows the old formats, so this one can be deleted when upgrades from those versions are no longer supported.
package org.carrel.cluster.legacy;
