package org.carrel.auth.file;

import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.zip.CRC32;
import org.carrel.auth.Account;
import org.carrel.auth.Authenticator;
import org.carrel.auth.UserDirectory;
import org.carrel.auth.file.UsersFileContent.Entry;
import org.carrel.base.RandomBytes;
import org.carrel.domain.user.UserId;

/// Checks a password against a hash that Carrel stores, either in the users file or in a fallback list.
///
/// For an unknown user, the password is checked against another user's hash and the result is discarded. The same name
/// always selects the same decoy hash. Response times therefore do not reveal which users exist, even over many
/// attempts and with mixed hash algorithms.
public final class FileAuthenticator implements Authenticator {
    private static final PasswordHash DEFAULT_DECOY = new PasswordHash(
            "$argon2id$v=19$m=19456,t=2,p=1$AAAAAAAAAAAAAAAAAAAAAA$AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA");

    private final UsersFile usersFile;
    private final Function<UserId, Optional<Entry>> fallback;
    private final Function<String, Optional<UserId>> nameByAddress;
    private final UserDirectory directory;
    private final Predicate<UserId> confirmsOnly;
    private final byte[] salt = RandomBytes.next(16);
    private Decoys decoys = new Decoys(new UsersFileContent(Map.of(), List.of()), List.of());

    private record Decoys(UsersFileContent source, List<PasswordHash> hashes) {}

    /// @param fallback looks up users who are not in the users file. They have no authenticator of their own,
    ///     because its additional hash check would take time and reveal that they exist
    /// @param nameByAddress finds the user who may sign in with an email address
    /// @param directory decides whether a user may sign in, and with which groups
    /// @param confirmsOnly selects the fallback users whose password is valid for re-authentication but not for
    ///     signing in
    public FileAuthenticator(
            UsersFile usersFile,
            Function<UserId, Optional<Entry>> fallback,
            Function<String, Optional<UserId>> nameByAddress,
            UserDirectory directory,
            Predicate<UserId> confirmsOnly) {
        this.directory = directory;
        this.confirmsOnly = confirmsOnly;
        this.usersFile = usersFile;
        this.fallback = fallback;
        this.nameByAddress = nameByAddress;
    }

    @Override
    public String name() {
        return "file";
    }

    @Override
    public Verdict authenticate(Credentials credentials) {
        Optional<Entry> named = credentials.user().flatMap(this::entryOf);
        Optional<Entry> entry =
                named.or(() -> nameByAddress.apply(credentials.name()).flatMap(this::entryOf));
        PasswordHash hash = entry.map(Entry::hash).orElseGet(() -> decoy(credentials.name()));
        boolean matches = hash.matches(credentials.password());
        Optional<Account> current = entry.flatMap(it -> directory
                .find(it.account().user())
                .filter(now -> now.stamp().equals(it.account().stamp())));
        if (current.isEmpty()) return new Verdict.UnknownUser();
        // A lecturer chooses the address, which may be the name of another person at an identity provider.
        if (!matches) return named.isPresent() ? new Verdict.Rejected("wrong password") : new Verdict.WrongForAlias();
        Account account = current.get();
        return confirmsOnly.test(account.user())
                ? new Verdict.ConfirmsOnly(account)
                : new Verdict.Authenticated(account);
    }

    private Optional<Entry> entryOf(UserId user) {
        return usersFile.entry(user).or(() -> fallback.apply(user));
    }

    private synchronized PasswordHash decoy(String unknown) {
        UsersFileContent now = usersFile.lines();
        if (decoys.source() != now)
            decoys = new Decoys(
                    now,
                    now.entries().values().stream()
                            .sorted(Comparator.comparing(
                                    entry -> entry.account().user()))
                            .map(Entry::hash)
                            .toList());
        if (decoys.hashes().isEmpty()) return DEFAULT_DECOY;
        CRC32 crc = new CRC32();
        crc.update(salt);
        crc.update(unknown.getBytes(StandardCharsets.UTF_8));
        return decoys.hashes().get((int) (crc.getValue() % decoys.hashes().size()));
    }
}
