package org.carrel.support;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.carrel.cluster.store.Disk;

/// An in-memory disk for the replicated store. A test can copy the disk or mark it as full.
public final class MemoryDisk implements Disk {
    private final Map<String, List<String>> files = new HashMap<>();
    private boolean full;

    public synchronized void setFull(boolean full) {
        this.full = full;
    }

    public synchronized MemoryDisk copy() {
        MemoryDisk copy = new MemoryDisk();
        files.forEach((type, lines) -> copy.files.put(type, new ArrayList<>(lines)));
        return copy;
    }

    @Override
    public synchronized List<String> read(String type) {
        return List.copyOf(files.getOrDefault(type, List.of()));
    }

    @Override
    public synchronized void append(String type, List<String> lines) throws IOException {
        requireRoom();
        files.computeIfAbsent(type, _ -> new ArrayList<>()).addAll(lines);
    }

    @Override
    public synchronized void replace(String type, List<String> lines) throws IOException {
        requireRoom();
        files.put(type, new ArrayList<>(lines));
    }

    private void requireRoom() throws IOException {
        if (full) throw new IOException("No space left on device");
    }

    @Override
    public String locationOf(String type) {
        return type + ".jsonl";
    }
}
