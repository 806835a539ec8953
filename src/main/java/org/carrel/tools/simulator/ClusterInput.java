package org.carrel.tools.simulator;

/// An external event in a simulated cluster. Machines and gateways are identified by index. Times are in microseconds
/// since the simulation started.
sealed interface ClusterInput {
    long at();

    /// A user requests a session.
    /// @param user the index of the user
    /// @param app the index of the app
    /// @param gateway the index of the gateway that receives the request
    /// @param chosen the index of the machine that the user selected, or -1 for none
    record Start(long at, int user, int app, int gateway, String requestId, int chosen) implements ClusterInput {}

    record Cancel(long at, String requestId) implements ClusterInput {}

    /// If the request is waiting for an unreachable node, the user chooses to start the session on another node.
    record Elsewhere(long at, String requestId) implements ClusterInput {}

    /// The user closes the page, so the browser stops renewing the pending session request.
    record Leave(long at, String requestId) implements ClusterInput {}

    /// The agent process crashes and restarts after `down`. Its workloads keep running.
    record CrashAgent(long at, int machine, long down) implements ClusterInput {}

    record CrashGateway(long at, int gateway, long down) implements ClusterInput {}

    /// All processes on the machine stop, including the workloads.
    record Reboot(long at, int machine, long down) implements ClusterInput {}

    /// The agent receives SIGSTOP, and SIGCONT after `time`.
    record PauseAgent(long at, int machine, long time) implements ClusterInput {}

    record PauseGateway(long at, int gateway, long time) implements ClusterInput {}

    /// A network partition blocks messages from the machines in the bit mask `machineMask` to all others. Unless
    /// `oneWay` is set, it also blocks the opposite direction.
    record Cut(long at, int machineMask, boolean oneWay, long time) implements ClusterInput {}

    /// The machine's wall clock is changed.
    record SetClock(long at, int machine, long by) implements ClusterInput {}

    record Drain(long at, int machine, boolean on) implements ClusterInput {}

    /// An app is installed on a machine or removed from it.
    record Install(long at, int machine, int app, boolean installed) implements ClusterInput {}

    /// A new machine joins the cluster.
    record Join(long at, int machine) implements ClusterInput {}
}
