package org.carrel.launch.protocol;

import static org.carrel.domain.Require.require;

import java.util.Map;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.SessionId;

/// Identifies the first process of a session, which is the wrapper shell from `Shim`. A pid can be reused, so all
/// fields must match before Carrel acts on a process.
/// @param pid the process ID, greater than 1. The process leads its process group and its Unix session.
/// @param start the start time in clock ticks since boot, or 0 if the process exited before it could be inspected
/// @param boot the machine's boot ID
/// @param uid the owner of the process
public record SessionLeader(SessionId id, long pid, long start, String boot, int uid) {
    public static final String LAUNCHER = "process";
    static final int VERSION = 1;

    public SessionLeader {
        require(pid > 1, "invalid process ID for a session: " + pid);
        require(start >= 0 && uid >= 0, "the start time and uid of a process must not be negative");
        require(boot.length() <= 64, "the boot ID is longer than 64 characters");
    }

    public Handle handle() {
        return new Handle(
                LAUNCHER,
                VERSION,
                Map.of(
                        "session",
                        id.value(),
                        "pid",
                        Long.toString(pid),
                        "start",
                        Long.toString(start),
                        "boot",
                        boot,
                        "uid",
                        Integer.toString(uid)));
    }

    /// @throws IllegalArgumentException if the handle was not created by the process launcher
    public static SessionLeader of(Handle handle) {
        require(
                handle.launcher().equals(LAUNCHER) && handle.version() == VERSION,
                "the stored process reference has the wrong launcher or version: expected " + LAUNCHER + " " + VERSION
                        + ", but got " + handle.launcher() + " " + handle.version());
        Map<String, String> fields = handle.fields();
        return new SessionLeader(
                new SessionId(field(fields, "session")),
                Long.parseLong(field(fields, "pid")),
                Long.parseLong(field(fields, "start")),
                field(fields, "boot"),
                Integer.parseInt(field(fields, "uid")));
    }

    private static String field(Map<String, String> fields, String name) {
        String value = fields.get(name);
        require(value != null, "Carrel's record of the session's process is missing the field " + name);
        return value == null ? "" : value;
    }
}
