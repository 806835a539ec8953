package org.carrel.feature.backup.age;

import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;

/// Decodes the text form that `age --armor` writes: lines of Base64 between two marker lines. This class need not
/// detect tampering, because decryption authenticates the decoded data.
final class AgeArmorDecoder extends InputStream {
    private static final byte[] BEGIN = "-----BEGIN AGE ENCRYPTED FILE-----".getBytes(StandardCharsets.US_ASCII);

    private final InputStream source;
    private boolean hasEnded;

    private AgeArmorDecoder(InputStream source) {
        this.source = source;
    }

    /// @return the binary form of a file that may or may not be armored
    static InputStream decodeIfArmored(InputStream file) throws IOException {
        PushbackInputStream input = new PushbackInputStream(file, BEGIN.length);
        byte[] start = input.readNBytes(BEGIN.length);
        if (Arrays.equals(start, BEGIN)) return Base64.getMimeDecoder().wrap(new AgeArmorDecoder(input));
        input.unread(start);
        return input;
    }

    /// Reports the end of the stream at the `-----END` line. The letters of that line would otherwise be decoded as
    /// Base64.
    @Override
    public int read() throws IOException {
        int next = hasEnded ? -1 : source.read();
        hasEnded = next < 0 || next == '-';
        return hasEnded ? -1 : next;
    }

    @Override
    public void close() throws IOException {
        source.close();
    }
}
