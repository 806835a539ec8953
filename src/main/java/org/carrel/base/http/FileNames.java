package org.carrel.base.http;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;

/// Encodes file names for URLs and headers.
public final class FileNames {
    private FileNames() {}

    public static String encode(String name) {
        return URLEncoder.encode(name, StandardCharsets.UTF_8)
                .replace("+", "%20")
                .replace("*", "%2A");
    }

    /// The name is sent in UTF-8 and, for clients such as curl, also in ASCII (RFC 6266, section 4.3).
    /// @param type `attachment` or `inline`
    public static Header disposition(String type, String name) {
        String ascii = name.replaceAll("[^A-Za-z0-9._ -]", "_");
        return new Header(
                "Content-Disposition", type + "; filename=\"" + ascii + "\"; filename*=UTF-8''" + encode(name));
    }
}
