package org.carrel.feature.backup.age;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.crypto.Cipher;
import org.carrel.base.BulkInputStream;

/// Decrypts a file in the age format. The stream returns only authenticated data, and it throws an exception if the
/// file was modified or truncated.
public final class AgeInputStream extends BulkInputStream {
    private static final int MAX_LINE_LENGTH = 1024;
    private static final int MAX_STANZAS = 64;

    private final InputStream input;
    private final AgeChunkCipher chunks;
    private byte[] ciphertext;
    private byte[] plaintext = new byte[0];
    private int read;
    private boolean isLastChunk;
    /// Every later read must fail too, because `GZIPInputStream` ignores an error that follows its trailer.
    private boolean isDamaged;

    /// The kind of secret that is needed to decrypt a file.
    public enum Kind {
        PASSPHRASE,
        SECRET_KEY
    }

    /// Reads a file's header and returns the kind of secret that decrypts the file.
    /// @param input a stream positioned at the start of the file; this method does not close it
    /// @throws IOException if the file is not in the age format
    public static Kind kind(InputStream input) throws IOException {
        return Header.read(AgeArmorDecoder.decodeIfArmored(input)).usesPassphrase() ? Kind.PASSPHRASE : Kind.SECRET_KEY;
    }

    /// @param file a stream positioned at the start of the file; it is closed when this stream is closed
    /// @throws IOException if the file is not in the age format or cannot be decrypted with the given secret
    public AgeInputStream(InputStream file, AgeIdentity identity) throws IOException {
        input = AgeArmorDecoder.decodeIfArmored(file);
        Header header = Header.read(input);
        byte[] fileKey = header.fileKey(identity);
        if (!MessageDigest.isEqual(AgeCrypto.headerMac(fileKey, header.signed()), header.mac())) throw damagedFile();
        byte[] nonce = input.readNBytes(AgeChunkCipher.NONCE_BYTES);
        if (nonce.length != AgeChunkCipher.NONCE_BYTES) throw damagedFile();
        chunks = new AgeChunkCipher(Cipher.DECRYPT_MODE, fileKey, nonce);
        ciphertext = input.readNBytes(AgeChunkCipher.CIPHERTEXT_BYTES);
    }

    /// @param signed the header bytes that the MAC covers
    private record Header(List<AgeStanza> stanzas, byte[] signed, byte[] mac) {
        static Header read(InputStream input) throws IOException {
            StringBuilder signed = new StringBuilder(readLine(input));
            if (!signed.toString().equals(AgeOutputStream.VERSION))
                throw new IOException("the file was not encrypted by Carrel or the `age` command");
            List<AgeStanza> stanzas = new ArrayList<>();
            try {
                for (String line = readLine(input); ; line = readLine(input)) {
                    if (line.startsWith("--- ")) {
                        signed.append("\n---");
                        byte[] bytes = signed.toString().getBytes(StandardCharsets.ISO_8859_1);
                        return new Header(stanzas, bytes, AgeStanza.decodeBase64(line.substring(4)));
                    }
                    String[] fields = line.split(" ", 3);
                    if (!fields[0].equals("->") || fields.length < 2 || stanzas.size() == MAX_STANZAS)
                        throw damagedFile();
                    signed.append('\n').append(line);
                    StringBuilder body = new StringBuilder();
                    String part;
                    do {
                        part = readLine(input);
                        signed.append('\n').append(part);
                        body.append(part);
                    } while (part.length() == 64 && body.length() < MAX_LINE_LENGTH);
                    stanzas.add(new AgeStanza(
                            fields[1], fields.length < 3 ? "" : fields[2], AgeStanza.decodeBase64(body.toString())));
                }
            } catch (IllegalArgumentException invalid) {
                throw damagedFile();
            }
        }

        private static String readLine(InputStream input) throws IOException {
            StringBuilder line = new StringBuilder();
            for (int one = input.read(); one != '\n'; one = input.read()) {
                if (one < 0 || line.length() == MAX_LINE_LENGTH) throw damagedFile();
                line.append((char) one);
            }
            return line.toString();
        }

        boolean usesPassphrase() {
            return stanzas.stream().anyMatch(stanza -> stanza.kind().equals("scrypt"));
        }

        byte[] fileKey(AgeIdentity identity) throws IOException {
            // The age format forbids this, and each scrypt stanza could take seconds.
            if (usesPassphrase() && stanzas.size() > 1) throw damagedFile();
            try {
                for (AgeStanza stanza : stanzas) {
                    Optional<byte[]> key = identity.unwrap(stanza);
                    if (key.isPresent()) return key.get();
                }
            } catch (IllegalArgumentException invalid) {
                throw new IOException(invalid.getMessage(), invalid);
            }
            throw new IOException(
                    switch (identity) {
                        case AgeIdentity.Passphrase _ -> "the passphrase is incorrect";
                        case AgeIdentity.SecretKey _ -> "the file was not encrypted for this key";
                    });
        }
    }

    private static IOException damagedFile() {
        return new IOException("the file is damaged or incomplete; use another copy");
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        if (length == 0) return 0;
        while (read == plaintext.length) {
            if (isDamaged) throw damagedFile();
            if (isLastChunk) return -1;
            decryptNextChunk();
        }
        int count = Math.min(length, plaintext.length - read);
        System.arraycopy(plaintext, read, into, offset, count);
        read += count;
        return count;
    }

    private void decryptNextChunk() throws IOException {
        byte[] next = ciphertext.length == AgeChunkCipher.CIPHERTEXT_BYTES
                ? input.readNBytes(AgeChunkCipher.CIPHERTEXT_BYTES)
                : new byte[0];
        try {
            plaintext = chunks.processNext(ciphertext, ciphertext.length, next.length == 0);
        } catch (GeneralSecurityException changed) {
            isDamaged = true;
            throw damagedFile();
        }
        isLastChunk = next.length == 0;
        read = 0;
        ciphertext = next;
    }

    @Override
    public void close() throws IOException {
        input.close();
    }
}
