/// Starts a session. `SessionReserver` handles the request, `SessionStartup` launches the session, and `ReadinessWait`
/// waits until it is ready.
package org.carrel.session.agent.start;
