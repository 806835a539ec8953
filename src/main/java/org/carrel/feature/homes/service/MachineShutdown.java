package org.carrel.feature.homes.service;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.carrel.base.child.ChildProgram;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Distinguishes a shutdown of the machine from a stop of Carrel alone, after which sessions go on writing.
public final class MachineShutdown {
    private static final Logger log = LoggerFactory.getLogger(MachineShutdown.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final Path INIT_NAME = Path.of("/proc/1/comm");
    /// These programs end when their only child ends.
    private static final Set<String> CONTAINER_INITS = Set.of("tini", "docker-init", "dumb-init", "catatonit");

    private MachineShutdown() {}

    /// Returns false if the answer is unknown. Source: systemctl(1), "is-system-running".
    public static boolean isUnderWay() {
        try {
            // A container ends with its first process, and the host still writes the container's files to disk.
            if (endsContainer(ProcessHandle.current())) return true;
            ChildProgram.Result state = ChildProgram.isolated(List.of("systemctl", "is-system-running"))
                    .runAsIo(TIMEOUT);
            return state.output().strip().equals("stopping");
        } catch (IOException failed) {
            log.debug("could not find out whether the machine is shutting down cause={}", failed.toString());
            return false;
        }
    }

    private static boolean endsContainer(ProcessHandle self) throws IOException {
        if (self.pid() == 1) return true;
        return self.parent().filter(parent -> parent.pid() == 1).isPresent()
                && CONTAINER_INITS.contains(Files.readString(INIT_NAME).strip());
    }
}
