package org.carrel.cli;

import java.io.IOException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import org.carrel.api.ApiClient;
import org.carrel.api.ApiException;
import org.carrel.api.ApiProtocol;
import org.carrel.api.Me;
import org.carrel.api.TokenAnswer;
import org.carrel.api.TokenRequest;
import org.carrel.base.RandomBytes;
import org.carrel.base.http.client.ServerAddress;

/// Obtains a token for a user who has no password in Carrel. The user approves the token in a browser, much as in the
/// device authorization grant (RFC 8628).
///
/// This client generates the token itself, and puts only its digest into the approval link. The client then tries the
/// token until it works. No gateway stores a pending request, so any gateway can answer.
record BrowserTokenFlow(ServerOptions server, CommandEnvironment environment) {
    private static final Duration APPROVAL_TIMEOUT = Duration.ofMinutes(10);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
    private static final long SECONDS_PER_DAY = 86_400;
    /// The number of digest characters that the user compares with the code on the approval page.
    private static final int CONFIRMATION_CODE_LENGTH = 8;

    /// Prints the approval link, and waits until the user approves the token.
    /// @param address an address of Carrel that also works in a browser
    TokenAnswer requestToken(ServerAddress address, TokenRequest request)
            throws IOException, CommandException, InterruptedException {
        if (address instanceof ServerAddress.Local)
            throw new CommandException(
                    ExitCode.USAGE, "--browser needs Carrel's web address. Specify the address with --url.");
        String token = "carrel_" + Base64.getUrlEncoder().withoutPadding().encodeToString(RandomBytes.next(32));
        String digest = TokenRequest.digestOf(token);
        List<String> scopes = Objects.requireNonNullElse(request.scopes(), List.of("use"));
        long seconds = Objects.requireNonNullElse(request.expiresIn(), SECONDS_PER_DAY);
        environment
                .err()
                .println("Open the page below. Approve the request only if the page shows the code "
                        + digest.substring(0, CONFIRMATION_CODE_LENGTH) + ":\n  " + address.text() + "/account?token="
                        + digest
                        + "&scopes=" + String.join(",", scopes) + "&expires=" + seconds);
        ApiClient client = server.configureTrust(ApiClient.withToken(address, token), environment);
        long deadline = System.nanoTime() + APPROVAL_TIMEOUT.toNanos();
        while (!isApproved(client)) {
            if (System.nanoTime() > deadline)
                throw new CommandException(
                        ExitCode.NOT_SIGNED_IN,
                        "The token request was not approved within " + APPROVAL_TIMEOUT.toMinutes()
                                + " minutes. Run the command again.");
            Thread.sleep(POLL_INTERVAL);
        }
        return new TokenAnswer(
                token,
                environment.clock().instant().truncatedTo(ChronoUnit.SECONDS).plusSeconds(seconds),
                scopes);
    }

    private static boolean isApproved(ApiClient client) throws IOException {
        try {
            client.get(ApiProtocol.ME, Me.class);
            return true;
        } catch (ApiException refused) {
            // A 403 response means that the token is valid but lacks the scope for this request.
            if (refused.status() == 403) return true;
            if (refused.status() == 401) return false;
            throw refused;
        }
    }
}
