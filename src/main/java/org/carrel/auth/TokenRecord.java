package org.carrel.auth;

import static org.carrel.domain.Require.require;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.UserId;

/// A token in the replicated store, where its key is the token's SHA-256 digest.
/// @param user    the owner's name when the token was created
/// @param account the owner; empty if an earlier version created the token
/// @param key     of a client that signs its requests, as `ClientKey` writes it
/// @param revoked final; the record is kept until the token would have expired, so that no node can bring it back
public record TokenRecord(
        UserId user,
        Optional<AccountId> account,
        List<String> scopes,
        Instant created,
        Instant expires,
        Optional<String> key,
        boolean revoked) {
    public TokenRecord {
        scopes = scopes.stream().distinct().sorted().toList();
        require(!expires.isAfter(created.plus(Tokens.LONGEST)), "a token's lifetime must be at most 365 days");
    }

    /// Earlier versions pass a token on without its account, its key and the scopes that they do not know.
    TokenRecord merged(TokenRecord other) {
        boolean same = user.equals(other.user)
                && created.equals(other.created)
                && expires.equals(other.expires)
                && agree(account, other.account)
                && agree(key, other.key);
        // A client can register its own token. If it does so twice during a partition, neither registration is valid.
        if (!same) return (toString().compareTo(other.toString()) < 0 ? this : other).revoke();
        return new TokenRecord(
                user,
                account.or(other::account),
                Stream.concat(scopes.stream(), other.scopes.stream()).toList(),
                created,
                expires,
                key.or(other::key),
                revoked || other.revoked);
    }

    public TokenRecord revoke() {
        return new TokenRecord(user, account, scopes, created, expires, key, true);
    }

    private static <T> boolean agree(Optional<T> one, Optional<T> other) {
        return one.isEmpty() || other.isEmpty() || one.equals(other);
    }
}
