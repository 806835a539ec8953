package org.carrel.feature.homes.api;

import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.machine.NodeName;

/// Reports where the homes of removed accounts were.
@FunctionalInterface
public interface LastHomeNodes {
    /// Returns whether the node is known to have stored the last home of the copy's account.
    boolean hadHome(NodeName node, StoredCopy copy);
}
