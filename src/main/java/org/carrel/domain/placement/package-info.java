/// How the node for a new session is found, so that no key is begun twice: a lock for each key (`KeyLock`), a look at
/// the nodes, a reservation on the best. `PlacementState` is one begin as its gateway sees it; `PlacementStrategy`
/// ranks the nodes that have room.
package org.carrel.domain.placement;
