package org.carrel.auth;

import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import org.carrel.domain.user.Owner;

/// A replicated record of the times when one user signed out from all browsers.
///
/// Each sign-out has a sequence number. A new sign-in stores the highest number that its gateway knows (see
/// `SignInId`). Any sign-out with a higher number ends that sign-in, regardless of the nodes' clocks.
/// COMPAT(c597d6f5): Sign-ins from earlier Carrel versions have no number, and are compared by time.
///
/// A sign-out can exempt the sign-in that requested it. Both maps are keyed by the digest of the exempt sign-in's ID,
/// or by `""` for no exemption. Each map needs only its two highest entries, because a sign-in is exempt from at most
/// one entry.
/// @param numbers the sequence number of the last sign-out for each key
/// @param seconds the time of that sign-out, in seconds since 1970
public record UserSignOuts(Map<String, Long> numbers, Map<String, Long> seconds) {
    public static final UserSignOuts NONE = new UserSignOuts(Map.of(), Map.of());

    /// A digest of this length has 126 bits.
    private static final int DIGEST_LENGTH = 21;

    /// Caps the time from which sign-out sequence numbers are derived. The numbers then fit into a `SignInId` even
    /// if a clock is far ahead.
    private static final long MAX_SECONDS =
            Instant.parse("3000-01-01T00:00:00Z").getEpochSecond();

    public UserSignOuts {
        numbers = twoHighest(numbers);
        seconds = twoHighest(seconds);
    }

    /// Returns the key of a user's record. COMPAT(c597d6f5): Earlier versions identify the user by the same digest.
    static String keyOf(Owner user) {
        return digest(user.value());
    }

    static String exemptionKey(Optional<String> signInId) {
        return signInId.map(UserSignOuts::digest).orElse("");
    }

    long lastNumber() {
        return numbers.values().stream().max(Long::compare).orElse(0L);
    }

    /// Adds a sign-out. This node may have missed earlier sign-outs, and the new sequence number must exceed theirs
    /// too. Every sequence number is therefore at least the sign-out's time in seconds.
    public UserSignOuts plus(Instant at, String exemptionKey) {
        long number = Math.max(lastNumber() + 1, Math.min(at.getEpochSecond(), MAX_SECONDS));
        return merged(new UserSignOuts(Map.of(exemptionKey, number), Map.of(exemptionKey, at.getEpochSecond())));
    }

    boolean ends(SignedIn signedIn) {
        String own = digest(signedIn.login());
        OptionalLong known = SignInId.signOutNumber(signedIn.login());
        return known.isPresent()
                ? hasHigher(numbers, known.getAsLong(), own)
                : hasHigher(seconds, signedIn.authenticatedAt().getEpochSecond(), own);
    }

    UserSignOuts merged(UserSignOuts other) {
        return new UserSignOuts(highestOfEach(numbers, other.numbers), highestOfEach(seconds, other.seconds));
    }

    private static boolean hasHigher(Map<String, Long> signOuts, long than, String exemptionKey) {
        return signOuts.entrySet().stream()
                .anyMatch(it -> it.getValue() > than && !it.getKey().equals(exemptionKey));
    }

    private static Map<String, Long> highestOfEach(Map<String, Long> one, Map<String, Long> other) {
        Map<String, Long> both = new HashMap<>(one);
        other.forEach((key, value) -> both.merge(key, value, Math::max));
        return both;
    }

    private static Map<String, Long> twoHighest(Map<String, Long> all) {
        return all.entrySet().stream()
                .sorted(Map.Entry.<String, Long>comparingByValue().reversed().thenComparing(Map.Entry::getKey))
                .limit(2)
                .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    private static String digest(String text) {
        return Secrets.digest(text).substring(0, DIGEST_LENGTH);
    }
}
