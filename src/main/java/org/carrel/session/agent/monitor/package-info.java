/// Watches and measures the running sessions, and puts idle sessions to sleep. Start with `SessionMonitor`.
package org.carrel.session.agent.monitor;
