package org.carrel.domain.session;

import java.util.Map;

/// The data that a launcher needs to find a session's process or container again after Carrel restarts. The handle is
/// opaque to all other code.
/// @param launcher the name of the launcher that created the handle
/// @param version the format version of the fields
/// @param fields at most 16 short strings
public record Handle(String launcher, int version, Map<String, String> fields) {
    public Handle {
        fields = Map.copyOf(fields);
    }
}
