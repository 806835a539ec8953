/// Tracks who may use each running session while users, apps and sharing settings change. Start with
/// `AccessRightsMonitor` and `SessionSharing`.
package org.carrel.session.agent.permissions;
