package org.carrel.web.rest;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A path with parameters in braces, for example `/api/v1/sessions/{id}`. A parameter matches exactly one non-empty
/// segment.
///
/// A percent-encoded segment never matches. No identifier in Carrel needs encoding, and decoding would allow two
/// interpretations of one path.
public record PathTemplate(String text) {
    List<String> segments() {
        return List.of(text.substring(1).split("/", -1));
    }

    List<String> parameterNames() {
        return segments().stream()
                .filter(PathTemplate::isParameter)
                .map(PathTemplate::parameterName)
                .toList();
    }

    /// Returns the value of each parameter, or empty if the path does not match.
    Optional<Map<String, String>> match(String path) {
        String[] given = path.substring(1).split("/", -1);
        List<String> expected = segments();
        if (given.length != expected.size()) return Optional.empty();
        Map<String, String> found = new HashMap<>();
        for (int i = 0; i < given.length; i++) {
            String segment = expected.get(i);
            if (isParameter(segment)) {
                if (given[i].isEmpty() || given[i].indexOf('%') >= 0) return Optional.empty();
                found.put(parameterName(segment), given[i]);
            } else if (!segment.equals(given[i])) {
                return Optional.empty();
            }
        }
        return Optional.of(found);
    }

    private static boolean isParameter(String segment) {
        return segment.startsWith("{");
    }

    private static String parameterName(String segment) {
        return segment.substring(1, segment.length() - 1);
    }
}
