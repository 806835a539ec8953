package org.carrel.feature.backup.service;

import java.io.IOException;
import java.io.OutputStream;
import java.util.List;

/// One part of a backup. Its content is read when `write` is called.
public interface BackupPart {
    /// Writes the part to the stream, and leaves the stream open.
    /// @return a message for each item that could not be read. The rest of the part is usable
    /// @throws IOException if the written data is not usable
    List<String> write(OutputStream to) throws IOException, InterruptedException;
}
