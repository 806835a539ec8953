package org.carrel.web.rest;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.carrel.web.api.ApiWords;
import org.carrel.base.json.Items;
import org.carrel.web.api.Me;
import org.carrel.web.api.SignedTokenRequest;
import org.carrel.web.api.TokenAnswer;
import org.carrel.web.api.TokenInfo;
import org.carrel.web.api.TokenRequest;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.user.ClientKey;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.Scope;
import org.carrel.domain.user.UserId;
import org.carrel.base.http.Answer;
import org.carrel.base.audit.Audit;
import org.carrel.base.audit.Audit.Entry;
import org.carrel.base.audit.Audit.What;
import org.carrel.feature.publishing.service.PublishRefusal;
import org.carrel.web.rest.Route.Shape;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Who asks, and the tokens by which programs ask. A token is only ever made by whoever has just proved who they are.
public final class TokenResources {
    private static final Logger LOG = LoggerFactory.getLogger(TokenResources.class);
    private static final long LEAST_SECONDS = 60;
    private static final long MOST_SECONDS = 31_536_000;
    private static final long USUAL_SECONDS = 86_400;
    private static final Pattern DIGEST = Pattern.compile("[A-Za-z0-9_-]{43}");

    private final TokenDesk tokens;
    private final CsrfCheck csrf;
    private final Audit audit;

    public TokenResources(TokenDesk tokens, CsrfCheck csrf, Audit audit) {
        this.tokens = tokens;
        this.csrf = csrf;
        this.audit = audit;
    }

    public List<Route> routes() {
        return List.of(
                Route.get(ApiWords.ME, "me", "Get the authenticated user")
                        .to(AccessRule.USE)
                        .answers(200, new Shape.Record(Me.class), "the authenticated user")
                        .by(this::me),
                Route.post(
                                ApiWords.TOKENS,
                                "makeToken",
                                "Create a token; requires your user name and password (HTTP Basic authentication)")
                        .to(AccessRule.PASSWORD)
                        .takes(TokenRequest.class)
                        .answers(
                                201,
                                new Shape.Record(TokenAnswer.class),
                                "the token was created; the token is shown only in this response")
                        .fails(409, "a token with this SHA-256 digest already exists")
                        .fails(429, "too many password attempts; the Retry-After header says when to try again")
                        .by(this::make),
                Route.post(
                                ApiWords.SIGNED_TOKENS,
                                "confirmClient",
                                "Authorize a publishing client to act on your behalf for 365 days")
                        .to(AccessRule.PASSWORD)
                        .takes(SignedTokenRequest.class)
                        .answers(
                                201,
                                new Shape.Record(TokenAnswer.class),
                                "the client was authorized and now appears in your list of tokens")
                        .fails(409, "the client is already authorized")
                        .fails(429, "too many password attempts; the Retry-After header says when to try again")
                        .by(this::confirm),
                Route.get(ApiWords.TOKENS, "listTokens", "List your tokens, without their secret values")
                        .to(AccessRule.USE)
                        .answers(200, new Shape.ListOf(TokenInfo.class), "the tokens")
                        .by(apiCall -> ApiCall.json(
                                200, new Items<>(tokens.list(apiCall.asker().person())))),
                Route.delete(ApiWords.TOKENS + "/{id}", "revokeToken", "Revoke a token immediately")
                        .to(AccessRule.USE)
                        .answers(204, new Shape.Nothing(), "the token was revoked")
                        .fails(404, "the token does not exist or belongs to another user")
                        .by(this::revoke));
    }

    private Answer me(ApiCall apiCall) {
        Principal who = apiCall.asker();
        return ApiCall.json(
                200,
                new Me(
                        who.user().value(),
                        who.groups().stream().sorted().toList(),
                        who.isAdmin(),
                        csrf.tokenFor(apiCall.request()),
                        apiCall.users().realNameOf(who.user()).orElse(null)));
    }

