/// Decides who sent a request, where the request goes, and how its headers change. Start with `RequestRouter` and
/// `RoutingDecision`.
package org.carrel.gateway.routing;
