package org.carrel.auth;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import org.carrel.base.http.Header;
import org.carrel.domain.route.Origin;

/// The signed cookie that authenticates a browser on the portal only. The cookie is valid for 12 hours and is renewed
/// when it is used after half of that time. A sign-in lasts at most 7 days from authentication.
///
/// The browser keeps an expired cookie for those 7 days. An editor may still be using the sign-in, and a
/// sign-out needs its ID (ADR 151).
final class PortalCookie {
    static final Duration LIFETIME = Duration.ofHours(12);
    static final Duration MAX_SIGN_IN_AGE = Duration.ofDays(7);
    private static final String PURPOSE = "portal cookie";

    private final Signer signer;
    private final InstantSource clock;

    PortalCookie(Signer signer, InstantSource clock) {
        this.signer = signer;
        this.clock = clock;
    }

    /// Returns the cookie for a new sign-in.
    /// @param signInId the ID of the new sign-in
    Header issue(Account account, String signInId, String scheme) {
        Instant now = clock.instant();
        return write(account, signInId, now, now, scheme);
    }

    /// Returns a renewed cookie for the same sign-in if the current cookie has passed half of its lifetime.
    Optional<Header> renew(SignedIn current, Account account, String scheme) {
        Instant at = clock.instant();
        if (!isRenewalDue(current, at)) return Optional.empty();
        return Optional.of(write(account, current.login(), current.authenticatedAt(), at, scheme));
    }

    static boolean isRenewalDue(SignedIn current, Instant now) {
        return Duration.between(current.issued(), now).compareTo(LIFETIME.dividedBy(2)) >= 0;
    }

    /// Returns the cookie's content if its signature is valid and it has not expired.
    Optional<SignedIn> read(String value) {
        return readEvenIfExpired(value).filter(it -> clock.instant().isBefore(it.expires()));
    }

    boolean hasExpired(String value) {
        return readEvenIfExpired(value).isPresent() && read(value).isEmpty();
    }

    /// Returns the sign-in as an editor that has just renewed its cookie would present it. The cutoff of
    /// `Revocations` can refuse the old portal cookie and still accept the editor's.
    Optional<SignedIn> readAsIfRenewed(String value) {
        return readEvenIfExpired(value).filter(this::isWithinMaxAge).map(it -> it.withIssued(clock.instant()));
    }

    private Optional<SignedIn> readEvenIfExpired(String value) {
        return signer.verify(PURPOSE, value)
                .flatMap(SignedIn::parse)
                .filter(it -> it.audience().equals(Origin.PORTAL));
    }

    /// Returns whether the sign-in is within its maximum age. This age is the limit for open connections. The
    /// cookie's expiry does not apply to them, because a connection cannot receive a new cookie.
    boolean isWithinMaxAge(SignedIn signedIn) {
        return clock.instant().isBefore(signedIn.authenticatedAt().plus(MAX_SIGN_IN_AGE));
    }

    private Header write(Account account, String signInId, Instant startedAt, Instant now, String scheme) {
        Instant expires = earlier(now.plus(LIFETIME), startedAt.plus(MAX_SIGN_IN_AGE));
        SignedIn signedIn =
                new SignedIn(account.user(), signInId, account.stamp(), startedAt, now, expires, Origin.PORTAL, "");
        Duration left = Duration.between(now, startedAt.plus(MAX_SIGN_IN_AGE));
        return AuthCookies.set(scheme, AuthCookies.PORTAL, signer.sign(PURPOSE, signedIn.text()), left);
    }

    static Instant earlier(Instant one, Instant other) {
        return one.isBefore(other) ? one : other;
    }
}
