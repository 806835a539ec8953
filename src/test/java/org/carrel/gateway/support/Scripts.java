package org.carrel.gateway.support;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.HexFormat;
import java.util.Random;
import java.util.zip.GZIPInputStream;

/// Builds the static scripts that a [Backend] serves.
public final class Scripts {
    public static final String HEADERS = "Content-Type: text/javascript\r\nETag: \"1\"\r\nAccept-Ranges: bytes\r\n";

    private Scripts() {}

    /// Returns a script that sets the page's title, and that gzip shrinks to a little more than `randomBytes`.
    public static String script(String title, int randomBytes) {
        byte[] padding = new byte[randomBytes];
        new Random(1).nextBytes(padding);
        return "document.title = '" + title + "'; // " + HexFormat.of().formatHex(padding);
    }

    public static String ok(String headers, String body) {
        return "HTTP/1.1 200 OK\r\n" + headers + "Content-Length: " + body.length() + "\r\n\r\n" + body;
    }

    public static String gunzip(String body) throws IOException {
        try (GZIPInputStream in = new GZIPInputStream(new ByteArrayInputStream(body.getBytes(ISO_8859_1)))) {
            return new String(in.readAllBytes(), ISO_8859_1);
        }
    }
}