    private Answer make(ApiCall apiCall) throws IOException {
        Principal who = apiCall.asker();
        TokenRequest wanted = apiCall.body(TokenRequest.class);
        long seconds = Optional.ofNullable(wanted.expiresIn()).orElse(USUAL_SECONDS);
        if (seconds < LEAST_SECONDS || seconds > MOST_SECONDS)
            throw apiCall.refuse(400, "expiresIn: must be from " + LEAST_SECONDS + " to " + MOST_SECONDS + " seconds");
        Set<Scope> scopes = scopes(Optional.ofNullable(wanted.scopes()).orElse(List.of("use")), who, apiCall);
        Duration life = Duration.ofSeconds(seconds);
        @Nullable String digest = wanted.digest();
        TokenAnswer made = digest == null
                ? tokens.make(who.person(), scopes, life)
                : taken(who.person(), scopes, life, digest, apiCall);
        return noted(made, apiCall);
    }

    private Answer confirm(ApiCall apiCall) throws IOException {
        SignedTokenRequest client = apiCall.body(SignedTokenRequest.class);
        requirePublisher(apiCall);
        String digest = wellFormed(Objects.requireNonNullElse(client.digest(), ""), apiCall);
        ClientKey key;
        try {
            key = new ClientKey(Objects.requireNonNullElse(client.publicKey(), ""));
        } catch (IllegalArgumentException unfit) {
            throw apiCall.refuse(400, "publicKey: must be an RSA key of 2048 to 4096 bits, encoded in base64url");
        }
        TokenAnswer made = tokens.takeSigned(apiCall.asker().person(), digest, key)
                .orElseThrow(() ->
                        apiCall.refuse(409, "this token already exists; run the command again to request a new token"));
        return noted(made, apiCall);
    }

    private Answer noted(TokenAnswer made, ApiCall apiCall) {
        Principal who = apiCall.asker();
        LOG.info("token created user={} scopes={} expires={}", who.user(), made.scopes(), made.expires());
        audit.note(Entry.of(What.TOKEN_MADE, who.user(), Entry.OK)
                .with("scopes", String.join(",", made.scopes()))
                .with("expires", made.expires())
                .asked(apiCall.head()));
        return ApiCall.json(201, made);
    }

    /// For a command that asks its user to say yes on a page.
    private TokenAnswer taken(UserId user, Set<Scope> scopes, Duration life, String digest, ApiCall apiCall) {
        return tokens.take(user, scopes, life, wellFormed(digest, apiCall))
                .orElseThrow(() ->
                        apiCall.refuse(409, "this token already exists; run the command again to request a new token"));
    }

    private static String wellFormed(String digest, ApiCall apiCall) {
        if (!DIGEST.matcher(digest).matches())
            throw apiCall.refuse(400, "digest: must be the SHA-256 hash of a token, encoded in base64url");
        return digest;
    }

    private Answer revoke(ApiCall apiCall) {
        if (!tokens.revoke(apiCall.asker().person(), apiCall.name("id")))
            throw apiCall.refuse(404, "token not found among your tokens");
        LOG.info("token revoked user={}", apiCall.asker().user());
        audit.note(Entry.of(What.TOKEN_REVOKED, apiCall.asker().user(), Entry.OK)
                .with("token", apiCall.name("id"))
                .asked(apiCall.head()));
        return Answer.empty(204);
    }

    private Set<Scope> scopes(List<String> words, Principal who, ApiCall apiCall) {
        List<String> mine = new ArrayList<>();
        for (Scope scope : Scope.values()) if (who.may(scope)) mine.add(scope.word());
        if (words.isEmpty())
            throw apiCall.refuse(400, "scopes: must contain at least one of " + String.join(", ", mine));
        EnumSet<Scope> scopes = EnumSet.noneOf(Scope.class);
        for (String word : words) {
            Scope scope = Optional.ofNullable(word)
                    .flatMap(Scope::of)
                    .filter(it -> it == Scope.PUBLISH || who.may(it))
                    .orElseThrow(() -> apiCall.refuse(
                            400, "scopes: must contain only scopes that you have: " + String.join(", ", mine)));
            scopes.add(scope);
        }
        if (scopes.contains(Scope.PUBLISH)) requirePublisher(apiCall);
        return scopes;
    }

    private void requirePublisher(ApiCall apiCall) {
        try {
            tokens.requirePublisher(apiCall.asker());
        } catch (PublishRefusal refused) {
            throw apiCall.refuse(refused.status(), refused.sentence());
        }
    }
}
