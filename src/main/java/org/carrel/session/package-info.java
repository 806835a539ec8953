/// The interfaces through which the agent, placement, the gateway and the web layer work with sessions, without
/// depending on each other. Start with `Starts` for new sessions and `Sessions` for existing ones.
package org.carrel.session;
