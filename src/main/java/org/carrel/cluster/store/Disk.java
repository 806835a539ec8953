package org.carrel.cluster.store;

import java.io.IOException;
import java.util.List;

/// Where the store keeps its records: one list of text lines for each record type. Every write returns when it
/// would survive a power cut.
public interface Disk {
    /// @return empty if nothing was written yet. A last line that a crash cut off is left out.
    List<String> read(String type) throws IOException;

    /// If this fails, some of the lines may have been written.
    void append(String type, List<String> lines) throws IOException;

    /// Replaces all lines atomically.
    void replace(String type, List<String> lines) throws IOException;

    /// For messages.
    String locationOf(String type);
}
