package org.carrel.launch.process;

import static org.carrel.domain.Require.require;

import java.util.Map;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.SessionId;

/// Which process leads a session. All of it must agree before anything is done to a process; a pid alone says nothing.
/// @param pid   of the shim: leader of its process group and of its session, more than 1
/// @param start ticks since the machine's start; 0: it had ended before it could be looked at
/// @param boot  the machine's boot id
/// @param uid   whose process it is
record Identity(SessionId id, long pid, long start, String boot, int uid) {
    static final String LAUNCHER = "process";
    static final int VERSION = 1;

    Identity {
        require(pid > 1, "invalid process ID for a session: " + pid);
        require(start >= 0 && uid >= 0, "the start time and uid of a process must not be negative");
        require(boot.length() <= 64, "the boot ID is longer than 64 characters");
    }

    Handle handle() {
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

    /// @throws IllegalArgumentException when the handle isn't one of ours
    static Identity of(Handle handle) {
        require(
                handle.launcher().equals(LAUNCHER) && handle.version() == VERSION,
                "the stored process reference has the wrong launcher or version: expected " + LAUNCHER + " " + VERSION
                        + ", but got " + handle.launcher() + " " + handle.version());
        Map<String, String> fields = handle.fields();
        return new Identity(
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

    boolean is(ProcStat process) {
        return process.pid() == pid && process.start() == start;
    }

    /// Whether that very process is there and not a zombie.
    boolean isAlive(String bootNow) {
        if (!boot.equals(bootNow) || start == 0) return false;
        var stat = Proc.stat(pid);
        if (stat.isEmpty() || stat.get().start() != start || stat.get().isDead()) return false;
        var owner = Proc.uid(pid);
        return owner.isPresent() && owner.getAsInt() == uid;
    }
}
