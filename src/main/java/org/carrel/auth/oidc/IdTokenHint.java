package org.carrel.auth.oidc;

import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.jose.util.DeflateUtils;
import com.nimbusds.jwt.SignedJWT;
import java.io.IOException;
import java.text.ParseException;
import org.carrel.auth.RedirectProvider;

/// An ID token, small enough for a cookie also when it names hundreds of groups: its two parts of JSON are deflated,
/// the
/// signature can't be.
final class IdTokenHint {
    private IdTokenHint() {}

    /// @return empty when it doesn't fit all the same; then the provider asks who it is that signs out
    static String pack(SignedJWT token) {
        Base64URL[] parts = token.getParsedParts();
        try {
            String hint = deflated(parts[0]) + "." + deflated(parts[1]) + "." + parts[2];
            return hint.length() <= RedirectProvider.HINT_MOST ? hint : "";
        } catch (IOException impossible) {
            throw new IllegalStateException(impossible); // in memory
        }
    }

    private static Base64URL deflated(Base64URL part) throws IOException {
        return Base64URL.encode(DeflateUtils.compress(part.decode()));
    }

    /// @param hint from a cookie: a browser may send what it likes, and little text can be inflated to much
    /// @throws ParseException when it is none of ours
    static SignedJWT unpack(String hint) throws ParseException {
        String[] parts = hint.split("\\.", -1);
        if (parts.length != 3 || hint.length() > RedirectProvider.HINT_MOST)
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
