/// The settings and the live state that the parts of the agent share. Start with `AgentEventLoop`, which makes the
/// decisions, and with `AgentContext`.
package org.carrel.session.agent.state;
