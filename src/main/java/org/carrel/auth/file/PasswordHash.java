package org.carrel.auth.file;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.bouncycastle.crypto.generators.Argon2BytesGenerator;
import org.bouncycastle.crypto.generators.OpenBSDBCrypt;
import org.bouncycastle.crypto.params.Argon2Parameters;
import org.carrel.base.RandomBytes;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.UserId;

/// A stored password hash. Checking a password is deliberately expensive: it takes about 50 ms and up to 256 MiB.
/// The methods that create or check a hash wait for one of the [HashingThreads].
/// @param text `$argon2id$v=19$m=<KiB>,t=<passes>,p=<lanes>$<salt>$<hash>` (PHC string format, Base64 without padding),
///     or `$2y$<cost>$…` as written by `htpasswd -B`
public record PasswordHash(String text) {
    /// New hashes use 19 MiB, 2 passes and 1 lane. Source: OWASP Password Storage Cheat Sheet, "Argon2id".
    private static final int MEMORY_KIB = 19_456;

    private static final int PASSES = 2;
    private static final int LANES = 1;
    private static final int HASH_BYTES = 32;
    private static final int SALT_BYTES = 16;

    private static final int MIN_PASSWORD_LENGTH = 8;
    private static final int MAX_PASSWORD_LENGTH = 1_024;

    private static final int MAX_MEMORY_KIB = 262_144;
    private static final int MAX_PASSES = 10;
    private static final int MAX_LANES = 8;
    private static final int MAX_COST = 14;
    private static final Pattern ARGON = Pattern.compile("\\$argon2id\\$v=19\\$m=(\\d{1,7}),t=(\\d{1,3}),p=(\\d{1,2})"
            + "\\$([A-Za-z0-9+/]{11,86})\\$([A-Za-z0-9+/]{22,86})");
    private static final Pattern BCRYPT = Pattern.compile("\\$2[aby]\\$(\\d\\d)\\$[./A-Za-z0-9]{53}");

    /// @throws IllegalArgumentException if the algorithm is unsupported or the hash is too expensive to check
    public PasswordHash {
        Matcher argon = ARGON.matcher(text);
        Matcher bcrypt = BCRYPT.matcher(text);
        if (argon.matches()) {
            int memory = Integer.parseInt(argon.group(1));
            int passes = Integer.parseInt(argon.group(2));
            int lanes = Integer.parseInt(argon.group(3));
            if (lanes < 1 || lanes > MAX_LANES || passes < 1 || passes > MAX_PASSES)
                throw new IllegalArgumentException(
                        "an argon2id hash must have 1 to 10 passes (t) and 1 to 8 lanes (p)");
            if (memory < 8 * lanes || memory > MAX_MEMORY_KIB)
                throw new IllegalArgumentException(
                        "an argon2id hash must use at least 8 KiB of memory per lane and at most 256 MiB (m=262144)");
        } else if (bcrypt.matches()) {
            int cost = Integer.parseInt(bcrypt.group(1));
            if (cost < 4 || cost > MAX_COST)
                throw new IllegalArgumentException("a bcrypt hash must have a cost from 4 to 14");
        } else {
            throw new IllegalArgumentException(
                    "the password must be hashed with argon2id ($argon2id$v=19$…) or bcrypt ($2y$…)");
        }
    }

    /// Checks the strength of a new password. Following NIST SP 800-63B, 5.1.1.2, it requires a minimum length but
    /// no special characters.
    /// @return a message that tells the user what to change, or empty if the password is acceptable
    public static Optional<Message> checkStrength(String password, UserId user) {
        if (password.length() < MIN_PASSWORD_LENGTH)
            return Optional.of(Message.of(
                    "password.too-short",
                    "The password is too short. Use at least {count} characters.",
                    MIN_PASSWORD_LENGTH));
        if (password.length() > MAX_PASSWORD_LENGTH)
            return Optional.of(Message.of(
                    "password.too-long",
                    "The password is too long. Use at most {count} characters.",
                    MAX_PASSWORD_LENGTH));
        boolean isName = password.toLowerCase(Locale.ROOT).contains(user.value());
        return isName || password.chars().distinct().count() < 4
                ? Optional.of(Message.of(
                        "password.too-easy",
                        "The password is too easy to guess. It must not contain your user name, and it"
                                + " must have at least 4 different characters."))
                : Optional.empty();
    }

    public static PasswordHash of(String password) {
        byte[] salt = RandomBytes.next(SALT_BYTES);
        byte[] hash = argon(password, salt, MEMORY_KIB, PASSES, LANES, HASH_BYTES);
        Base64.Encoder base64 = Base64.getEncoder().withoutPadding();
        return new PasswordHash("$argon2id$v=19$m=" + MEMORY_KIB + ",t=" + PASSES + ",p=" + LANES + "$"
                + base64.encodeToString(salt) + "$" + base64.encodeToString(hash));
    }

    public boolean matches(String password) {
        Matcher argon = ARGON.matcher(text);
        if (!argon.matches())
            return HashingThreads.compute(
                    () -> OpenBSDBCrypt.checkPassword(text, password.getBytes(StandardCharsets.UTF_8)));
        Base64.Decoder base64 = Base64.getDecoder();
        byte[] expected = base64.decode(argon.group(5));
        byte[] found = argon(
                password,
                base64.decode(argon.group(4)),
                Integer.parseInt(argon.group(1)),
                Integer.parseInt(argon.group(2)),
                Integer.parseInt(argon.group(3)),
                expected.length);
        return MessageDigest.isEqual(expected, found);
    }

    @Override
    public String toString() {
        return text.substring(0, Math.min(8, text.length())) + "…";
    }

    private static byte[] argon(String password, byte[] salt, int memoryKib, int passes, int lanes, int length) {
        return HashingThreads.compute(() -> {
            Argon2BytesGenerator generator = new Argon2BytesGenerator();
            generator.init(new Argon2Parameters.Builder(Argon2Parameters.ARGON2_id)
                    .withVersion(Argon2Parameters.ARGON2_VERSION_13)
                    .withMemoryAsKB(memoryKib)
                    .withIterations(passes)
                    .withParallelism(lanes)
                    .withSalt(salt)
                    .withBlockPool(HashingThreads.memory())
                    .build());
            byte[] hash = new byte[length];
            generator.generateBytes(password.getBytes(StandardCharsets.UTF_8), hash);
            return hash;
        });
    }
}
