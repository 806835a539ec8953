package org.carrel.feature.homes.service;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.carrel.base.child.ChildProgram;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Distinguishes a shutdown of the machine from a stop of Carrel alone, after which sessions go on writing.
public final class MachineShutdown {
    private static final Logger log = LoggerFactory.getLogger(MachineShutdown.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private MachineShutdown() {}

    /// Returns false if the answer is unknown. Source: systemctl(1), "is-system-running".
    public static boolean isUnderWay() {
        // A container ends with its first process, and the host still writes the container's files to disk.
        if (ProcessHandle.current().pid() == 1) return true;
        try {
            ChildProgram.Result state = ChildProgram.isolated(List.of("systemctl", "is-system-running"))
                    .runAsIo(TIMEOUT);
            return state.output().strip().equals("stopping");
        } catch (IOException failed) {
            log.debug("could not ask systemd whether the machine is shutting down cause={}", failed.toString());
            return false;
        }
    }
}
