package org.carrel.feature.backup.age;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import javax.crypto.Cipher;

/// Encrypts what is written to it. A file that wasn't closed has no end, and nobody takes it for whole.
public final class AgeOutput extends OutputStream {
    static final String VERSION = "age-encryption.org/v1";
    private static final int FILE_KEY = 16;

    private final OutputStream to;
    private final Chunks chunks;
    private final byte[] buffer = new byte[Chunks.PLAIN];
    private int filled;
    private boolean closed;

    /// @param to closed with this one
    public AgeOutput(OutputStream to, Lock lock) throws IOException {
        this.to = to;
        SecureRandom random = new SecureRandom();
        byte[] fileKey = new byte[FILE_KEY];
        random.nextBytes(fileKey);
        byte[] nonce = new byte[Chunks.NONCE];
        random.nextBytes(nonce);
        Stanza stanza = lock.wrap(fileKey);
        String head = VERSION + "\n-> " + stanza.kind() + " " + stanza.arguments() + "\n" + Stanza.text(stanza.body())
                + "\n---";
        byte[] sum = Ciphers.sum(fileKey, head.getBytes(StandardCharsets.US_ASCII));
        to.write((head + " " + Stanza.text(sum) + "\n").getBytes(StandardCharsets.US_ASCII));
        to.write(nonce);
        chunks = new Chunks(Cipher.ENCRYPT_MODE, fileKey, nonce);
    }

    @Override
    public void write(int one) throws IOException {
        write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        int done = 0;
        while (done < length) {
            // a full one is held back: it may be the last
            if (filled == buffer.length) seal(false);
            int now = Math.min(length - done, buffer.length - filled);
            System.arraycopy(bytes, offset + done, buffer, filled, now);
            filled += now;
            done += now;
        }
    }

    private void seal(boolean last) throws IOException {
        try {
            to.write(chunks.next(buffer, filled, last));
            filled = 0;
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    @Override
    public void close() throws IOException {
        if (closed) return;
        closed = true;
        try (to) {
            seal(true);
        }
    }
}
