package org.carrel.feature.backup.service;

import java.util.ArrayList;
import java.util.List;

/// Messages about what is missing from a backup. Messages beyond the limit are only counted.
final class MissingList {
    private final int limit;
    private final List<String> messages = new ArrayList<>();
    private long omitted;

    MissingList(int limit) {
        this.limit = limit;
    }

    void add(String message) {
        if (messages.size() < limit) messages.add(message);
        else omitted++;
    }

    List<String> messages() {
        List<String> all = new ArrayList<>(messages);
        if (omitted > 0) all.add(omitted + " more items were not backed up");
        return all;
    }
}
