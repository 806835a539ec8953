package org.carrel.session.sharing;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Pattern;
import org.carrel.base.Digests;
import org.carrel.base.RandomBytes;
import org.carrel.domain.session.SessionId;

/// The code in a sharing link. The code consists of the session ID and 128 random bits. Carrel stores only the code's
/// digest.
public record ShareCode(SessionId session, String secret) {
    private static final int SECRET_BYTES = 16;
    private static final Pattern PATTERN = Pattern.compile("[a-z2-7]{16}-[0-9a-f]{32}");

    public static ShareCode generate(SessionId session) {
        return new ShareCode(session, RandomBytes.hex(SECRET_BYTES));
    }

    public static Optional<ShareCode> parse(String text) {
        if (!PATTERN.matcher(text).matches()) return Optional.empty();
        return Optional.of(new ShareCode(
                new SessionId(text.substring(0, SessionId.LENGTH)), text.substring(SessionId.LENGTH + 1)));
    }

    public String text() {
        return session + "-" + secret;
    }

    /// Returns the SHA-256 digest of the code in hexadecimal. The session's node uses the digest to recognize the
    /// code.
    public String digest() {
        byte[] hash = Digests.sha256().digest(text().getBytes(StandardCharsets.US_ASCII));
        return HexFormat.of().formatHex(hash);
    }

    @Override
    public String toString() {
        return session + "-…";
    }
}
