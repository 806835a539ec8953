/// A node's decisions about its sessions: capacity, queuing, starts, stops and seats. Start with `NodeState.on`,
/// which takes an event and returns a new state, responses and effects.
package org.carrel.domain.node;
