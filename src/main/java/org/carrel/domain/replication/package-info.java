/// Fields for records of the replicated store. Each has a `merged` method that gives the same result in any order and
/// when repeated, and none looks at a clock.
///
/// * `Latest` is an ordinary value, such as a title. A change replaces the changes that its writer has seen.
/// * `Right` is a right. Revoking it wins over any concurrent grant.
/// * `Rights` is a set of rights, such as a user's groups.
/// * A deletion that is final needs no class: it is a `boolean` that is merged with `||`.
///
/// A *writer* is one run of one node (`ReplicatedMap.writer`). A node that restarts is a new writer, so a node that was
/// restored from a backup cannot repeat a counter that it has used before.
package org.carrel.domain.replication;
