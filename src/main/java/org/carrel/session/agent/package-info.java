/// Runs this node's sessions. Only the agent decides what starts here. It records each session before launching it,
/// and adopts the running sessions after a restart. Start with `Agent`.
///
/// `AgentEventLoop` makes all decisions with `NodeState`, on one virtual thread that does no I/O. `EffectRunner` runs
/// each effect, such as `SessionStartup` or `SessionShutdown`, on its own virtual thread, and sends the result back
/// to the loop.
package org.carrel.session.agent;
