package org.carrel.feature.publishing.model;

import java.time.Instant;
import java.util.Optional;
import org.carrel.domain.replication.Latest;

/// Records that a version of an item needs a version of a pin. The component names are a storage format.
/// @param pin the pin's GUID
/// @param item the GUID of the item that uses the pin
/// @param itemVersion the ID of the item's version
/// @param needed empty after an owner has deleted the pin's version
public record PinUse(String pin, String item, int itemVersion, Latest<Optional<KeptVersion>> needed) {
    public PinUse needing(Optional<KeptVersion> next, Instant now, String by) {
        return new PinUse(pin, item, itemVersion, needed.setAt(now, next, by));
    }

    public boolean needs(AppVersion version) {
        return needed.value().filter(it -> it.version().id() == version.id()).isPresent();
    }

    public PinUse merged(PinUse other) {
        return new PinUse(pin, item, itemVersion, needed.merged(other.needed));
    }
}
