package org.carrel.web.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A node as the REST API presents it.
/// @param state `up` or `draining`, and for remote nodes also `joining`, `suspect`, `unreachable` or `leaving`; more
///     values may be added
/// @param roles `agent` runs sessions, and `gateway` serves users
/// @param labels the labels that apps can require
/// @param apps the apps that can be started on the node
/// @param metadata the node's key-value metadata
/// @param address the node's cluster membership address, as host:port. This field and the heartbeat fields are present
///     only for remote nodes, whose other fields hold the last reported values.
/// @param phi the failure detector's suspicion level, at most 100; absent if the responding node does not monitor the
///     node
/// @param phiThreshold the suspicion level above which no new sessions are placed on the node
/// @param lastHeartbeatMs the time since the last heartbeat
/// @param heard the time of the node's last status report; absent if there has been none
/// @param committedGpus the number of GPUs reserved for sessions; this field and `capacityGpus` are absent if the node
///     has no GPUs
/// @param warmSessions the number of unclaimed warm sessions. They yield to users, so they are excluded from `sessions`
///     and from the committed resources. The next two fields give their resources.
/// @param commit the abbreviated commit that the node's version was built from; absent if the node does not report it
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
        @Nullable String commit) {}
