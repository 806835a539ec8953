package org.carrel.feature.pools.service;

import java.util.List;
import org.carrel.config.SettingsSection;
import org.carrel.feature.pools.model.MachineTemplate;
import org.carrel.feature.pools.model.PoolRules;

/// The settings of a pool of cloud instances.
/// @param rental the launch parameters. Their `orderKey`, which verifies commands, is filled in when the pool opens
/// @param demo whether the machines are only simulated; see `DemoMachines`
public record PoolSettings(PoolRules rules, MachineTemplate rental, boolean demo) {
    /// The pools that this node manages.
    public static final SettingsSection<List<PoolSettings>> SECTION = new PoolsSection();

    public String name() {
        return rules.name();
    }
}
