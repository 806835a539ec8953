package org.carrel.cluster.store;

import java.io.IOException;
import java.util.List;

/// Discards all writes, for commands that read the store of a running Carrel.
public record ReadOnlyDisk(Disk source) implements Disk {
    @Override
    public List<String> read(String type) throws IOException {
        return source.read(type);
    }

    @Override
    public void append(String type, List<String> lines) {}

    @Override
    public void replace(String type, List<String> lines) {}

    @Override
    public String locationOf(String type) {
        return source.locationOf(type);
    }
}
