package org.carrel.feature.pools.service;

import org.carrel.feature.pools.model.PoolRules;
import org.carrel.feature.pools.model.Rental;

/// A pool of rented machines, as the settings describe it. Its rental has no order key yet.
/// @param demo its machines only stand for some: see `DemoMachines`
public record PoolSettings(PoolRules rules, Rental rental, boolean demo) {
    PoolSettings(PoolRules rules, Rental rental) {
        this(rules, rental, false);
    }

    public String name() {
        return rules.name();
    }
}
