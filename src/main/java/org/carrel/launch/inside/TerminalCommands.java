package org.carrel.launch.inside;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Recognizes the commands that a user has started in any editor's terminal, or as background jobs (ADR 87).
/// Local launchers use this class too. It is in this package because `carrel inside` depends on no other.
public final class TerminalCommands {
    /// Programs that wait for a command, or help a prompt. A shell that runs a script or a loop has other programs as
    /// its children, and those count.
    private static final Set<String> WAITING_PROGRAMS = Set.of(
            "sh",
            "ash",
            "bash",
            "rbash",
            "dash",
            "ksh",
            "ksh93",
            "mksh",
            "zsh",
            "csh",
            "tcsh",
            "fish",
            "nu",
            "pwsh",
            "xonsh",
            "tmux",
            "tmux: client",
            "screen",
            "zellij",
            "script",
            "gitstatusd",
            "gitstatusd-linu");
    /// The states of a process that has exited, or was suspended with Ctrl-Z.
    private static final String INACTIVE_STATES = "ZXxT";

    private TerminalCommands() {}

    /// One of a session's processes. Source: proc_pid_stat(5).
    public interface Member {
        long pid();

        long parent();

        /// Returns the program's name, which the kernel truncates to 15 bytes.
        String name();

        char state();

        long group();

        /// Returns the ID of the Unix session.
        long session();

        boolean hasTerminal();

        /// Returns the start time in ticks since boot.
        long start();
    }

    /// @param members all processes of one session
    public static boolean anyRunning(List<? extends Member> members) {
        if (members.isEmpty()) return false;
        Member app = members.getFirst();
        Set<Long> living = new HashSet<>();
        Set<Long> rsessions = new HashSet<>();
        for (Member member : members) {
            if (startedBefore(member, app)) app = member;
            if (member.state() != 'Z') living.add(member.pid());
            if (member.name().equals("rsession")) rsessions.add(member.pid());
        }
        for (Member member : members) if (isCommand(member) && isRStudioJob(member, rsessions)) return true;
        // The app itself may have been started from a terminal. Each terminal of the user is another Unix session.
        for (Member member : members)
            if (member.session() != app.session()
                    && isCommand(member)
                    && (member.hasTerminal() || hasOutlivedTerminal(member, living))) return true;
        return false;
    }

    /// A tick lasts 10 ms, which is enough to start several processes.
    private static boolean startedBefore(Member one, Member other) {
        return one.start() == other.start() ? one.pid() < other.pid() : one.start() < other.start();
    }

    private static boolean isCommand(Member member) {
        return INACTIVE_STATES.indexOf(member.state()) < 0 && !WAITING_PROGRAMS.contains(member.name());
    }

    /// Recognizes a job such as `nohup command &` after its shell has exited. An interactive shell gives each job its
    /// own process group, whereas a daemon stays in the first group of its Unix session.
    private static boolean hasOutlivedTerminal(Member member, Set<Long> living) {
        return member.group() != member.session() && !living.contains(member.session());
    }

    /// RStudio runs a background job or a Knit as an R process with its own process group, in the same Unix
    /// session (`SessionAsyncRProcess.cpp`). Idle workers do not match: those of `parallel` stay in RStudio's
    /// group, and those of `callr` start a Unix session.
    private static boolean isRStudioJob(Member member, Set<Long> rsessions) {
        return member.name().equals("R")
                && rsessions.contains(member.parent())
                && member.group() == member.pid()
                && member.session() != member.pid();
    }
}
