package org.carrel.domain.quota;

import static org.carrel.domain.Require.require;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.carrel.domain.node.Metadata;
import org.carrel.domain.user.UserId;

/// More than the rules allow, for one user and for a time. A machine remembers it, and all hear of it.
/// @param id       1 to 16 of `a-z 0-9`
/// @param time     more in each calendar week, 0 to 60 days
/// @param sessions more at once, 0 to 1000
/// @param until    then it is over
/// @param by       who gave it
public record Grant(String id, UserId user, Duration time, int sessions, Instant until, String by) {
    public static final Duration TIME_MOST = Duration.ofDays(60);
    public static final int SESSIONS_MOST = 1000;
    private static final String KEY = "grant.";

    public Grant {
        require(id.matches("[a-z0-9]{1,16}"), "invalid grant ID: " + id);
        require(
                !time.isNegative() && time.compareTo(TIME_MOST) <= 0,
                "a quota increase can add at most 60 days of session time per week");
        require(
                sessions >= 0 && sessions <= SESSIONS_MOST,
                "a quota increase can add at most " + SESSIONS_MOST + " sessions");
        require(time.isPositive() || sessions > 0, "a quota increase must add session time, sessions, or both");
    }

    /// What is to be remembered.
    public Metadata.Change change() {
        return Metadata.Change.set(
                key(id), String.join(" ", user.value(), time.toString(), "" + sessions, "" + until, by));
    }

    public static String key(String id) {
        return KEY + id;
    }

    public static boolean isKey(String key) {
        return key.startsWith(KEY);
    }

    public boolean holds(Instant now) {
        return now.isBefore(until);
    }

    /// Those that machines remember, over or not; what isn't one is passed over.
    public static List<Grant> in(Stream<Metadata> remembered) {
        return remembered
                .flatMap(metadata -> metadata.entries().entrySet().stream())
                .flatMap(entry -> read(entry).stream())
                .distinct()
                .toList();
    }

    private static Optional<Grant> read(Map.Entry<String, String> entry) {
        String[] words = entry.getValue().split(" ");
        if (!isKey(entry.getKey()) || words.length != 5) return Optional.empty();
        try {
            return Optional.of(new Grant(
                    entry.getKey().substring(KEY.length()),
                    new UserId(words[0]),
                    Duration.parse(words[1]),
                    Integer.parseInt(words[2]),
                    Instant.parse(words[3]),
                    words[4]));
        } catch (IllegalArgumentException | DateTimeException notOurs) {
            return Optional.empty();
        }
    }
}
