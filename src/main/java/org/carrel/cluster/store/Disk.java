package org.carrel.cluster.store;

import java.io.IOException;
import java.util.List;

/// The persistent storage of the replicated store, with one list of text lines per record type. Every write is durable
/// when it returns.
public interface Disk {
    /// Returns the stored lines, or an empty list if nothing has been written. A partial last line is omitted.
    List<String> read(String type) throws IOException;

    /// Appends the lines. If this fails, some of them may have been written.
    void append(String type, List<String> lines) throws IOException;

    /// Replaces all lines atomically.
    void replace(String type, List<String> lines) throws IOException;

    /// Returns the storage location for use in messages.
    String locationOf(String type);
}
