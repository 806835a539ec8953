package org.carrel.feature.backup.age;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import javax.crypto.Cipher;
import org.carrel.base.RandomBytes;

/// Encrypts data in the age format. The final chunk is written only when the stream is closed, so readers reject an
/// unfinished file as incomplete.
public final class AgeOutputStream extends OutputStream {
    static final String VERSION = "age-encryption.org/v1";
    private static final int FILE_KEY_BYTES = 16;

    private final OutputStream output;
    private final AgeChunkCipher chunks;
    private final byte[] buffer = new byte[AgeChunkCipher.PLAINTEXT_BYTES];
    private int filled;
    private boolean closed;

    /// @param output the destination, which is closed when this stream is closed
    public AgeOutputStream(OutputStream output, AgeRecipient recipient) throws IOException {
        this.output = output;
        byte[] fileKey = RandomBytes.next(FILE_KEY_BYTES);
        byte[] nonce = RandomBytes.next(AgeChunkCipher.NONCE_BYTES);
        AgeStanza stanza = recipient.wrap(fileKey);
        String header = VERSION + "\n-> " + stanza.kind() + " " + stanza.arguments() + "\n"
                + AgeStanza.encodeBase64(stanza.body()) + "\n---";
        byte[] mac = AgeCrypto.headerMac(fileKey, header.getBytes(StandardCharsets.US_ASCII));
        output.write((header + " " + AgeStanza.encodeBase64(mac) + "\n").getBytes(StandardCharsets.US_ASCII));
        output.write(nonce);
        chunks = new AgeChunkCipher(Cipher.ENCRYPT_MODE, fileKey, nonce);
    }

    @Override
    public void write(int one) throws IOException {
        write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        int done = 0;
        while (done < length) {
            // A full buffer is not written until more data arrives, because it may be the final chunk.
            if (filled == buffer.length) writeChunk(false);
            int count = Math.min(length - done, buffer.length - filled);
            System.arraycopy(bytes, offset + done, buffer, filled, count);
            filled += count;
            done += count;
        }
    }

    private void writeChunk(boolean last) throws IOException {
        try {
            output.write(chunks.processNext(buffer, filled, last));
            filled = 0;
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    @Override
    public void close() throws IOException {
        if (closed) return;
        closed = true;
        try (output) {
            writeChunk(true);
        }
    }
}
