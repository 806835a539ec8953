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
import org.carrel.api.ApiProtocol;
import org.carrel.api.Me;
import org.carrel.api.SignedTokenRequest;
import org.carrel.api.TokenAnswer;
import org.carrel.api.TokenInfo;
import org.carrel.api.TokenRequest;
import org.carrel.base.audit.Audit;
import org.carrel.base.audit.Audit.Entry;
import org.carrel.base.audit.Audit.EventType;
import org.carrel.base.http.Answer;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.ClientKey;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.Scope;
import org.carrel.domain.user.UserId;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Provides the REST endpoints for the current user and for API tokens. Creating a token always requires
/// re-authentication.
public record TokenResources(TokenService tokens, Publishers publishers, CsrfCheck csrf, Audit audit) {
    private static final Logger LOG = LoggerFactory.getLogger(TokenResources.class);
    private static final long MIN_LIFETIME_SECONDS = 60;
    private static final long MAX_LIFETIME_SECONDS = 31_536_000;
    private static final long DEFAULT_LIFETIME_SECONDS = 86_400;
    private static final Pattern DIGEST = Pattern.compile("[A-Za-z0-9_-]{43}");

    public List<Route> routes() {
        return List.of(
                Route.get(ApiProtocol.ME, "me", "Get the authenticated user")
                        .requires(AccessRule.USE)
                        .answers(200, Me.class, "the authenticated user")
                        .handledBy(this::me),
                Route.post(
                                ApiProtocol.TOKENS,
                                "makeToken",
                                "Create a token; requires your user name and password (HTTP Basic authentication)")
                        .requires(AccessRule.PASSWORD)
                        .requestBody(TokenRequest.class)
                        .answers(
                                201,
                                TokenAnswer.class,
                                "the token was created; the token is shown only in this response")
                        .fails(409, "a token with this SHA-256 digest already exists")
                        .fails(429, "too many password attempts; the Retry-After header says when to try again")
                        .handledBy(this::create),
                Route.post(
                                ApiProtocol.SIGNED_TOKENS,
                                "confirmClient",
                                "Authorize a publishing client to act on your behalf for 365 days")
                        .requires(AccessRule.PASSWORD)
                        .requestBody(SignedTokenRequest.class)
                        .answers(
                                201,
                                TokenAnswer.class,
                                "the client was authorized and now appears in your list of tokens")
                        .fails(409, "the client is already authorized")
                        .fails(429, "too many password attempts; the Retry-After header says when to try again")
                        .handledBy(this::authorizeClient),
                Route.get(ApiProtocol.TOKENS, "listTokens", "List your tokens, without their secret values")
                        .requires(AccessRule.USE)
                        .answersList(TokenInfo.class, "the tokens")
                        .handledBy(apiCall ->
                                ApiCall.items(tokens.list(apiCall.caller().person()))),
                Route.delete(ApiProtocol.TOKENS + "/{id}", "revokeToken", "Revoke a token immediately")
                        .requires(AccessRule.USE)
                        .answersNoContent("the token was revoked")
                        .fails(404, "the token does not exist or belongs to another user")
                        .handledBy(this::revoke));
    }

    private Answer me(ApiCall apiCall) {
        Principal caller = apiCall.caller();
        return ApiCall.json(
                200,
                new Me(
                        caller.user().value(),
                        caller.groups().stream().sorted().toList(),
                        caller.isAdmin(),
                        csrf.tokenFor(apiCall.request()),
                        apiCall.users().realNameOf(caller.user()).orElse(null)));
    }

    private Answer create(ApiCall apiCall) throws IOException {
        Principal caller = apiCall.caller();
        TokenRequest request = apiCall.body(TokenRequest.class);
        Duration lifetime = apiCall.lifetime(
                request.expiresIn(), DEFAULT_LIFETIME_SECONDS, MIN_LIFETIME_SECONDS, MAX_LIFETIME_SECONDS);
        Set<Scope> scopes = scopes(Optional.ofNullable(request.scopes()).orElse(List.of("use")), caller, apiCall);

        @Nullable String digest = request.digest();
        TokenAnswer created = digest == null
                ? tokens.create(caller.person(), scopes, lifetime)
                : register(caller.person(), scopes, lifetime, digest, apiCall);
        return auditAndRespond(created, apiCall);
    }

