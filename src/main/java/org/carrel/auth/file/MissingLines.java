package org.carrel.auth.file;

import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.carrel.auth.Account;
import org.carrel.base.file.Rewrites;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;

/// Remembers the users who have just disappeared from the end of the users file, which may still be being written.
/// Any thread may read an instance while one thread updates it.
final class MissingLines {
    private final InstantSource time;
    private final Map<UserId, Missing> missing = new ConcurrentHashMap<>();

    /// The text before the current rewrite, with which an unfinished last line is compared.
    private String reference = "";
    private volatile String unfinishedLine = "";
    private Instant unfinishedUntil = Instant.MIN;
    private Optional<UserId> lastUser = Optional.empty();
    private volatile boolean endsWithLineBreak;

    private record Missing(Account account, Instant until) {}

    MissingLines(InstantSource time) {
        this.time = time;
    }

    /// Parses the text, except for a last line that was cut: `admin-office` must not be read as `admin`.
    UsersFileContent parse(String text, UsersFileContent before) {
        Instant now = time.instant();
        missing.values().removeIf(it -> !now.isBefore(it.until()));
        String finished = text.substring(0, text.lastIndexOf('\n') + 1);
        String usable = isUnfinished(text.substring(finished.length()), now) ? finished : text;
        UsersFileContent content = UsersFileContent.parse(usable, before.entries());
        if (lastUser.filter(user -> !content.entries().containsKey(user)).isPresent())
            before.entries().forEach((user, entry) -> {
                if (!content.entries().containsKey(user))
                    missing.put(user, new Missing(entry.account(), now.plus(Rewrites.TIMEOUT)));
            });
        lastUser = usable.lines()
                .map(line -> line.split(":", 2)[0].strip())
                .filter(UserId::isWellFormed)
                .map(UserId::new)
                .filter(content.entries()::containsKey)
                .reduce((_, last) -> last);
        if (usable.equals(text) && content.entries().keySet().containsAll(missing.keySet())) reference = text;
        endsWithLineBreak = text.endsWith("\n");
        return content;
    }

    private boolean isUnfinished(String line, Instant now) {
        if (!line.equals(unfinishedLine)) unfinishedUntil = now.plus(Rewrites.TIMEOUT);
        boolean isCut = !line.isEmpty()
                && now.isBefore(unfinishedUntil)
                && reference.lines().anyMatch(old -> old.startsWith(line) && !old.equals(line));
        unfinishedLine = isCut ? line : "";
        return isCut;
    }

    /// Call this once the content is in use, so that a reader always finds a user in one of the two.
    void forgetUsersOf(UsersFileContent content) {
        missing.keySet().removeIf(content.entries()::containsKey);
    }

    Optional<Account> find(Owner user) {
        return Optional.ofNullable(missing.get(user)).map(Missing::account);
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
