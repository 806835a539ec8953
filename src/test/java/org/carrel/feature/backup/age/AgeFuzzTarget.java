package org.carrel.feature.backup.age;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;
import javax.crypto.Cipher;
import org.carrel.support.fuzz.FuzzTarget;
import org.carrel.support.fuzz.Pieces;

/// Reads the input as an encrypted file and as a key. The fuzzer cannot forge a file, so whatever decrypts must be the
/// content of the seeds. A damaged file must never appear to end normally.
public final class AgeFuzzTarget implements FuzzTarget {
    private static final byte[] CONTENT = "a backup".getBytes(ISO_8859_1);
    private static final AgeKey KEY = AgeKey.parse(AgeTest.KEY_FILE);
    private static final char[] PASSPHRASE = {'a'};
    /// These work factors are valid, and are slow by design.
    private static final Pattern SLOW_SCRYPT = Pattern.compile(" ([5-9]|1[0-9]|20) *\n");

    @Override
    public List<byte[]> seeds() throws IOException, GeneralSecurityException {
        byte[] fileKey = new byte[16];
        byte[] salt = new byte[16];
        byte[] wrapped = AgeCrypto.wrap(AgeRecipient.deriveKey(PASSPHRASE, salt, 1), fileKey);
        byte[] forKey = file(fileKey, AgeRecipient.of(KEY.publicText()).wrap(fileKey));
        String armored = "-----BEGIN AGE ENCRYPTED FILE-----\n"
                + Base64.getMimeEncoder().encodeToString(forKey) + "\n-----END AGE ENCRYPTED FILE-----\n";
        return List.of(
                forKey,
                file(fileKey, new AgeStanza("scrypt", AgeStanza.encodeBase64(salt) + " 1", wrapped)),
                armored.getBytes(ISO_8859_1),
                KEY.secretText().getBytes(ISO_8859_1));
    }

    /// Unlike `AgeOutputStream`, this method accepts any file key and any stanzas.
    static byte[] file(byte[] fileKey, AgeStanza... stanzas) throws GeneralSecurityException {
        StringBuilder header = new StringBuilder(AgeOutputStream.VERSION);
        for (AgeStanza stanza : stanzas)
            header.append("\n-> %s %s\n%s"
                    .formatted(stanza.kind(), stanza.arguments(), AgeStanza.encodeBase64(stanza.body())));
        byte[] mac =
                AgeCrypto.headerMac(fileKey, header.append("\n---").toString().getBytes(ISO_8859_1));
        byte[] nonce = new byte[AgeChunkCipher.NONCE_BYTES];
        byte[] payload =
                new AgeChunkCipher(Cipher.ENCRYPT_MODE, fileKey, nonce).processNext(CONTENT, CONTENT.length, true);
        return AgeCrypto.concat(
                (header + " " + AgeStanza.encodeBase64(mac) + "\n").getBytes(ISO_8859_1),
                AgeCrypto.concat(nonce, payload));
    }

    @Override
    public boolean run(byte[] input) throws Exception {
        String text = new String(input, ISO_8859_1);
        boolean isFast = text.startsWith(AgeOutputStream.VERSION)
                && !SLOW_SCRYPT.matcher(text).find();
        return Pieces.sameResult(input, pieces -> decrypts(pieces, new AgeIdentity.SecretKey(KEY)))
                || isFast && decrypts(List.of(input), new AgeIdentity.Passphrase(PASSPHRASE))
                || isKey(text);
    }

    private static boolean decrypts(List<byte[]> pieces, AgeIdentity identity) {
        InputStream plaintext;
        try {
            plaintext = new AgeInputStream(Pieces.stream(pieces), identity);
        } catch (IOException refused) {
            return false;
        }
        try {
            assertThat(plaintext.readAllBytes()).isEqualTo(CONTENT);
            return true;
        } catch (IOException damaged) {
            assertThatThrownBy(plaintext::read, "a read after the failure").isInstanceOf(IOException.class);
            return false;
        }
    }

    private static boolean isKey(String text) {
        try {
            assertThat(text).containsIgnoringCase(AgeKey.parse(text).secretText());
            return true;
        } catch (IllegalArgumentException refused) {
            return false;
        }
    }
}
