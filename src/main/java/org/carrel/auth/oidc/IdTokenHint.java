package org.carrel.auth.oidc;

import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.jose.util.DeflateUtils;
import com.nimbusds.jwt.SignedJWT;
import java.io.IOException;
import java.text.ParseException;
import org.carrel.auth.RedirectProvider;

/// Compresses an ID token so that it fits in a cookie, even if it lists hundreds of groups. The header and the payload
/// are deflated. The signature is not compressible.
final class IdTokenHint {
    private IdTokenHint() {}

    /// Returns the compressed token, or `""` if it is still too long. Without a hint, the provider asks which user
    /// is signing out.
    static String pack(SignedJWT token) {
        Base64URL[] parts = token.getParsedParts();
        try {
            String hint = deflated(parts[0]) + "." + deflated(parts[1]) + "." + parts[2];
            return hint.length() <= RedirectProvider.MAX_HINT_LENGTH ? hint : "";
        } catch (IOException impossible) {
            throw new IllegalStateException(impossible); // In-memory compression cannot fail.
        }
    }

    private static Base64URL deflated(Base64URL part) throws IOException {
        return Base64URL.encode(DeflateUtils.compress(part.decode()));
    }

    /// Restores a token that `pack` compressed.
    /// @param hint untrusted text from a cookie. Its length is limited, because a short input can inflate to a
    ///     large output
    /// @throws ParseException if the hint is malformed
    static SignedJWT unpack(String hint) throws ParseException {
        String[] parts = hint.split("\\.", -1);
        if (parts.length != 3 || hint.length() > RedirectProvider.MAX_HINT_LENGTH)
            throw new ParseException("invalid ID token hint", 0);
        return new SignedJWT(inflated(parts[0]), inflated(parts[1]), new Base64URL(parts[2]));
    }

    private static Base64URL inflated(String part) throws ParseException {
        try {
            return Base64URL.encode(DeflateUtils.decompress(new Base64URL(part).decode()));
        } catch (IOException damaged) {
            throw new ParseException("invalid ID token hint: " + damaged.getMessage(), 0);
        }
    }
}
