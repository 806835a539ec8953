package org.carrel.launch;

import java.io.IOException;
import java.util.List;

/// Reports this machine's load and finds processes by name, including those that Carrel did not start.
public interface OsMonitor {
    /// Returns at most `MAX_PROCESSES` running processes with the name, oldest PID first. The call reads a few
    /// files for every process on the machine.
    List<OsProcess> named(String name) throws IOException;

    OsHost host() throws IOException;

    /// The maximum number of processes reported for one name.
    int MAX_PROCESSES = 2_000;
}
