/// Stops a session, and keeps its last log lines and the files that it wrote. Start with `SessionShutdown`.
package org.carrel.session.agent.stop;
