package org.carrel.feature.files.service;

import org.carrel.domain.text.Message;
import org.carrel.feature.files.api.FileFailure;
import org.carrel.feature.files.api.FileFailure.Reason;

/// Estimates the disk space of a new tree. The quota counts whole blocks, so a tiny file is not free.
final class TreeSize {
    private static final int MAX_ENTRIES = 100_000;
    private static final int BLOCK_BYTES = 4096;
    /// Keeps the sum of forged sizes from overflowing.
    private static final long MAX_FILE_BYTES = 1L << 45;

    private int entries;
    private long bytes;

    void addFolder() throws FileFailure {
        addFile(BLOCK_BYTES);
    }

    void addFile(long length) throws FileFailure {
        if (++entries > MAX_ENTRIES) throw tooManyEntries();
        bytes += Math.ceilDiv(Math.min(length, MAX_FILE_BYTES), BLOCK_BYTES) * BLOCK_BYTES;
    }

    static FileFailure tooManyEntries() {
        return new FileFailure(
                Reason.WRONG_TYPE,
                Message.of(
                        "files.too-many",
                        "there are more than {count} files and folders; use a session instead",
                        MAX_ENTRIES));
    }

    long bytes() {
        return bytes;
    }

    void requireAtMost(long remainingBytes) throws FileFailure {
        if (bytes > remainingBytes)
            throw new FileFailure(
                    Reason.OVER_QUOTA,
                    Message.of(
                            "files.needs-space",
                            "this needs at least {needed} MiB, but only {free} MiB of the disk quota are free",
                            Math.ceilDiv(bytes, 1 << 20),
                            remainingBytes >> 20));
    }
}
