package org.carrel.launch;

import static org.carrel.domain.Require.require;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.regex.Pattern;
import org.carrel.domain.app.Container;
import org.carrel.domain.machine.ResourceLimits;
import org.carrel.domain.session.SessionId;

/// The Docker Engine API request that creates a session's container. Source: Engine API v1.41, "Create a container".
///
/// Only the settings in this record can vary. Every container runs as a non-root user without capabilities, and cannot
/// gain privileges. It shares only its mounts with the host, and is never restarted.
/// @param instanceDirectory the sessions directory of this Carrel instance. If a machine has several instances, this
///     path shows which one owns the container.
/// @param network the name of a Docker network, never the host network
/// @param mounts at most 64 mounts
/// @param labels at most 32 labels, none with Carrel's reserved prefix
/// @param skipsHealthCheck whether the image's `HEALTHCHECK` is turned off
public record ContainerSpec(
        SessionId id,
        String instanceDirectory,
        String image,
        Program program,
        User user,
        String network,
        List<Mount> mounts,
        Allocation allocation,
        Map<String, String> labels,
        boolean skipsHealthCheck) {
    public static final String SESSION_LABEL = "org.carrel.session";
    public static final String INSTANCE_LABEL = "org.carrel.boxes";

    public static final int MAX_GROUPS = 1_000;

    private static final int MAX_LABELS = 32;
    private static final int MAX_GPUS = 64;
    private static final Pattern GPU = Pattern.compile("[A-Za-z0-9-]{1,80}");
    private static final String NAME_PREFIX = "carrel-";
    private static final int MAX_MOUNTS = 64;
    private static final int MAX_PROCESSES = 4096;
    private static final int MAX_OPEN_FILES = 8192;
    /// The period of the CPU quota, in microseconds.
    private static final int QUOTA_PERIOD = 100_000;

    /// The request target that lists Carrel's containers.
    public static final String LIST_TARGET =
            "/containers/json?all=1&filters=%7B%22label%22%3A%5B%22" + SESSION_LABEL + "%22%5D%7D";

    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

    /// @param entrypoint the program and arguments that precede `command`
    /// @param directory the working directory, or an empty string for the image's default
    public record Program(
            List<String> entrypoint, List<String> command, Map<String, String> environment, String directory) {
        public Program {
            entrypoint = List.copyOf(entrypoint);
            command = List.copyOf(command);
            environment = Map.copyOf(environment);
        }
    }

    /// The user that runs the container. None of the IDs may be 0.
    /// @param groups the supplementary groups, at most `MAX_GROUPS`
    public record User(int uid, int gid, List<Integer> groups) {
        public User {
            require(uid > 0 && gid > 0, "containers must not run as root");
            require(
                    groups.size() <= MAX_GROUPS && groups.stream().allMatch(group -> group > 0),
                    "the container's group IDs must be greater than 0");
            groups = List.copyOf(groups);
        }
    }

    /// @param gpus the names of the GPUs that the container may use
    /// @param cgroupParent the cgroup of the node's cap, or an empty string for the engine's default
    public record Allocation(ResourceLimits limits, List<String> gpus, String cgroupParent, MemoryRules memoryRules) {
        public static final Allocation NONE = new Allocation(ResourceLimits.NONE, List.of(), "", MemoryRules.DEFAULT);

        public Allocation {
            require(
                    gpus.size() <= MAX_GPUS && gpus.stream().allMatch(GPU.asMatchPredicate()),
                    "invalid GPU name in the container request");
            gpus = List.copyOf(gpus);
        }
    }

    /// @param source the absolute path on the host
    /// @param target the absolute path in the container
    public record Mount(String source, String target, boolean readOnly) {
        public Mount {
            require(
                    source.startsWith("/") && target.startsWith("/"),
                    "the source and target of a container mount must be absolute paths");
            // Write access to the Docker socket is equivalent to root access on the host.
            require(!source.endsWith("/docker.sock"), "the Docker socket must not be mounted into a container");
        }
    }

    public ContainerSpec {
        require(Container.isImage(image), "invalid image name: " + image);
        require(Container.isNetwork(network), "this network is not allowed for a container: " + network);
        require(mounts.size() <= MAX_MOUNTS, "a container can have at most " + MAX_MOUNTS + " mounts");
        require(labels.size() <= MAX_LABELS, "a container can have at most " + MAX_LABELS + " labels");
        require(
                labels.keySet().stream().noneMatch(name -> name.startsWith(Container.RESERVED_LABEL_PREFIX)),
                "container labels must not start with the prefix that is reserved for Carrel");
        labels = Map.copyOf(labels);
        mounts = List.copyOf(mounts);
    }

    public ContainerSpec withMounts(List<Mount> others) {
        return new ContainerSpec(
                id, instanceDirectory, image, program, user, network, others, allocation, labels, skipsHealthCheck);
    }

    /// Returns the name of the session's container. The engine rejects a second container with the same name.
    public static String name(SessionId id) {
        return NAME_PREFIX + id;
    }

    public ObjectNode json() {
        ResourceLimits limits = allocation.limits();
        MemoryRules memoryRules = allocation.memoryRules();
        ObjectNode all = JSON.objectNode().put("Image", image).put("User", user.uid() + ":" + user.gid());
        all.set("Entrypoint", texts(program.entrypoint()));
        all.set("Cmd", texts(program.command()));
        all.set(
                "Env",
                texts(program.environment().entrySet().stream()
                        .map(variable -> variable.getKey() + "=" + variable.getValue())
                        .toList()));
        if (!program.directory().isEmpty()) all.put("WorkingDir", program.directory());
        if (skipsHealthCheck) all.putObject("Healthcheck").putArray("Test").add("NONE");
        ObjectNode labelsJson =
                all.putObject("Labels").put(SESSION_LABEL, id.value()).put(INSTANCE_LABEL, instanceDirectory);
        labels.forEach(labelsJson::put);
        ObjectNode host = all.putObject("HostConfig")
                .put("NetworkMode", network)
                .put("Init", true)
                .put("PidsLimit", MAX_PROCESSES)
                // Make the OOM killer prefer this container, as it does all other sessions.
                .put("OomScoreAdj", memoryRules.oomScore())
                .put("IpcMode", "private")
                // Use the host's uids even if the engine remaps them for other containers (`userns-remap`).
                .put("UsernsMode", "host");
        host.putArray("CapDrop").add("ALL");
        ArrayNode more = host.putArray("GroupAdd");
        for (int group : user.groups()) more.add(Integer.toString(group));
        host.putArray("SecurityOpt").add("no-new-privileges");
        host.putObject("LogConfig")
                .put("Type", "json-file")
                .putObject("Config")
                .put("max-size", "10m")
                .put("max-file", "2");
        ArrayNode ulimits = host.putArray("Ulimits");
        ulimits.addObject().put("Name", "nofile").put("Soft", MAX_OPEN_FILES).put("Hard", MAX_OPEN_FILES);
        ulimits.addObject().put("Name", "core").put("Soft", 0).put("Hard", 0);
        if (limits.cpuShare() > 0) host.put("CpuShares", Math.clamp(limits.cpuShare() * 1024L / 1000, 2, 262_144));
        // `NanoCpus` is not used, because the engine rejects values above the machine's core count.
        if (limits.cpuMillis() > 0)
            host.put("CpuPeriod", QUOTA_PERIOD).put("CpuQuota", limits.cpuMillis() * (QUOTA_PERIOD / 1000L));
        if (limits.memoryBytes() > 0)
            host.put("Memory", limits.memoryBytes()).put("MemorySwap", limits.memoryBytes() + memoryRules.swapBytes());
        if (memoryRules.protectedBytes() > 0) host.put("MemoryReservation", memoryRules.protectedBytes());
        memoryRules.swappiness().ifPresent(it -> host.put("MemorySwappiness", it));
        if (!allocation.cgroupParent().isEmpty()) host.put("CgroupParent", allocation.cgroupParent());
        if (!allocation.gpus().isEmpty()) {
            ObjectNode request = host.putArray("DeviceRequests").addObject();
            request.set("DeviceIDs", texts(allocation.gpus()));
            request.putArray("Capabilities").addArray().add("gpu");
        }
        ArrayNode mountsJson = host.putArray("Mounts");
        for (Mount mount : mounts)
            mountsJson
                    .addObject()
                    .put("Type", "bind")
                    .put("Source", mount.source())
                    .put("Target", mount.target())
                    .put("ReadOnly", mount.readOnly());
        return all;
    }

    /// Parses a request that `json` wrote.
    /// @throws IllegalArgumentException if the request is invalid
    public static ContainerSpec of(JsonNode json) {
        JsonNode host = json.path("HostConfig");
        String[] user = json.path("User").asText().split(":");
        require(
                user.length == 2 && user[0].matches("[0-9]{1,9}") && user[1].matches("[0-9]{1,9}"),
                "invalid container user: expected UID:GID");
        Map<String, String> environment = new LinkedHashMap<>();
        for (String variable : texts(json.path("Env"))) {
            int end = variable.indexOf('=');
            require(end > 0, "invalid environment variable: expected NAME=VALUE");
            environment.put(variable.substring(0, end), variable.substring(end + 1));
        }
        Map<String, String> labels = new LinkedHashMap<>();
        json.path("Labels").properties().forEach(label -> {
            if (!label.getKey().equals(SESSION_LABEL) && !label.getKey().equals(INSTANCE_LABEL))
                labels.put(label.getKey(), label.getValue().asText());
        });
        List<Mount> mounts = new ArrayList<>();
        for (JsonNode mount : host.path("Mounts"))
            mounts.add(new Mount(
                    mount.path("Source").asText(),
                    mount.path("Target").asText(),
                    mount.path("ReadOnly").asBoolean(true)));
        List<Integer> groups =
                texts(host.path("GroupAdd")).stream().map(Integer::valueOf).toList();
        return new ContainerSpec(
                new SessionId(json.path("Labels").path(SESSION_LABEL).asText()),
                json.path("Labels").path(INSTANCE_LABEL).asText(),
                json.path("Image").asText(),
                new Program(
                        texts(json.path("Entrypoint")),
                        texts(json.path("Cmd")),
                        environment,
                        json.path("WorkingDir").asText()),
                new User(Integer.parseInt(user[0]), Integer.parseInt(user[1]), groups),
                host.path("NetworkMode").asText(),
                mounts,
                new Allocation(
                        new ResourceLimits(
                                cpuShare(host),
                                cpuMillis(host),
                                host.path("Memory").asLong()),
                        texts(host.path("DeviceRequests").path(0).path("DeviceIDs")),
                        host.path("CgroupParent").asText(),
                        memoryRules(host)),
                labels,
                json.at("/Healthcheck/Test/0").asText().equals("NONE"));
    }

    private static MemoryRules memoryRules(JsonNode host) {
        JsonNode swappiness = host.path("MemorySwappiness");
        return new MemoryRules(
                host.path("OomScoreAdj").asInt(),
                host.path("MemorySwap").asLong() - host.path("Memory").asLong(),
                host.path("MemoryReservation").asLong(),
                swappiness.isInt() ? OptionalInt.of(swappiness.asInt()) : OptionalInt.empty());
    }

    private static int cpuShare(JsonNode host) {
        return (int) Math.ceilDiv(host.path("CpuShares").asLong() * 1000, 1024);
    }

    private static int cpuMillis(JsonNode host) {
        return Math.toIntExact(host.path("CpuQuota").asLong() / (QUOTA_PERIOD / 1000));
    }

    private static ArrayNode texts(List<String> all) {
        ArrayNode array = JSON.arrayNode();
        all.forEach(array::add);
        return array;
    }

    private static List<String> texts(JsonNode array) {
        return array.valueStream().map(JsonNode::asText).toList();
    }
}
