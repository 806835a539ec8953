package org.carrel.auth;

import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import org.carrel.domain.user.Owner;

/// The sign-outs of one user from all browsers, as a record of the replicated store.
///
/// The sign-outs are numbered, and each new sign-in carries the highest number that its gateway knew (`SignInId`). A
/// higher number ends the sign-in, whatever the nodes' clocks say. Sign-ins made by earlier versions carry no number,
/// so for them the time decides.
///
/// A sign-out can spare the sign-in that asked for it. Both maps have the digest of that sign-in as their key, or
/// `""`. The two highest entries are enough, because no sign-in is spared by both.
/// @param numbers the number of the last sign-out that spared this sign-in
/// @param seconds the time of that sign-out, in seconds since 1970
public record UserSignOuts(Map<String, Long> numbers, Map<String, Long> seconds) {
    public static final UserSignOuts NONE = new UserSignOuts(Map.of(), Map.of());

    /// 126 bits
    private static final int DIGEST_LENGTH = 21;

    /// Keeps the numbers short enough for a `SignInId`, however wrong a clock is.
    private static final long MAX_SECONDS =
            Instant.parse("3000-01-01T00:00:00Z").getEpochSecond();

    public UserSignOuts {
        numbers = twoHighest(numbers);
        seconds = twoHighest(seconds);
    }

    /// The key of a user's record. Earlier versions name the user by the same digest.
    static String keyOf(Owner user) {
        return digest(user.value());
    }

    static String spared(Optional<String> signInId) {
        return signInId.map(UserSignOuts::digest).orElse("");
    }

    long lastNumber() {
        return numbers.values().stream().max(Long::compare).orElse(0L);
    }

    /// Adds a sign-out. Its number is at least the time in seconds, so that it also exceeds the numbers of earlier
    /// sign-outs that this node has not received.
    public UserSignOuts plus(Instant at, String spared) {
        long number = Math.max(lastNumber() + 1, Math.min(at.getEpochSecond(), MAX_SECONDS));
        return merged(new UserSignOuts(Map.of(spared, number), Map.of(spared, at.getEpochSecond())));
    }

    boolean ends(SignedIn signedIn) {
        String own = digest(signedIn.login());
        OptionalLong known = SignInId.signOutNumber(signedIn.login());
        return known.isPresent()
                ? hasHigher(numbers, known.getAsLong(), own)
                : hasHigher(seconds, signedIn.began().getEpochSecond(), own);
    }

    UserSignOuts merged(UserSignOuts other) {
        return new UserSignOuts(highestOfEach(numbers, other.numbers), highestOfEach(seconds, other.seconds));
    }

    private static boolean hasHigher(Map<String, Long> signOuts, long than, String unlessSpared) {
        return signOuts.entrySet().stream()
                .anyMatch(it -> it.getValue() > than && !it.getKey().equals(unlessSpared));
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
