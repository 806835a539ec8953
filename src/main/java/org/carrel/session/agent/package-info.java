/// Runs this node's sessions. Only the agent decides what starts here. It records each session before launching it,
/// and adopts the running sessions after a restart. Start with `Agent`.
///
/// `AgentEventLoop` makes all decisions with `NodeState`, on one virtual thread that does no I/O. `EffectRunner` runs
/// each effect, such as `SessionStartup` or `SessionShutdown`, on its own virtual thread, and sends the result back
/// to the loop.
///
/// A session passes through the packages `start`, `monitor` and `stop`. They share `state`, and keep their files in
/// `storage`. `source` provides the files of apps, `warm` starts processes in advance, and `permissions` tracks who may
/// use a session. `steps` has the parts of a launch, and `background` counts builds and runs.
package org.carrel.session.agent;
