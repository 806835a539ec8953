package org.carrel.web.rest;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.carrel.web.api.ApiWords;
import org.carrel.domain.user.Principal;
import org.carrel.base.http.Request.Proof;
import org.carrel.web.rest.Passwords.Checked;

/// Who makes tokens, or changes users or published apps, proves who they are with the request itself, or did so minutes
/// ago on the page that asks. Source: docs/adr/0012-a-password-again-for-tokens-and-users.md.
public final class FreshProof {
    private static final int MOST_CREDENTIALS = 1024;

    private final Passwords passwords;
    private final ConfirmationDesk confirmations;
    private final CsrfCheck csrf;

    public FreshProof(Passwords passwords, ConfirmationDesk confirmations, CsrfCheck csrf) {
        this.passwords = passwords;
        this.confirmations = confirmations;
        this.csrf = csrf;
    }

    Principal of(ApiCall apiCall) throws InterruptedException {
        Proof proof = apiCall.request().proof();
        Optional<String[]> credentials = basic(apiCall);
        if (credentials.isPresent())
            return check(apiCall, credentials.get()[0], credentials.get()[1]);
        Optional<String> confirmed = apiCall.head().header(ApiWords.CONFIRMATION_HEADER);
        if (proof != Proof.COOKIE || confirmed.isEmpty())
            throw needPassword(
                    apiCall,
                    "this request requires your user name and password; send them with HTTP Basic authentication");
        Optional<String> objection = csrf.objection(apiCall.request());
        if (objection.isPresent()) throw new Refusal(Problems.named(apiCall.head(), 403, "not-meant", objection.get()));
        if (!confirmations.holds(apiCall.request(), confirmed.get()))
            throw new Refusal(Problems.named(
                    apiCall.head(),
                    403,
                    "confirm",
                    "re-authentication required; confirm your password at " + ApiWords.CONFIRMATION
                            + " and try again"));
        return apiCall.asker();
    }

    Principal check(ApiCall apiCall, String user, String password) throws InterruptedException {
        return switch (passwords.check(user, password, apiCall.head())) {
            case Checked.Right(var principal) -> principal;
            case Checked.ConfirmsOnly(var principal) when isSignedInAs(apiCall, principal) -> principal;
            case Checked.ConfirmsOnly _ ->
                throw new Refusal(Problems.of(
                        apiCall.head(),
                        403,
                        "this password works only in a browser in which you are signed in;"
                                + " to create a token, run `carrel token --browser`"));
            case Checked.Wrong() -> throw needPassword(apiCall, "incorrect user name or password");
            case Checked.Later(var wait) ->
                throw new Refusal(Problems.retry(
                        apiCall.head(), 429, "throttled", "too many password attempts; try again later", wait));
            case Checked.Refused(var why) -> throw new Refusal(Problems.of(apiCall.head(), 403, why));
        };
    }

    private static boolean isSignedInAs(ApiCall apiCall, Principal user) {
        return apiCall.request().proof() == Proof.COOKIE
                && apiCall.request().principal().map(Principal::user).equals(Optional.of(user.user()));
    }

    private static Refusal needPassword(ApiCall apiCall, String why) {
        return new Refusal(Problems.of(apiCall.head(), 401, why)
                .with("WWW-Authenticate", "Basic realm=\"carrel\", charset=\"UTF-8\""));
    }

    /// Source: RFC 7617.
    /// @return name and password
    private static Optional<String[]> basic(ApiCall apiCall) {
        List<String> given = apiCall.head().headers("Authorization");
        if (given.size() != 1 || !given.getFirst().regionMatches(true, 0, "Basic ", 0, 6)) return Optional.empty();
        String encoded = given.getFirst().substring(6).trim();
        if (encoded.length() > MOST_CREDENTIALS) return Optional.empty();
        try {
            String plain = new String(Base64.getDecoder().decode(encoded), StandardCharsets.UTF_8);
            int colon = plain.indexOf(':');
            if (colon < 0) return Optional.empty();
            return Optional.of(new String[] {plain.substring(0, colon), plain.substring(colon + 1)});
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }
}
