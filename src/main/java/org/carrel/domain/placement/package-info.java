/// Chooses the node for a new session, and prevents two sessions from starting with the same key. Start with
/// `PlacementState`, which takes the `KeyLock`, asks the nodes for capacity, and makes a reservation on the best
/// node. `PlacementStrategy` ranks the nodes that have capacity.
package org.carrel.domain.placement;
