package org.carrel.feature.homes.api;

import org.carrel.base.AlertSource;

/// Another feature's alerts about the home directories on this node. The other nodes show these alerts too, as long as
/// homes are replicated.
@FunctionalInterface
public interface HomeAlerts extends AlertSource {}
