/// Finds a node for each new session, by executing the decisions of `domain.placement`. Start with `Placements`,
/// which runs one `Placement` for each request. `PlacementCallHandler` responds to placement calls, and
/// `ServiceLaunch` distributes the replicas of a service.
package org.carrel.session.placement;
