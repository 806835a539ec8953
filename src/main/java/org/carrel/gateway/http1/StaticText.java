package org.carrel.gateway.http1;

import java.util.List;
import java.util.regex.Pattern;

/// Recognizes the responses that the gateway may compress: whole scripts, style sheets and SVG images that browsers
/// can cache. HTML and JSON never qualify, because frameworks also put validators on their dynamic responses.
public final class StaticText {
    /// A smaller body fits into one packet anyway.
    private static final int MIN_BYTES = 1024;

    private static final List<String> SCRIPT_TYPES =
            List.of("text/javascript", "application/javascript", "application/x-javascript");
    /// These fields announce a download, or describe the exact bytes of the body.
    private static final List<String> EXCLUDING_FIELDS =
            List.of("content-disposition", "content-range", "content-digest", "repr-digest", "digest", "content-md5");

    /// Matches `gzip` unless its weight is zero. Source: RFC 9110 12.5.3.
    private static final Pattern GZIP = Pattern.compile("(?:^|,)\\s*+gzip\\s*+(?:$|,|;\\s*+q=(?:1|0\\.0*+[1-9]))");
    /// Matches a lifetime of at least 10,000 seconds.
    private static final Pattern LONG_LIFETIME = Pattern.compile("max-age=[1-9][0-9]{4}");

    private StaticText() {}

    /// Every response passes this test, so the first conditions are cheap and allocate nothing.
    public static boolean matches(RawResponse response) {
        if (response.status() != 200 || response.contentLength() < MIN_BYTES) return false;
        if (!isScript(response) && !hasType(response, "text/css") && !hasType(response, "image/svg+xml")) return false;
        HeaderFields fields = response.fields();
        String caching = fields.joinedValues("cache-control");
        if (caching.contains("no-store") || caching.contains("no-transform")) return false;
        if (!fields.has("last-modified") && !fields.has("etag") && !isLongLived(response)) return false;
        return EXCLUDING_FIELDS.stream().noneMatch(fields::has);
    }

    public static boolean isScript(RawResponse response) {
        for (int i = 0; i < SCRIPT_TYPES.size(); i++) if (hasType(response, SCRIPT_TYPES.get(i))) return true;
        return false;
    }

    /// Returns whether the app lets browsers use the response for hours without asking again.
    public static boolean isLongLived(RawResponse response) {
        String caching = response.fields().joinedValues("cache-control");
        return !caching.isEmpty()
                && !caching.contains("no-cache")
                && LONG_LIFETIME.matcher(caching).find();
    }

    /// Returns whether the request asks for a whole file, and accepts gzip from a proxy.
    public static boolean allowsGzip(RawRequest request) {
        HeaderFields fields = request.fields();
        return request.isMethod("GET")
                && request.isRetryable()
                && !fields.has("range")
                && !fields.joinedValues("cache-control").contains("no-transform")
                && GZIP.matcher(fields.joinedValues("accept-encoding")).find();
    }

    private static boolean hasType(RawResponse response, String type) {
        int field = response.fields().first(KnownField.CONTENT_TYPE);
        return field >= 0 && response.fields().valueStartsWith(field, type);
    }
}
