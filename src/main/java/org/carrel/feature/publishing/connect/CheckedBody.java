package org.carrel.feature.publishing.connect;

import java.io.IOException;
import java.io.InputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;

/// A body that ends only if it has the checksum that its head has promised; else reading its end throws.
final class CheckedBody extends InputStream {
    /// MD5 in base64
    static final String HEADER = "X-Content-Checksum";

    private final InputStream body;
    private final String promised;
    private final MessageDigest sum;
    private boolean checked;

    CheckedBody(InputStream body, String promised) {
        this.body = body;
        this.promised = promised;
        try {
            sum = MessageDigest.getInstance("MD5");
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException(impossible); // every OpenJDK has MD5
        }
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] into, int at, int length) throws IOException {
        int read = body.read(into, at, length);
        if (read >= 0) sum.update(into, at, read);
        else if (!checked) {
            if (!Base64.getEncoder().encodeToString(sum.digest()).equals(promised))
                throw new UnsoundBody("the request body does not match its checksum and may have"
                        + " been corrupted in transit; send the request again");
            checked = true;
        }
        return read;
    }
}
