package org.carrel.auth;

import static org.carrel.domain.Require.require;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.api.TokenAnswer;
import org.carrel.api.TokenInfo;
import org.carrel.auth.identity.Accounts;
import org.carrel.cluster.store.NodeGroup;
import org.carrel.cluster.store.RecordType;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.ClientKey;
import org.carrel.domain.user.Scope;
import org.carrel.domain.user.UserId;

/// Creates, verifies and revokes bearer tokens, which consist of `carrel_` and 256 random bits. Only their SHA-256
/// digests are stored, so reading the store reveals no token. A token belongs to one account, and is never transferred
/// to another.
public final class Tokens {
    public static final String PREFIX = "carrel_";
    public static final int MAX_PER_USER = 100;
    public static final int MAX_TOKENS = 50_000;

    static final Duration MIN_LIFETIME = Duration.ofSeconds(60);
    static final Duration MAX_LIFETIME = Duration.ofDays(365);

    /// This limit includes revoked tokens that have not expired yet.
    private static final int MAX_RECORDS = 200_000;
    private static final int LENGTH = PREFIX.length() + 43;
    private static final int ID_LENGTH = 12;
    /// The record type for tokens. A token that is created on an agent is valid only there, for example to read the
    /// agent's metrics.
    ///
    /// The record of a revoked token is kept for a day after expiry, because a node whose clock is behind may still
    /// accept the token.
    private static final RecordType<TokenRecord> TYPE = RecordType.of(
                    "tokens", TokenRecord.class, TokenRecord::merged, MAX_RECORDS)
            .writtenBy(NodeGroup.GATEWAYS_AND_LOCAL)
            .keptUntil(token -> token.revoked() ? token.expires().plus(Duration.ofDays(1)) : token.expires())
            .validIf((digest, _) -> Secrets.isWellFormed(digest))
            .failingOnDamage();

    private final ReplicatedMap<TokenRecord> records;
    private final TokenIndex index;
    private final Accounts accounts;
    private final InstantSource clock;

    record Holder(UserId user, Set<Scope> scopes, String digest) {}

    record SigningClient(UserId user, ClientKey key) {}

    Tokens(ReplicatedStore store, Accounts accounts, InstantSource clock) throws IOException {
        this.records = store.map(TYPE);
        this.accounts = accounts;
        this.clock = clock;
        this.index = new TokenIndex(records.all()::containsKey);
        records.subscribe(index::update);
        records.warnNear("valid-tokens", MAX_TOKENS, () -> index.count(clock.instant()));
    }

    /// Creates a token. If the user already has 100 tokens, the one that would expire first is revoked.
    /// @param scopes at least one scope. When the user loses a permission, the token loses it too
    /// @param lifetime from 60 seconds to 365 days
    /// @throws IOException if the token cannot be saved, or if the cluster has `MAX_TOKENS` tokens
    public TokenAnswer create(UserId user, Set<Scope> scopes, Duration lifetime) throws IOException {
        String token = PREFIX + Secrets.random();
        TokenAnswer stored = store(user, scopes, lifetime, keyOf(Secrets.digest(token), scopes), Optional.empty())
                .orElseThrow();
        return new TokenAnswer(token, stored.expires(), stored.scopes());
    }

    /// Registers the digest of a token that the user's client has generated.
    /// @return the token's details without the token itself, or empty if the token already exists or was revoked
    public Optional<TokenAnswer> registerDigest(UserId user, Set<Scope> scopes, Duration lifetime, String digest)
            throws IOException {
        require(Secrets.isWellFormed(digest), "invalid token digest");
        if (Stream.of(digest, forContent(digest), forPublishing(digest)).anyMatch(records.all()::containsKey))
            return Optional.empty();
        return store(user, scopes, lifetime, keyOf(digest, scopes), Optional.empty());
    }

    /// Registers a publishing token that is valid for 365 days. The token is not a secret: the client proves its
    /// identity by signing each request.
    public Optional<TokenAnswer> registerSigned(UserId user, String digest, ClientKey key) throws IOException {
        require(Secrets.isWellFormed(digest), "invalid token digest");
        return store(user, Set.of(Scope.PUBLISH), MAX_LIFETIME, forSigning(digest), Optional.of(key));
    }

    private Optional<TokenAnswer> store(
            UserId user, Set<Scope> scopes, Duration lifetime, String digest, Optional<ClientKey> key)
            throws IOException {
        require(!scopes.isEmpty(), "a token must have at least one scope");
        require(
                lifetime.compareTo(MIN_LIFETIME) >= 0 && lifetime.compareTo(MAX_LIFETIME) <= 0,
                "a token's lifetime must be from 60 seconds to 365 days");
        Instant now = clock.instant().truncatedTo(ChronoUnit.SECONDS);
        TokenRecord token = new TokenRecord(
                user,
                Optional.of(accounts.idOf(user)),
                scopes.stream().map(Scope::word).toList(),
                now,
                now.plus(lifetime),
                key.map(ClientKey::text),
                false);
        synchronized (this) {
            if (records.get(digest).isPresent()) return Optional.empty();
            List<String> displaced = validTokensOf(user)
                    .sorted(Map.Entry.comparingByValue(
                            Comparator.comparing(TokenRecord::expires).reversed()))
                    .skip(MAX_PER_USER - 1)
                    .map(Map.Entry::getKey)
                    .toList();
            if (displaced.isEmpty()
                    && index.count(now) >= MAX_TOKENS
                    && records.all().values().stream()
                                    .filter(it -> validOwnerOf(it).isPresent())
                                    .count()
                            >= MAX_TOKENS)
                throw new IOException(
                        "the limit of " + MAX_TOKENS + " tokens has been reached; revoke some tokens first");
            records.update(digest, _ -> token);
            for (String oldest : displaced)
                records.enforce(oldest, known -> known.orElseThrow().revoke());
        }
        records.awaitReplication();
        return Optional.of(new TokenAnswer("", token.expires(), token.scopes()));
    }

