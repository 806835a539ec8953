package org.carrel.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.carrel.domain.text.Message;
import org.jspecify.annotations.Nullable;

/// A session as the REST API presents it. Null fields are omitted.
/// @param state `reserved | starting | ready | draining | ended`; clients must tolerate new values
/// @param url an absolute URL if the session has its own host name, and otherwise a path
/// @param pid the PID of the session's main process
/// @param cpuPercent the CPU usage as a percentage of one core
/// @param memoryBytes the proportional set size
/// @param cpuHistory up to 60 CPU samples, newest last
/// @param lastInput the time of the user's last activity
/// @param project the directory of the open project, if the app reports it
/// @param verdict the result of the idle check: `keep | warn | stop`
/// @param reason a sentence that explains why the session is kept, will be stopped, or has ended
/// @param stopsAt when the session will be stopped if nothing changes
/// @param stopsAnyway true if the session will be stopped at `stopsAt` even if it is in use
/// @param ahead in the state `reserved`, the number of sessions that are queued to start before this one
/// @param log the last log lines, if the session failed
/// @param silentSince when the session's node became unreachable. The other fields have not been updated since then
/// @param successor the ID of the replacement that was started while this session's node was unreachable. The
///     replacement has the same owner, app and name
/// @param choices the selected options, if the app offers choices
/// @param gpus the names of the GPUs that are dedicated to the session
/// @param endedAt when Carrel noticed that the session had ended
/// @param appOwners the owners of a published app; only they and administrators can read the session's log
/// @param ownerName the real name of the session's owner, from a class list
/// @param version the version of the published app that the session runs
/// @param failed true if the session ended with an error, or has a `pageError`
/// @param pageError the latest error that ended one browser page while the session kept running
/// @param queue in the state `starting`, present while the session waits for Kubernetes or Slurm to run it
/// @param outOfMemory present if the kernel has killed one of the session's processes for lack of memory
/// @param workspace present if the session saves its workspace when it is stopped
/// @param asleepSince in the state `ready`, present while the session is asleep
/// @param swapBytes the part of a sleeping session's memory that is in swap
/// @param outdated true if the app's settings or packages had changed when the session last woke
/// @param job present if the session is a job
@JsonInclude(JsonInclude.Include.NON_NULL)
public record SessionInfo(
        String id,
        String app,
        String name,
        String owner,
        String node,
        String kind,
        String state,
        String url,
        Instant since,
        @Nullable Long pid,
        @Nullable Double cpuPercent,
        @Nullable Long memoryBytes,
        @Nullable List<Double> cpuHistory,
        @Nullable List<Long> memoryHistory,
        @Nullable Integer connections,
        @Nullable Instant lastInput,
        @Nullable String project,
        @Nullable String verdict,
        @Nullable String reason,
        @Nullable Instant stopsAt,
        @Nullable Boolean stopsAnyway,
        @Nullable Integer ahead,
        @Nullable List<String> log,
        @Nullable Instant silentSince,
        @Nullable String successor,
        @Nullable Map<String, String> choices,
        @Nullable List<String> gpus,
        @Nullable Instant endedAt,
        @Nullable List<String> appOwners,
        @Nullable String ownerName,
        @Nullable Integer version,
        @Nullable Boolean failed,
        @Nullable PageErrorInfo pageError,
        @Nullable QueueInfo queue,
        @Nullable OutOfMemoryInfo outOfMemory,
        @Nullable WorkspaceInfo workspace,
        @Nullable Instant asleepSince,
        @Nullable Long swapBytes,
        @Nullable Boolean outdated,
        @Nullable Message reasonMessage,
        @Nullable JobInfo job) {
    /// @param message the error message; present only for callers who may read the session's log
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record PageErrorInfo(Instant at, @Nullable String message) {}
}
