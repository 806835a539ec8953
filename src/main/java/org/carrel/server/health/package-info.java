/// Detects problems that need an administrator's attention, such as absent nodes, clock skew and failed starts. Start
/// with `NodeAlerts`, which collects this node's alerts.
package org.carrel.server.health;
