package org.carrel.feature.publishing.connect;

import java.io.IOException;
import java.io.InputStream;
import java.security.MessageDigest;
import java.util.Base64;
import org.carrel.base.BulkInputStream;
import org.carrel.base.Digests;

/// Verifies a request body against the checksum in the request headers. If the checksum does not match, the stream
/// throws an exception instead of reporting the end of the body.
final class ChecksumVerifyingStream extends BulkInputStream {
    /// The header that contains the Base64-encoded MD5 checksum of the body.
    static final String HEADER = "X-Content-Checksum";

    private final InputStream body;
    private final String expectedChecksum;
    private final MessageDigest digest;
    private boolean checked;

    ChecksumVerifyingStream(InputStream body, String expectedChecksum) {
        this.body = body;
        this.expectedChecksum = expectedChecksum;
        digest = Digests.of("MD5");
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        int read = body.read(into, offset, length);
        if (read >= 0) digest.update(into, offset, read);
        else if (!checked) {
            if (!Base64.getEncoder().encodeToString(digest.digest()).equals(expectedChecksum))
                throw new InvalidBodyException("the request body does not match its checksum and may have"
                        + " been corrupted in transit; send the request again");
            checked = true;
        }
        return read;
    }
}
