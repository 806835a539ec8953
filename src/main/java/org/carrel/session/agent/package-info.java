/// The authority over this node's sessions: it alone decides what starts here, writes that down first, and finds
/// running sessions again after any restart. Begin with `Agent`; what it decides is pure and stands in
/// `domain/node`, what it does about it in `EffectRunner`, `SessionStartup` and `SessionShutdown`.
package org.carrel.session.agent;
