package org.carrel.auth.file;

import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.carrel.auth.Account;
import org.carrel.auth.file.UsersFileContent.Entry;
import org.carrel.base.file.Rewrites;
import org.carrel.domain.app.Audience;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Remembers the users who have just disappeared from the end of the users file, which may still be being written.
/// Any thread may read an instance while one thread updates it.
final class MissingLines {
    private static final Logger log = LoggerFactory.getLogger(MissingLines.class);

    private final InstantSource time;
    private final Map<UserId, Missing> missing = new ConcurrentHashMap<>();

    /// Whether the file ended with a line break before the current rewrite.
    private boolean expectsLineBreak;
    private volatile String unfinishedLine = "";
    private Instant unfinishedUntil = Instant.MIN;
    private Optional<UserId> lastUser = Optional.empty();
    private volatile boolean endsWithLineBreak;

    private record Missing(Entry entry, Instant until) {}

    MissingLines(InstantSource time) {
        this.time = time;
    }

    /// Parses the text, except for a last line that was cut: `admin-office` must not be read as `admin`.
    UsersFileContent parse(String text, UsersFileContent before) {
        Instant now = time.instant();
        missing.values().removeIf(it -> !now.isBefore(it.until()));
        String finished = text.substring(0, text.lastIndexOf('\n') + 1);
        String usable = isUnfinished(text.substring(finished.length()), before, now) ? finished : text;
        UsersFileContent content = UsersFileContent.parse(usable, before.entries());
        if (lastUser.filter(user -> !content.entries().containsKey(user)).isPresent())
            before.entries().forEach((user, entry) -> {
                if (!content.entries().containsKey(user))
                    missing.put(user, new Missing(entry, now.plus(Rewrites.TIMEOUT)));
            });
        lastUser = usable.lines()
                .map(line -> line.split(":", 2)[0].strip())
                .filter(UserId::isWellFormed)
                .map(UserId::new)
                .filter(content.entries()::containsKey)
                .reduce((_, last) -> last);
        endsWithLineBreak = text.endsWith("\n");
        if (usable.equals(text) && content.entries().keySet().containsAll(missing.keySet()))
            expectsLineBreak = endsWithLineBreak;
        return content;
    }

    private boolean isUnfinished(String line, UsersFileContent before, Instant now) {
        if (!line.equals(unfinishedLine)) unfinishedUntil = now.plus(Rewrites.TIMEOUT);
        boolean isCut = now.isBefore(unfinishedUntil)
                && UsersFileContent.parse(line).entries().values().stream().anyMatch(it -> mayBeCut(it, before));
        if (isCut && !line.equals(unfinishedLine))
            log.info(
                    "the last line of the users file has no line break, and is ignored for now seconds={}",
                    Rewrites.TIMEOUT.toSeconds());
        unfinishedLine = isCut ? line : "";
        return isCut;
    }

    /// Many editors write no final line break, so a last line waits only if a cut would explain a change of rights.
    /// The groups decide even if the hash is new, because a generator may use a new salt on each run.
    private boolean mayBeCut(Entry line, UsersFileContent before) {
        Map<UserId, Entry> known = new HashMap<>(before.entries());
        missing.forEach((user, it) -> known.putIfAbsent(user, it.entry()));
        Entry old = known.get(line.account().user());
        if (old != null && isStartOf(line.hash().text(), old.hash().text())) return true;
        Set<String> had = old == null ? Set.of() : old.account().groups();
        Set<String> has = line.account().groups();
        if (!has.containsAll(had) && (expectsLineBreak || had.containsAll(has))) return true;
        List<String> gained = has.stream().filter(it -> !had.contains(it)).toList();
        if (expectsLineBreak && gained.contains(Audience.ADMINISTRATORS)) return true;
        return known.values().stream()
                .flatMap(it -> it.account().groups().stream())
                .anyMatch(group -> gained.stream().anyMatch(it -> isStartOf(it, group)));
    }

    private static boolean isStartOf(String part, String whole) {
        return whole.startsWith(part) && !whole.equals(part);
    }

    /// Call this once the content is in use, so that a reader always finds a user in one of the two.
    void forgetUsersOf(UsersFileContent content) {
        missing.keySet().removeIf(content.entries()::containsKey);
    }

    Optional<Account> find(Owner user) {
        return Optional.ofNullable(missing.get(user)).map(it -> it.entry().account());
    }

    /// Returns false if the file is whole, or if it looks as if somebody has deleted its last line.
    boolean looksCutShort() {
        return missing.size() > (endsWithLineBreak ? 1 : 0);
    }

    boolean isWaiting() {
        return !missing.isEmpty() || !unfinishedLine.isEmpty();
    }

    /// Returns whether the same text would now give another result.
    boolean hasExpired() {
        Instant now = time.instant();
        return missing.values().stream().anyMatch(it -> !now.isBefore(it.until()))
                || !unfinishedLine.isEmpty() && !now.isBefore(unfinishedUntil);
    }
}
