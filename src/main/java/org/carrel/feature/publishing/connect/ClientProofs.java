package org.carrel.feature.publishing.connect;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.access.Credential;
import org.carrel.domain.access.Requester;
import org.carrel.domain.user.ClientKey;
import org.carrel.domain.user.Principal;
import org.carrel.base.http.Request;
import org.carrel.base.http.Request.Proof;
import org.carrel.base.http.RequestHead;
import org.carrel.feature.publishing.service.PublishRefusal;
import org.carrel.feature.publishing.service.Publishing;
import org.carrel.auth.identity.SignedTokens;
import org.carrel.auth.identity.SignedTokens.Claim;

/// Who asks, by a key or by a signature. A cookie counts for nothing: any page could make a browser send it.
/// @param wallTime the clock that clients' are compared with
record ClientProofs(Publishing publishing, SignedTokens tokens, InstantSource wallTime) {
    /// between a client's clock and ours; so long a signed request could be sent again
    static final Duration SKEW_MOST = Duration.ofMinutes(5);

    private static final String TOKEN = "X-Auth-Token";
    private static final String NEW_KEY =
            "create an API key on your account page, or with: carrel token --scope publish";
    private static final String ANEW =
            "remove the account for this server from your" + " publishing client, and then add the account again";

    /// A client and no browser, whether or not its proof holds.
    static boolean areOffered(Request request) {
        RequestHead head = request.head();
        return request.proof() == Proof.TOKEN
                || head.header(TOKEN).isPresent()
                || head.header("Authorization")
                        .filter(it -> it.startsWith("Key "))
                        .isPresent();
    }

    /// Its user may yet say yes.
    boolean isUnconfirmed(Request request) {
        return signedToken(request).map(tokens::claimOf).orElse(null) instanceof Claim.Unknown;
    }

    Principal publisher(Request request) throws PublishRefusal {
        Optional<String> signed = signedToken(request);
        Principal who = signed.isPresent() ? signer(request.head(), signed.get()) : keyHolder(request);
        publishing.requirePublisher(who);
        if (!AccessPolicy.allows(Requester.of(Credential.TOKEN, who), AccessRule.PUBLISH_TOKEN))
            throw new PublishRefusal(403, "this token does not have the `publish` scope; " + NEW_KEY);
        return who;
    }

    private static Optional<String> signedToken(Request request) {
        return request.head().header(TOKEN).filter(_ -> request.proof() != Proof.TOKEN);
    }

    private static Principal keyHolder(Request request) throws PublishRefusal {
        String why = areOffered(request) ? "the API key is unknown, revoked or expired; " : "an API key is required; ";
        return request.principal()
                .filter(_ -> request.proof() == Proof.TOKEN)
                .orElseThrow(() -> new PublishRefusal(401, why + NEW_KEY));
    }

    private Principal signer(RequestHead head, String token) throws PublishRefusal {
        return switch (tokens.claimOf(token)) {
            case Claim.Unknown() ->
                throw new PublishRefusal(401, "this client's token has not been confirmed or has expired; " + ANEW);
            case Claim.Ended() -> throw new PublishRefusal(401, "this client's token was revoked; " + ANEW);
            case Claim.Confirmed(var who, var key) -> {
                requireSigned(head, key);
                yield who;
            }
        };
    }

    /// The body is signed by its checksum, which `CheckedBody` holds it to.
    private void requireSigned(RequestHead head, ClientKey key) throws PublishRefusal {
        String date = head.header("Date").orElse("");
        Optional<String> checksum = head.header(CheckedBody.HEADER);
        String signed = String.join("\n", head.method(), head.path(), date, checksum.orElse(""));
        String signature = head.header("X-Auth-Signature").orElse("");
        if (checksum.isEmpty() || !key.hasSigned(signed.getBytes(StandardCharsets.UTF_8), signature))
            throw new PublishRefusal(401, "the request signature does not match this token's key; " + ANEW);
        // at a 401 R would wait in silence
        if (!isRecent(date))
            throw new PublishRefusal(
                    403,
                    "your computer's clock differs from the server's clock by more than " + SKEW_MOST.toMinutes()
                            + " minutes; correct your clock, or contact an administrator");
    }

    private boolean isRecent(String date) {
        try {
            Instant said = DateTimeFormatter.RFC_1123_DATE_TIME.parse(date, Instant::from);
            return Duration.between(said, wallTime.instant()).abs().compareTo(SKEW_MOST) <= 0;
        } catch (DateTimeParseException noDate) {
            return false;
        }
    }
}
