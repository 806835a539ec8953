package org.carrel.cli;

import java.io.IOException;
import java.util.Collections;
import java.util.List;
import org.carrel.api.ApiClient;
import org.carrel.api.ApiProtocol;

/// Finds the new output in successive reads of a log's last lines.
final class LogFollower {
    static final int MAX_LINES = 10_000;

    private List<String> known = List.of();

    /// @param lines the lines that are new or have grown
    /// @param knownChars how much of the first line an earlier update has already returned
    /// @param hasGap whether earlier lines were no longer available
    record Update(List<String> lines, int knownChars, boolean hasGap) {}

    static List<String> read(ApiClient client, String session, int lines) throws IOException {
        return client.text(ApiProtocol.SESSIONS + "/" + session + "/logs?lines=" + lines)
                .lines()
                .toList();
    }

    Update advanceTo(List<String> now) {
        List<String> before = known;
        // An engine that does not respond gives an empty log, which must not make the next read look new.
        if (!now.isEmpty()) known = now;
        if (before.isEmpty()) return new Update(now, 0, now.size() >= MAX_LINES);
        // The last line is compared separately, because the program may still have been writing it.
        String last = before.getLast();
        int start = endOfOverlap(before.subList(0, before.size() - 1), now);
        List<String> rest = now.subList(start, now.size());
        if (rest.isEmpty() || !rest.getFirst().startsWith(last))
            return new Update(rest, 0, start == 0 && !rest.isEmpty());
        return rest.getFirst().equals(last)
                ? new Update(rest.subList(1, rest.size()), 0, false)
                : new Update(rest, last.length(), false);
    }

    private static int endOfOverlap(List<String> before, List<String> now) {
        int whole = Collections.indexOfSubList(now, before);
        if (whole >= 0) return whole + before.size();
        int overlap = Math.min(now.size(), before.size());
        while (!now.subList(0, overlap).equals(before.subList(before.size() - overlap, before.size()))) overlap--;
        return overlap;
    }
}
