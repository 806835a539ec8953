package org.carrel.web.rest;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.carrel.api.ApiProtocol;
import org.carrel.base.http.Request.AuthMethod;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Principal;
import org.carrel.web.rest.PasswordChecker.Checked;

/// Re-authenticates a caller before a sensitive action: creating a token, changing a user, or changing a published app.
///
/// The request must contain the password or a confirmation token. A portal page receives that token when the user
/// re-authenticates, and can use it for a few minutes. See docs/adr/0012-reauthentication.md.
public final class Reauthenticator {
    private static final int MAX_CREDENTIALS_LENGTH = 1024;

    private final PasswordChecker passwords;
    private final ConfirmationService confirmations;
    private final CsrfCheck csrf;

    public Reauthenticator(PasswordChecker passwords, ConfirmationService confirmations, CsrfCheck csrf) {
        this.passwords = passwords;
        this.confirmations = confirmations;
        this.csrf = csrf;
    }

    /// Returns a copy for the rows of one batch, which does not hash their password for each row.
    Reauthenticator forOneBatch() {
        return new Reauthenticator(new RecentPasswordCheck(passwords, System::nanoTime), confirmations, csrf);
    }

    Principal reauthenticate(ApiCall apiCall) throws InterruptedException {
        AuthMethod credentialType = apiCall.request().authMethod();
        Optional<String[]> credentials = parseBasicCredentials(apiCall);
        if (credentials.isPresent())
            return checkPassword(apiCall, credentials.get()[0], credentials.get()[1]);
        Optional<String> confirmed = apiCall.head().header(ApiProtocol.CONFIRMATION_HEADER);
        if (credentialType != AuthMethod.COOKIE || confirmed.isEmpty())
            throw passwordRequired(
                    apiCall,
                    "this request requires your user name and password; send them with HTTP Basic authentication");
        Optional<Message> csrfError = csrf.rejectionReason(apiCall.request());
        if (csrfError.isPresent()) throw apiCall.refuse(403, "not-meant", csrfError.get());
        if (!confirmations.isValid(apiCall.request(), confirmed.get()))
            throw apiCall.refuse(
                    403,
                    "confirm",
                    "re-authentication required; confirm your password at " + ApiProtocol.CONFIRMATION
                            + " and try again");
        return apiCall.caller();
    }

    Principal checkPassword(ApiCall apiCall, String user, String password) throws InterruptedException {
        return switch (passwords.check(user, password, apiCall.request())) {
            case Checked.Correct(var principal) -> principal;
            case Checked.ConfirmsOnly(var principal) when isSignedInAs(apiCall, principal) -> principal;
            case Checked.ConfirmsOnly _ ->
                throw apiCall.refuse(
                        403,
                        "this password works only in a browser in which you are signed in;"
                                + " to create a token, run `carrel token --browser`");
            case Checked.Incorrect() -> throw passwordRequired(apiCall, "incorrect user name or password");
            case Checked.Throttled(var wait) ->
                throw new ApiRefusal(ProblemResponses.retry(
                        apiCall.head(), 429, "throttled", "too many password attempts; try again later", wait));
            case Checked.Refused(var reason) -> throw apiCall.refuse(403, reason);
        };
    }

    private static boolean isSignedInAs(ApiCall apiCall, Principal user) {
        return apiCall.request().authMethod() == AuthMethod.COOKIE
                && apiCall.request().principal().map(Principal::user).equals(Optional.of(user.user()));
    }

    private static ApiRefusal passwordRequired(ApiCall apiCall, String reason) {
        return new ApiRefusal(ProblemResponses.of(apiCall.head(), 401, reason)
                .with("WWW-Authenticate", "Basic realm=\"carrel\", charset=\"UTF-8\""));
    }

    /// Parses HTTP Basic credentials (RFC 7617).
    /// @return the user name and the password
    private static Optional<String[]> parseBasicCredentials(ApiCall apiCall) {
        List<String> given = apiCall.head().headers("Authorization");
        if (given.size() != 1 || !given.getFirst().regionMatches(true, 0, "Basic ", 0, 6)) return Optional.empty();
        String encoded = given.getFirst().substring(6).trim();
        if (encoded.length() > MAX_CREDENTIALS_LENGTH) return Optional.empty();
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
