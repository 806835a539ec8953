package org.carrel.session.kind;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.Locale;
import org.carrel.base.Digests;

/// Creates RStudio's signed authentication cookie. Its format is `value|expires|mac`, with each part percent-encoded.
/// The MAC is `base64(HMAC-SHA256(key, value + expires))`, computed before encoding. Source:
/// `server_core/http/SecureCookie.cpp`.
final class SecureCookie {
    static final int MIN_KEY_BYTES = 32;

    private static final DateTimeFormatter DATE =
            DateTimeFormatter.ofPattern("EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.ROOT);
    private static final String PLAIN = "~!*()'.-_";
    private static final String HEX = "0123456789ABCDEF";

    private SecureCookie() {}

    /// @param key the key, as returned by `RStudioCookieKeys`
    /// @param value the account's name
    static String of(byte[] key, String value, Instant expires) {
        String until = DATE.format(expires.atOffset(ZoneOffset.UTC));
        return encoded(value) + "|" + encoded(until) + "|" + encoded(mac(key, value + until));
    }

    private static String mac(byte[] key, String text) {
        return Base64.getEncoder()
                .encodeToString(Digests.hmacSha256(key).doFinal(text.getBytes(StandardCharsets.UTF_8)));
    }

    private static String encoded(String text) {
        StringBuilder encoded = new StringBuilder(text.length() * 2);
        for (byte b : text.getBytes(StandardCharsets.UTF_8)) {
            int c = b & 0xff;
            if (isPlain(c)) encoded.append((char) c);
            else encoded.append('%').append(HEX.charAt(c >> 4)).append(HEX.charAt(c & 15));
        }
        return encoded.toString();
    }

    private static boolean isPlain(int c) {
        return c >= 'A' && c <= 'Z' || c >= 'a' && c <= 'z' || c >= '0' && c <= '9' || c < 128 && PLAIN.indexOf(c) >= 0;
    }
}