    /// Revokes a token. The revocation takes effect even if the disk is full.
    /// @return false if this user has no such token
    public boolean revoke(UserId user, String id) throws IOException {
        List<Map.Entry<String, TokenRecord>> tokens =
                validTokensOf(user).filter(it -> idOf(it.getKey()).equals(id)).toList();
        for (Map.Entry<String, TokenRecord> token : tokens)
            records.enforce(token.getKey(), _ -> token.getValue().revoke());
        records.awaitReplication();
        return !tokens.isEmpty();
    }

    public List<TokenInfo> list(UserId user) {
        return validTokensOf(user)
                .sorted(Map.Entry.<String, TokenRecord>comparingByValue(Comparator.comparing(TokenRecord::created))
                        .thenComparing(Map.Entry::getKey))
                .map(it -> new TokenInfo(
                        idOf(it.getKey()),
                        it.getValue().scopes(),
                        it.getValue().created(),
                        it.getValue().expires()))
                .toList();
    }

    /// Returns the users who have a valid token.
    public Set<UserId> holders() {
        return records.all().values().stream()
                .flatMap(it -> validOwnerOf(it).stream())
                .collect(Collectors.toSet());
    }

    /// Returns the stored records, keyed by digest.
    public ReplicatedMap<TokenRecord> records() {
        return records;
    }

    /// Looks up a token without blocking. The lookup uses the digest, so its duration reveals nothing about the
    /// token.
    Optional<Holder> find(String token) {
        if (token.length() != LENGTH || !token.startsWith(PREFIX)) return Optional.empty();
        String digest = Secrets.digest(token);
        return holderOf(digest).or(() -> holderOf(forContent(digest))).or(() -> holderOf(forPublishing(digest)));
    }

    /// @return empty if the token is unknown, revoked or expired, or if its account was removed
    Optional<Holder> holderOf(String digest) {
        return records.get(digest)
                .flatMap(token -> validOwnerOf(token)
                        .map(user -> new Holder(
                                user,
                                token.scopes().stream()
                                        .flatMap(word -> Scope.of(word).stream())
                                        .collect(Collectors.toUnmodifiableSet()),
                                digest)));
    }

    /// Looks up the token of a client that signs its requests. This method never blocks.
    Optional<SigningClient> findSigned(String token) {
        return records.get(forSigning(Secrets.digest(token)))
                .flatMap(found -> validOwnerOf(found)
                        .flatMap(user -> found.key().map(key -> new SigningClient(user, new ClientKey(key)))));
    }

    /// Returns whether the token of a signing client was revoked, or its account was removed.
    boolean isSignedRevoked(String token) {
        return records.get(forSigning(Secrets.digest(token)))
                .filter(it -> it.revoked() || ownerOf(it).isEmpty())
                .isPresent();
    }

    long version() {
        return records.version() + accounts.version();
    }

    /// Returns the current name of the token's account, or empty if the account was removed or is unknown on this
    /// node.
    public Optional<UserId> ownerOf(TokenRecord token) {
        return Optional.of(accountOf(token))
                .filter(id -> !accounts.isRemoved(id))
                .flatMap(accounts::nameOf);
    }

    public AccountId accountOf(TokenRecord token) {
        return token.account().orElseGet(() -> accounts.idAt(token.user(), token.created()));
    }

    private Optional<UserId> validOwnerOf(TokenRecord token) {
        return !token.revoked() && clock.instant().isBefore(token.expires()) ? ownerOf(token) : Optional.empty();
    }

    private Stream<Map.Entry<String, TokenRecord>> validTokensOf(UserId user) {
        // The names differ if the account was renamed after a network partition.
        return Stream.of(user, accounts.idOf(user).originalName())
                .distinct()
                .flatMap(name -> index.digestsOf(name, clock.instant()).stream())
                .flatMap(digest -> records.get(digest).map(token -> Map.entry(digest, token)).stream())
                .filter(it -> validOwnerOf(it.getValue()).filter(user::equals).isPresent());
    }

    private static String idOf(String digest) {
        return digest.substring(0, ID_LENGTH);
    }

    /// Returns the key under which a token is stored. The key is normally the token's digest.
    ///
    /// COMPAT(c597d6f5): Older nodes ignore scopes that they do not know, and would let a token without any scope
    /// open the user's sessions. A token that has only the newer scopes `publish` and `content` therefore gets a
    /// derived key, under which those nodes replicate the token but cannot find it.
    private static String keyOf(String digest, Set<Scope> scopes) {
        if (!Set.of(Scope.PUBLISH, Scope.CONTENT).containsAll(scopes)) return digest;
        return scopes.contains(Scope.PUBLISH) ? forPublishing(digest) : forContent(digest);
    }

    private static String forContent(String digest) {
        return Secrets.digest("content " + digest);
    }

    private static String forPublishing(String digest) {
        return Secrets.digest("publish " + digest);
    }

    /// Returns the storage key for a token whose client signs each request. Lookups of bearer tokens never use this
    /// key, so no node accepts the token without a signature.
    private static String forSigning(String digest) {
        return Secrets.digest("signed " + digest);
    }
}
