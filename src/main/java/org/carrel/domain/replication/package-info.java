/// Field types for the records of the replicated store. Their merges give the same result in any order and when
/// repeated, and never depend on a clock.
///
/// * `Latest` is an ordinary value, such as a title. A change replaces the changes that its writer has seen.
/// * `Right` is a permission. Revoking it wins over any concurrent grant.
/// * `Rights` is a set of permissions, such as a user's groups.
/// * A permanent deletion needs no class: it is a `boolean` that is merged with `||`.
///
/// A *writer* is one run of one node (`ReplicatedMap.writer`). A node that restarts is a new writer, so a node that
/// was restored from a backup cannot repeat a counter that it has used before.
package org.carrel.domain.replication;
