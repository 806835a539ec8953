/// Immutable snapshots of what this node knows about sessions and nodes. Start with `View`. `Views` returns the
/// current snapshot without blocking, so event loops may call it.
package org.carrel.cluster.view;
