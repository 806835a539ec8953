package org.carrel.web.page;

import java.io.IOException;
import java.io.InputStream;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.carrel.base.http.Request;

/// The fields of a URL-encoded form that was posted to the portal.
public record FormFields(Map<String, String> fields) {
    private static final int MAX_BYTES = 16 * 1024;
    private static final int MAX_FIELDS = 16;

    /// @return empty if the body is not a valid form, is too large or has a duplicate field
    public static Optional<FormFields> read(Request request) throws IOException {
        String type = request.head()
                .header("Content-Type")
                .orElse("")
                .split(";", 2)[0]
                .strip();
        if (!type.equalsIgnoreCase("application/x-www-form-urlencoded")) return Optional.empty();
        byte[] body;
        try (InputStream in = request.body()) {
            body = in.readNBytes(MAX_BYTES + 1);
        }
        if (body.length > MAX_BYTES) return Optional.empty();
        Map<String, String> fields = new HashMap<>();
        for (String pair : new String(body, StandardCharsets.UTF_8).split("&")) {
            if (pair.isEmpty()) continue;
            int equals = pair.indexOf('=');
            if (equals < 0 || fields.size() == MAX_FIELDS) return Optional.empty();
            try {
                String name = URLDecoder.decode(pair.substring(0, equals), StandardCharsets.UTF_8);
                String value = URLDecoder.decode(pair.substring(equals + 1), StandardCharsets.UTF_8);
                if (fields.putIfAbsent(name, value) != null) return Optional.empty();
            } catch (IllegalArgumentException _) {
                return Optional.empty(); // The percent-encoding is malformed.
            }
        }
        return Optional.of(new FormFields(fields));
    }

    public String field(String name) {
        return fields.getOrDefault(name, "");
    }

    /// Reads the form and returns one field. The result is empty if the field is missing or the form is invalid.
    static String readField(Request request, String name) throws IOException {
        return read(request).map(form -> form.field(name)).orElse("");
    }
}
