package org.carrel.feature.pools.inside;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// Reads the machine's activity from Linux's `/proc/stat` and `/proc/net/tcp`. Source: proc(5).
public final class ProcLoad implements MachineLoad {
    private static final int USER = 1;
    private static final int SYSTEM = 3;
    /// The number of clock ticks per second, which is the same on all current Linux platforms.
    private static final double HERTZ = 100;

    private static final String ESTABLISHED = "01";

    private final Optional<SpotNotice> notice;
    private long ticks = -1;
    private long at;

    /// @param notice the source of interruption notices, if the machine is a Spot Instance
    public ProcLoad(Optional<SpotNotice> notice) {
        this.notice = notice;
    }

    @Override
    public boolean isBeingReclaimed() {
        return notice.filter(SpotNotice::isIssued).isPresent();
    }

    @Override
    public double cpuPercent() {
        try {
            String[] fields =
                    Files.readAllLines(Path.of("/proc/stat")).getFirst().split("\\s+");
            long busy = 0;
            // Add up the user, nice and system times.
            for (int field = USER; field <= SYSTEM; field++) busy += Long.parseLong(fields[field]);
            long now = System.nanoTime();
            double percent = ticks < 0 || now == at ? 0 : (busy - ticks) / HERTZ / ((now - at) / 1e9) * 100;
            ticks = busy;
            at = now;
            return Math.max(0, percent);
        } catch (IOException | NumberFormatException unreadable) {
            return 0;
        }
    }

    @Override
    public int connections(int port) {
        return connections("/proc/net/tcp", port) + connections("/proc/net/tcp6", port);
    }

    private static int connections(String table, int port) {
        String end = String.format(Locale.ROOT, ":%04X", port);
        try {
            List<String> lines = Files.readAllLines(Path.of(table));
            return (int) lines.stream()
                    .map(line -> line.strip().split("\\s+"))
                    .filter(fields ->
                            fields.length > SYSTEM && fields[1].endsWith(end) && fields[SYSTEM].equals(ESTABLISHED))
                    .count();
        } catch (IOException none) {
            return 0;
        }
    }
}
