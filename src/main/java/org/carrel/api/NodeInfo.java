package org.carrel.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A node as the REST API presents it.
///
/// The *local* node is the one that handles the API request. All other nodes are *remote*, and their fields hold the
/// values that they last reported. Only remote nodes have `address` and the heartbeat fields.
/// @param state `up` or `draining`, and for remote nodes also `joining`, `suspect`, `unreachable` or `leaving`; more
///     values may be added
/// @param roles `agent` runs sessions, and `gateway` serves users
/// @param labels the labels that apps can require
/// @param apps the apps that can be started on the node
/// @param address the node's cluster membership address, as host:port
/// @param phi the failure detector's suspicion level, at most 100; absent if the local node does not monitor this node
/// @param phiThreshold the suspicion level above which no new sessions are placed on the node
/// @param lastHeartbeatMs the time since the last heartbeat
/// @param heard the time of the node's last status report; absent if there has been none
/// @param committedGpus the number of GPUs reserved for sessions. If the node has no GPUs, this field and
///     `capacityGpus` are absent
/// @param warmSessions the number of pre-started sessions that have no user yet. They give up their resources when
///     users need them, so they do not count toward `sessions` or the `committed…` fields. `warmMemoryBytes` and
///     `warmCpuMillis` report their resources
/// @param commit the abbreviated commit that the node's Carrel version was built from; absent if the node does not
///     report it
/// @param engine the engine that runs the node's sessions, such as `slurm`; absent if they run on the node itself. A
///     node with an engine counts only sessions, so its committed, warm and capacity amounts are 0
/// @param revision the revision of the settings and apps that the node uses; absent if it uses its own files
/// @param sleepingSessions how many of the `sessions` sleep. They do not count toward `maxSessions`
/// @param reclaimableMemoryBytes the part of `committedMemoryBytes` that the node can free by putting idle
///     sessions to sleep; absent unless the node reserves memory by measured use
/// @param reportedPhi the highest suspicion level that the remote nodes report for this node; absent if none reports
///     one, or if `phi` is present
@JsonInclude(JsonInclude.Include.NON_NULL)
public record NodeInfo(
        String name,
        String version,
        String state,
        Instant since,
        int sessions,
        int maxSessions,
        int starting,
        int queued,
        long committedMemoryBytes,
        long capacityMemoryBytes,
        int committedCpuMillis,
        int capacityCpuMillis,
        double cpuPercent,
        long memoryUsedBytes,
        long memoryTotalBytes,
        double load1,
        String isolation,
        List<String> roles,
        Map<String, String> labels,
        List<String> apps,
        Map<String, String> metadata,
        @Nullable String address,
        @Nullable Double phi,
        @Nullable Double phiThreshold,
        @Nullable Long lastHeartbeatMs,
        @Nullable Instant heard,
        @Nullable Integer committedGpus,
        @Nullable Integer capacityGpus,
        int warmSessions,
        long warmMemoryBytes,
        int warmCpuMillis,
        @Nullable String commit,
        @Nullable String engine,
        @Nullable Integer revision,
        @Nullable Integer sleepingSessions,
        @Nullable Long reclaimableMemoryBytes,
        @Nullable Double reportedPhi) {}
