/// The protocols between nodes, which implement the interfaces of `cluster` and `session` for remote nodes. Start with
/// `rpc` for calls, `transport` for connections, and `membership` for finding nodes and detecting failures.
package org.carrel.peer;
