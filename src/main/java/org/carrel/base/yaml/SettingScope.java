package org.carrel.base.yaml;

/// Says which nodes receive a setting when a revision is applied.
public enum SettingScope {
    /// Each node takes the setting from its own file. Everything that root acts on must have this scope.
    LOCAL,
    /// All nodes take the setting from the revision.
    SHARED,
    /// Gateways take the setting from the revision, and other nodes never receive it.
    GATEWAYS
}
