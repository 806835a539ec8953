package org.carrel.auth;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import javax.crypto.Mac;
import org.carrel.base.Digests;
import org.carrel.base.RandomBytes;
import org.carrel.base.file.AtomicFile;
import org.carrel.base.file.OwnerOnlyFile;

/// Signs short strings with the node's key, so that a browser cannot modify them. The format is:
///
///     <key id, 8 hex digits>.<base64url of the text>.<base64url of HMAC-SHA256(purpose NUL key id NUL text)>
///
/// The signature covers the purpose, so a string that was signed for one purpose is never accepted for another. The
/// algorithm is fixed, and the format has no field that could select another.
public final class Signer {
    private static final int KEY_BYTES = 32;
    private static final int MAX_KEYS = 8;
    private static final int MAX_LENGTH = 3000;
    private static final Base64.Encoder ENCODER = Base64.getUrlEncoder().withoutPadding();
    private static final Base64.Decoder DECODER = Base64.getUrlDecoder();

    /// The keys by ID. The first key is used for signing, and all keys are accepted for verification.
    private final Map<String, Mac> keys;

    private final String currentKeyId;

    private Signer(Map<String, Mac> keys) {
        this.keys = keys;
        this.currentKeyId = keys.keySet().iterator().next();
    }

    /// Opens the key file, and creates it if necessary. Each line contains one key: an ID of 8 hex digits, a space,
    /// and 32 bytes in Base64.
    ///
    /// To rotate the key, add a new first line. When everything signed with the old key has expired, remove the old
    /// line.
    /// @throws IOException if the file cannot be read, is malformed, or is readable by other users
    public static Signer open(Path file) throws IOException {
        if (!Files.exists(file)) {
            String line =
                    RandomBytes.hex(4) + " " + Base64.getEncoder().encodeToString(RandomBytes.next(KEY_BYTES)) + "\n";
            AtomicFile.replace(file, line.getBytes(StandardCharsets.US_ASCII));
        }
        Map<String, Mac> keys = new LinkedHashMap<>();
        for (String line : new String(OwnerOnlyFile.read(file), StandardCharsets.US_ASCII)
                .lines()
                .toList()) {
            if (line.isBlank() || line.startsWith("#")) continue;
            String[] parts = line.split(" ", -1);
            try {
                byte[] key = Base64.getDecoder().decode(parts.length == 2 ? parts[1] : "");
                if (key.length != KEY_BYTES || !parts[0].matches("[0-9a-f]{8}") || keys.size() == MAX_KEYS)
                    throw new IllegalArgumentException();
                keys.putIfAbsent(parts[0], Digests.hmacSha256(key));
            } catch (IllegalArgumentException _) {
                throw new IOException(file + " contains an invalid key; delete the file to generate a"
                        + " new key. All users will then have to sign in again");
            }
        }
        if (keys.isEmpty()) throw new IOException(file + " contains no key; delete the file to generate a new key");
        return new Signer(keys);
    }

    /// Returns a signer that signs with the cluster's shared key. The new signer still accepts signatures made with
    /// this node's own keys.
    /// @param shared the shared key, which must be 32 bytes long
    Signer withSharedKey(byte[] shared) {
        Map<String, Mac> all = new LinkedHashMap<>();
        Mac mac = Digests.hmacSha256(shared);
        all.put(HexFormat.of().formatHex(mac.doFinal("id".getBytes(StandardCharsets.US_ASCII)), 0, 4), mac);
        keys.forEach(all::putIfAbsent);
        return new Signer(all);
    }

    public String sign(String purpose, String text) {
        byte[] payload = text.getBytes(StandardCharsets.UTF_8);
        return currentKeyId + "." + ENCODER.encodeToString(payload) + "."
                + ENCODER.encodeToString(mac(currentKeyId, purpose, payload));
    }

    /// Verifies a signed string and returns the original text. Returns empty if the signature is invalid, uses an
    /// unknown key, or was made for another purpose.
    public Optional<String> verify(String purpose, String signed) {
        int first = signed.indexOf('.');
        int second = signed.indexOf('.', first + 1);
        if (first < 0 || second < 0 || signed.length() > MAX_LENGTH) return Optional.empty();
        String id = signed.substring(0, first);
        if (!keys.containsKey(id)) return Optional.empty();
        try {
            byte[] payload = DECODER.decode(signed.substring(first + 1, second));
            byte[] given = DECODER.decode(signed.substring(second + 1));
            if (!MessageDigest.isEqual(given, mac(id, purpose, payload))) return Optional.empty();
            return Optional.of(new String(payload, StandardCharsets.UTF_8));
        } catch (IllegalArgumentException _) {
            return Optional.empty(); // The input is not valid Base64.
        }
    }

    /// Returns the 32-byte MAC of the text. The result is deterministic, and cannot be computed without the key.
    byte[] mac(String purpose, String text) {
        return mac(currentKeyId, purpose, text.getBytes(StandardCharsets.UTF_8));
    }

    private byte[] mac(String id, String purpose, byte[] payload) {
        try {
            // Cloning an initialized Mac that is never updated avoids both locking and repeating the key setup.
            Mac mac = (Mac) Objects.requireNonNull(keys.get(id)).clone();
            mac.update(purpose.getBytes(StandardCharsets.UTF_8));
            mac.update((byte) 0);
            mac.update(id.getBytes(StandardCharsets.US_ASCII));
            mac.update((byte) 0);
            return mac.doFinal(payload);
        } catch (CloneNotSupportedException impossible) {
            throw new IllegalStateException(impossible); // The JDK's HmacSHA256 supports cloning.
        }
    }
}
