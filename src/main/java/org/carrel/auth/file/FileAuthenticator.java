package org.carrel.auth.file;

import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.zip.CRC32;
import org.carrel.auth.Account;
import org.carrel.auth.Authenticator;
import org.carrel.auth.file.UserLines.Entry;
import org.carrel.domain.user.UserId;

/// Sign-in by a password whose hash is here: in the users file, or behind it in another list.
///
/// For an unknown user the hash of somebody else is computed and the result thrown away, always the same somebody
/// for the same name: so neither one answer's time nor many tell who exists, whatever kinds of hashes the file
/// holds.
public final class FileAuthenticator implements Authenticator {
    /// Each check may take 19 MiB (256 at most): more at once would be an attack on memory.
    private static final int AT_ONCE = Math.clamp(Runtime.getRuntime().availableProcessors(), 1, 4);

    private static final PasswordHash NOBODY = new PasswordHash(
            "$argon2id$v=19$m=19456,t=2,p=1$AAAAAAAAAAAAAAAAAAAAAA$AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA");

    private final UsersFile usersFile;
    private final Function<UserId, Optional<Entry>> others;
    private final Predicate<UserId> confirmsOnly;
    private final Semaphore turns = new Semaphore(AT_ONCE, true);
    private final byte[] salt = new byte[16];
    private Decoys decoys = new Decoys(new UserLines(Map.of(), List.of()), List.of());

    private record Decoys(UserLines of, List<PasswordHash> hashes) {}

    /// @param others whom the file doesn't name. They are asked here: a way of their own would take its time for them
    ///               alone, and so tell who exists.
    /// @param confirmsOnly those of the others whose password is not valid for signing in
    public FileAuthenticator(
            UsersFile usersFile, Function<UserId, Optional<Entry>> others, Predicate<UserId> confirmsOnly) {
        this.confirmsOnly = confirmsOnly;
        this.usersFile = usersFile;
        this.others = others;
        new SecureRandom().nextBytes(salt);
    }

    @Override
    public String name() {
        return "file";
    }

    @Override
    public Verdict authenticate(Credentials credentials) throws InterruptedException {
        Optional<Entry> entry =
                credentials.user().flatMap(it -> usersFile.entry(it).or(() -> others.apply(it)));
        PasswordHash hash = entry.map(Entry::hash).orElseGet(() -> decoy(credentials.name()));
        boolean holds = check(hash, credentials.password());
        if (entry.isEmpty()) return new Verdict.NotMine();
        if (!holds) return new Verdict.Challenge("wrong password");
        Account account = entry.get().account();
        return confirmsOnly.test(account.user()) ? new Verdict.ConfirmsOnly(account) : new Verdict.Known(account);
    }

    private boolean check(PasswordHash hash, String password) throws InterruptedException {
        turns.acquire();
        try {
            return hash.holds(password);
        } finally {
            turns.release();
        }
    }

    private synchronized PasswordHash decoy(String unknown) {
        UserLines now = usersFile.lines();
        if (decoys.of() != now)
            decoys = new Decoys(
                    now,
                    now.entries().values().stream()
                            .sorted(Comparator.comparing(
                                    entry -> entry.account().user()))
                            .map(Entry::hash)
                            .toList());
        if (decoys.hashes().isEmpty()) return NOBODY;
        CRC32 crc = new CRC32();
        crc.update(salt);
        crc.update(unknown.getBytes(StandardCharsets.UTF_8));
        return decoys.hashes().get((int) (crc.getValue() % decoys.hashes().size()));
    }
}
