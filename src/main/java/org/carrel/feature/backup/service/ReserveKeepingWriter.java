package org.carrel.feature.backup.service;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.function.BooleanSupplier;

/// Gives up a scheduled backup that would take the space that users need to save their work (docs/adr/0140).
/// The scheduler then deletes the unfinished file, raises an alert and tries again later.
/// @param isLow whether the backup goes to a disk that sessions use and that is below its reserve
public record ReserveKeepingWriter(BackupScheduler.Writer writer, BooleanSupplier isLow)
        implements BackupScheduler.Writer {
    static final int CHECK_INTERVAL_BYTES = 4 << 20;

    @Override
    public BackupOutcome write(OutputStream to) throws IOException, InterruptedException {
        requireReserve();
        return writer.write(new FilterOutputStream(to) {
            private long uncheckedBytes;

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                uncheckedBytes += length;
                if (uncheckedBytes >= CHECK_INTERVAL_BYTES) {
                    requireReserve();
                    uncheckedBytes = 0;
                }
                out.write(bytes, offset, length);
            }
        });
    }

    private void requireReserve() throws IOException {
        if (isLow.getAsBoolean())
            throw new IOException("sessions use the same disk, and its free space is below the reserve");
    }
}
