package org.carrel.domain.app;

import java.time.Instant;
import java.util.List;

/// How the library describes a published item to the users who may open it.
/// @param type `app`, `api`, `report`, `script`, `page` or `pin`
/// @param updated when the current version was uploaded, or when it last produced an output
public record Listing(String type, List<String> owners, Instant updated) {
    public Listing {
        owners = List.copyOf(owners);
    }
}
