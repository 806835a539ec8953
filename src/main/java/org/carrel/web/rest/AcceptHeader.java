package org.carrel.web.rest;

import java.util.List;
import java.util.Locale;

/// Determines whether a client accepts a media type (RFC 9110, section 12.5.1). Weights other than `q=0` are ignored,
/// because every resource has only one representation.
final class AcceptHeader {
    private AcceptHeader() {}

    /// @param accept the values of all `Accept` headers; an empty list accepts every type
    /// @param type the media type in lower case, for example `application/json`
    static boolean accepts(List<String> accept, String type) {
        if (accept.isEmpty()) return true;
        String family = type.substring(0, type.indexOf('/') + 1) + "*";
        int best = -1;
        boolean accepted = false;
        for (String header : accept) {
            for (String range : header.toLowerCase(Locale.ROOT).split(",")) {
                String[] parts = range.split(";");
                String name = parts[0].trim();
                int precision = name.equals(type) ? 2 : name.equals(family) ? 1 : name.equals("*/*") ? 0 : -1;
                if (precision <= best) continue;
                best = precision;
                accepted = !hasZeroWeight(parts);
            }
        }
        return accepted;
    }

    private static boolean hasZeroWeight(String[] parts) {
        for (int i = 1; i < parts.length; i++) if (parts[i].trim().matches("q=0(\\.0{0,3})?")) return true;
        return false;
    }
}
