/// Supports upgrades from storage formats 1 and 2 (commits `cd1a2a9` and `c597d6f5`). Those versions have no
/// replicated store: each kind of shared state has its own file and its own call between nodes.
///
/// Start with `LegacyBridge`. It holds one `LegacyState` for each kind, which translates to and from the store's
/// records. Features add their own implementations. COMPAT(c597d6f5): All of this code can be deleted when upgrades
/// from those versions are no longer supported.
package org.carrel.peer.legacy;
