package org.carrel.feature.publishing.connect;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import org.carrel.auth.identity.SignedTokens;
import org.carrel.auth.identity.SignedTokens.Claim;
import org.carrel.base.http.Request;
import org.carrel.base.http.Request.AuthMethod;
import org.carrel.base.http.RequestHead;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.access.Credential;
import org.carrel.domain.access.Requester;
import org.carrel.domain.app.SecretValue;
import org.carrel.domain.user.ClientKey;
import org.carrel.domain.user.Principal;
import org.carrel.feature.publishing.service.ItemRights;
import org.carrel.feature.publishing.service.PublishRefusal;
import org.carrel.feature.publishing.service.Publishing;

/// Authenticates publishing clients by API key or request signature. Cookies are ignored, because any web page could
/// make a browser send them.
/// @param wallTime the clock against which request timestamps are checked
record ConnectAuthenticator(Publishing publishing, SignedTokens tokens, InstantSource wallTime) {
    /// The maximum difference between the client's and the server's clock. A signed request can be replayed within
    /// this period.
    static final Duration MAX_CLOCK_SKEW = Duration.ofMinutes(5);

    private static final String TOKEN_HEADER = "X-Auth-Token";
    private static final String CREATE_KEY_HINT =
            "create an API key on your account page, or with: carrel token --scope publish";
    private static final String CONTENT_KEY_HINT =
            "create an API key on your account page, or with: carrel token --scope content";
    private static final String RECONNECT_HINT =
            "remove the account for this server from your" + " publishing client, and then add the account again";

    /// Returns whether the request carries client credentials, valid or not. This distinguishes publishing clients
    /// from browsers.
    static boolean hasCredentials(Request request) {
        RequestHead head = request.head();
        return request.authMethod() == AuthMethod.TOKEN
                || head.header(TOKEN_HEADER).isPresent()
                || head.header("Authorization")
                        .filter(it -> it.startsWith("Key ") || it.startsWith("Bearer carrel_"))
                        .isPresent();
    }

    /// Returns the API key that authenticated the request, without the scheme before it.
    static Optional<SecretValue> keyOf(Request request) {
        return request.head()
                .header("Authorization")
                .filter(_ -> request.authMethod() == AuthMethod.TOKEN)
                .map(String::strip)
                .map(it -> new SecretValue(it.substring(it.lastIndexOf(' ') + 1)));
    }

    /// Returns whether the request uses a token that its user has not confirmed yet.
    boolean isUnconfirmed(Request request) {
        return signedToken(request).map(tokens::claimOf).orElse(null) instanceof Claim.Unknown;
    }

    /// @param rule `CONTENT`, `WRITE_PIN` or `PUBLISH_TOKEN`
    Principal caller(Request request, AccessRule rule) throws PublishRefusal {
        Optional<Principal> item =
                request.principal().filter(it -> it.callingItem().isPresent());
        if (item.isEmpty()) return rule == AccessRule.CONTENT ? reader(request) : publisher(request);
        return item.filter(it -> AccessPolicy.allows(Requester.of(Credential.TOKEN, it), rule))
                .orElseThrow(ItemRights::onlyPins);
    }

    Principal publisher(Request request) throws PublishRefusal {
        Optional<String> signed = signedToken(request);
        Principal principal = signed.isPresent() ? signer(request, signed.get()) : keyHolder(request, CREATE_KEY_HINT);
        publishing.requirePublisher(principal);
        if (!AccessPolicy.allows(Requester.of(Credential.TOKEN, principal), AccessRule.PUBLISH_TOKEN))
            throw new PublishRefusal(403, "this token does not have the `publish` scope; " + CREATE_KEY_HINT);
        request.recheckWith(
                () -> tokens.refreshed(principal).filter(publishing::mayPublish).isPresent());
        return principal;
    }

    /// Authenticates a user who reads published content, and who needs no permission to publish.
    Principal reader(Request request) throws PublishRefusal {
        Optional<String> signed = signedToken(request);
        Principal principal = signed.isPresent() ? signer(request, signed.get()) : keyHolder(request, CONTENT_KEY_HINT);
        if (!AccessPolicy.readsContent(principal))
            throw new PublishRefusal(403, "this token does not have the `content` scope; " + CONTENT_KEY_HINT);
        return principal;
    }

    private static Optional<String> signedToken(Request request) {
        return request.head().header(TOKEN_HEADER).filter(_ -> request.authMethod() != AuthMethod.TOKEN);
    }

    private static Principal keyHolder(Request request, String hint) throws PublishRefusal {
        String reason =
                hasCredentials(request) ? "the API key is unknown, revoked or expired; " : "an API key is required; ";
        return request.principal()
                .filter(_ -> request.authMethod() == AuthMethod.TOKEN)
                .orElseThrow(() -> new PublishRefusal(401, reason + hint));
    }

    private Principal signer(Request request, String token) throws PublishRefusal {
        return switch (tokens.claimOf(token)) {
            case Claim.Unknown() ->
                throw new PublishRefusal(
                        401, "this client's token has not been confirmed or has expired; " + RECONNECT_HINT);
            case Claim.Ended() -> throw new PublishRefusal(401, "this client's token was revoked; " + RECONNECT_HINT);
            case Claim.Confirmed(var principal, var key) -> {
                requireSigned(request.head(), key);
                request.recheckWith(() -> tokens.claimOf(token) instanceof Claim.Confirmed);
                yield principal;
            }
        };
    }

    /// Verifies the request's signature and timestamp. The signature covers the checksum header.
    /// `ChecksumVerifyingStream` later checks the body against that header.
    private void requireSigned(RequestHead head, ClientKey key) throws PublishRefusal {
        String date = head.header("Date").orElse("");
        Optional<String> checksum = head.header(ChecksumVerifyingStream.HEADER);
        String signed = String.join("\n", head.method(), head.path(), date, checksum.orElse(""));
        String signature = head.header("X-Auth-Signature").orElse("");
        if (checksum.isEmpty() || !key.hasSigned(signed.getBytes(StandardCharsets.UTF_8), signature))
            throw new PublishRefusal(401, "the request signature does not match this token's key; " + RECONNECT_HINT);
        // Respond with 403, because after a 401 the R client would keep waiting without showing an error.
        if (!isRecent(date))
            throw new PublishRefusal(
                    403,
                    "your computer's clock differs from the server's clock by more than " + MAX_CLOCK_SKEW.toMinutes()
                            + " minutes; correct your clock, or contact an administrator");
    }

    private boolean isRecent(String date) {
        try {
            Instant sentAt = DateTimeFormatter.RFC_1123_DATE_TIME.parse(date, Instant::from);
            return Duration.between(sentAt, wallTime.instant()).abs().compareTo(MAX_CLOCK_SKEW) <= 0;
        } catch (DateTimeParseException noDate) {
            return false;
        }
    }
}
