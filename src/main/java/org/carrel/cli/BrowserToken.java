package org.carrel.cli;

import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import org.carrel.web.api.ApiClient;
import org.carrel.web.api.ApiException;
import org.carrel.web.api.ApiWords;
import org.carrel.web.api.Me;
import org.carrel.base.http.client.ServerAddress;
import org.carrel.web.api.TokenAnswer;
import org.carrel.web.api.TokenRequest;

/// A token to which its user says yes on a page, signed in there as always: for people without a password here. As the
/// device grant has it (RFC 8628), but the token is made here and the page gets its digest alone: so no gateway has to
/// keep anything meanwhile, and any can be asked.
record BrowserToken(ServerOptions server, CommandEnvironment environment) {
    private static final Duration PATIENCE = Duration.ofMinutes(10);
    private static final Duration PAUSE = Duration.ofSeconds(1);
    private static final long DAY = 86_400;
    /// characters of the digest, for people to compare
    private static final int SHOWN = 8;

    /// @param address where browsers reach Carrel, too
    TokenAnswer make(ServerAddress address, TokenRequest wanted) throws IOException, Failure, InterruptedException {
        if (address instanceof ServerAddress.Local)
            throw new Failure(Exit.USAGE, "--browser needs Carrel's web address. Specify the address with --url.");
        byte[] random = new byte[32];
        new SecureRandom().nextBytes(random);
        String token = "carrel_" + Base64.getUrlEncoder().withoutPadding().encodeToString(random);
        String digest = TokenRequest.digestOf(token);
        List<String> scopes = Objects.requireNonNullElse(wanted.scopes(), List.of("use"));
        long seconds = Objects.requireNonNullElse(wanted.expiresIn(), DAY);
        environment
                .err()
                .println("Open the page below. Approve the request only if the page shows the code "
                        + digest.substring(0, SHOWN) + ":\n  " + address.text() + "/account?token=" + digest
                        + "&scopes=" + String.join(",", scopes) + "&expires=" + seconds);
        ApiClient client = server.trusting(ApiClient.withToken(address, token), environment);
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        while (!holds(client)) {
            if (System.nanoTime() > deadline)
                throw new Failure(
                        Exit.NOT_SIGNED_IN,
                        "The token request was not approved within " + PATIENCE.toMinutes()
                                + " minutes. Run the command again.");
            Thread.sleep(PAUSE);
        }
        return new TokenAnswer(
                token,
                environment.clock().instant().truncatedTo(ChronoUnit.SECONDS).plusSeconds(seconds),
                scopes);
    }

    private static boolean holds(ApiClient client) throws IOException {
        try {
            client.get(ApiWords.ME, Me.class);
            return true;
        } catch (ApiException refused) {
            // one that is for something else only may not ask this
            if (refused.status() == 403) return true;
            if (refused.status() == 401) return false;
            throw refused;
        }
    }
}
