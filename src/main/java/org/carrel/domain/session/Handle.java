package org.carrel.domain.session;

import java.util.Map;

/// The data with which a launcher finds its workload again after a restart. The handle is opaque to all other code.
/// @param launcher the name of the launcher that created the handle
/// @param version the format version of the fields
/// @param fields at most 16 short strings
public record Handle(String launcher, int version, Map<String, String> fields) {
    public Handle {
        fields = Map.copyOf(fields);
    }
}
