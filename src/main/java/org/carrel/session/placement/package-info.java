/// Carries out how sessions find a node: one `Placement` for each begin, its calls to other nodes, and this node's
/// answers to theirs (`PlacementCallHandler`). The decisions are in `domain/placement`; services are spread by
/// `ServiceLaunch`.
package org.carrel.session.placement;