    private Answer authorizeClient(ApiCall apiCall) throws IOException {
        SignedTokenRequest client = apiCall.body(SignedTokenRequest.class);
        requirePublisher(apiCall);
        String digest = requireValidDigest(Objects.requireNonNullElse(client.digest(), ""), apiCall);
        ClientKey key;
        try {
            key = new ClientKey(Objects.requireNonNullElse(client.publicKey(), ""));
        } catch (IllegalArgumentException invalid) {
            throw apiCall.refuse(400, "publicKey: must be an RSA key of 2048 to 4096 bits, encoded in base64url");
        }
        TokenAnswer created =
                tokens.registerSigned(apiCall.caller().person(), digest, key).orElseThrow(() -> alreadyExists(apiCall));
        return auditAndRespond(created, apiCall);
    }

    private Answer auditAndRespond(TokenAnswer created, ApiCall apiCall) {
        Principal caller = apiCall.caller();
        LOG.info("token created user={} scopes={} expires={}", caller.user(), created.scopes(), created.expires());
        audit.note(Entry.of(EventType.TOKEN_MADE, caller.user(), Entry.OK)
                .with("scopes", String.join(",", created.scopes()))
                .with("expires", created.expires())
                .withRequest(apiCall.head()));
        return ApiCall.json(201, created);
    }

    /// Registers a token that a command-line client generated. The user has approved the token in a browser.
    private TokenAnswer register(UserId user, Set<Scope> scopes, Duration lifetime, String digest, ApiCall apiCall) {
        return tokens.register(user, scopes, lifetime, requireValidDigest(digest, apiCall))
                .orElseThrow(() -> alreadyExists(apiCall));
    }

    private static ApiRefusal alreadyExists(ApiCall apiCall) {
        return apiCall.refuse(
                409,
                Message.of("token.exists", "this token already exists; run the command again to request a new token"));
    }

    private static String requireValidDigest(String digest, ApiCall apiCall) {
        if (!DIGEST.matcher(digest).matches())
            throw apiCall.refuse(400, "digest: must be the SHA-256 hash of a token, encoded in base64url");
        return digest;
    }

    private Answer revoke(ApiCall apiCall) {
        if (!tokens.revoke(apiCall.caller().person(), apiCall.pathParameter("id")))
            throw apiCall.refuse(404, Message.of("token.not-found", "token not found among your tokens"));
        LOG.info("token revoked user={}", apiCall.caller().user());
        audit.note(apiCall.auditEntry(EventType.TOKEN_REVOKED)
                .with("token", apiCall.pathParameter("id"))
                .withRequest(apiCall.head()));
        return Answer.empty(204);
    }

    private Set<Scope> scopes(List<String> names, Principal caller, ApiCall apiCall) {
        List<String> allowed = new ArrayList<>();
        for (Scope scope : Scope.values())
            if (scope == Scope.CONTENT || caller.hasScope(scope)) allowed.add(scope.word());
        if (names.isEmpty())
            throw apiCall.refuse(400, "scopes: must contain at least one of " + String.join(", ", allowed));
        EnumSet<Scope> scopes = EnumSet.noneOf(Scope.class);
        for (String name : names) {
            Scope scope = Optional.ofNullable(name)
                    .flatMap(Scope::of)
                    .filter(it -> it == Scope.PUBLISH || allowed.contains(name))
                    .orElseThrow(() -> apiCall.refuse(
                            400, "scopes: must contain only scopes that you have: " + String.join(", ", allowed)));
            scopes.add(scope);
        }
        if (scopes.contains(Scope.PUBLISH)) requirePublisher(apiCall);
        return scopes;
    }

    private void requirePublisher(ApiCall apiCall) {
        Optional<String> reason = publishers.refusalReason(apiCall.caller());
        if (reason.isPresent()) throw apiCall.refuse(403, reason.get());
    }
}
