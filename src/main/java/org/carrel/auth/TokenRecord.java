package org.carrel.auth;

import static org.carrel.domain.Require.require;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.UserId;

/// A token in the replicated store, where its key is the token's SHA-256 digest.
/// @param user the owner's name when the token was created
/// @param account the owner, or empty if an earlier version created the token. COMPAT(c597d6f5)
/// @param key the key of a client that signs its requests, in the format of `ClientKey`
/// @param revoked whether the token is permanently revoked. The record is kept until the token would have expired, so
///     that no node can restore the token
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
        require(!expires.isAfter(created.plus(Tokens.MAX_LIFETIME)), "a token's lifetime must be at most 365 days");
    }

    /// Merges two records of the same token. COMPAT(c597d6f5): Fields may be missing, because earlier versions
    /// replicate a token without its account, its key and any scopes that they do not know.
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
