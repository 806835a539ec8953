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
import java.util.regex.Pattern;
import org.carrel.domain.app.Container;
import org.carrel.domain.machine.ResourceLimits;
import org.carrel.domain.session.SessionId;

/// A session's container, as Docker's Engine API is told to make it: `json` writes the request, `of` reads it again.
/// What isn't a member here is the same for all of them, and nobody can ask for anything else: never root, no
/// capabilities, no new ones, nothing of the host's but the mounts, and an end that is final.
/// Source: Engine API v1.41, "Create a container".
/// @param boxes      the directory of its Carrel's sessions, by which several on one machine tell theirs apart
/// @param entrypoint program and arguments that stand before those of `command`
/// @param uid        and `gid`: as whom it runs, never 0
/// @param groups     more of its user's, at most `GROUPS_MOST`
/// @param directory  where it begins; empty: where its image says
/// @param network    by the engine's name, never the machine's own
/// @param mounts     at most 64
/// @param labels     at most 32, none in our own name
/// @param gpus       names of those it gets; of no others
public record Contained(
        SessionId id,
        String boxes,
        String image,
        List<String> entrypoint,
        List<String> command,
        Map<String, String> environment,
        int uid,
        int gid,
        List<Integer> groups,
        String directory,
        String network,
        List<Mount> mounts,
        ResourceLimits limits,
        Map<String, String> labels,
        List<String> gpus) {
    public static final String SESSION = "org.carrel.session";
    public static final String BOXES = "org.carrel.boxes";

    public static final int GROUPS_MOST = 1_000;

    private static final int LABELS_MOST = 32;
    private static final int GPUS_MOST = 64;
    private static final Pattern GPU = Pattern.compile("[A-Za-z0-9-]{1,80}");
    private static final String NAME = "carrel-";
    private static final int MOUNTS_MOST = 64;
    private static final int PROCESSES_MOST = 4096;
    private static final int FILES_MOST = 8192;
    /// microseconds
    private static final int QUOTA_PERIOD = 100_000;

    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

    /// @param source absolute path on the machine
    /// @param target absolute path inside
    public record Mount(String source, String target, boolean readOnly) {
        public Mount {
            require(
                    source.startsWith("/") && target.startsWith("/"),
                    "the source and target of a container mount must be absolute paths");
            // whoever may write to it is root on the machine
            require(!source.endsWith("/docker.sock"), "the Docker socket must not be mounted into a container");
        }
    }

    public Contained {
        require(Container.isImage(image), "invalid image name: " + image);
        require(uid > 0 && gid > 0, "containers must not run as root");
        require(Container.isNetwork(network), "this network is not allowed for a container: " + network);
        require(mounts.size() <= MOUNTS_MOST, "a container can have at most " + MOUNTS_MOST + " mounts");
        require(labels.size() <= LABELS_MOST, "a container can have at most " + LABELS_MOST + " labels");
        require(
                labels.keySet().stream().noneMatch(name -> name.startsWith(Container.OUR_LABELS)),
                "container labels must not start with the prefix that is reserved for Carrel");
        require(
                groups.size() <= GROUPS_MOST && groups.stream().allMatch(group -> group > 0),
                "the container's group IDs must be greater than 0");
        require(
                gpus.size() <= GPUS_MOST && gpus.stream().allMatch(GPU.asMatchPredicate()),
                "invalid GPU name in the container request");
        gpus = List.copyOf(gpus);
        groups = List.copyOf(groups);
        labels = Map.copyOf(labels);
        entrypoint = List.copyOf(entrypoint);
        command = List.copyOf(command);
        environment = Map.copyOf(environment);
        mounts = List.copyOf(mounts);
    }

    Contained with(List<Mount> others) {
        return new Contained(
                id,
                boxes,
                image,
                entrypoint,
                command,
                environment,
                uid,
                gid,
                groups,
                directory,
                network,
                others,
                limits,
                labels,
                gpus);
    }

    /// What the engine calls it. A second one of the same name is refused.
    public static String name(SessionId id) {
        return NAME + id;
    }

    public ObjectNode json() {
        ObjectNode all = JSON.objectNode().put("Image", image).put("User", uid + ":" + gid);
        all.set("Entrypoint", texts(entrypoint));
        all.set("Cmd", texts(command));
        all.set(
                "Env",
                texts(environment.entrySet().stream()
                        .map(variable -> variable.getKey() + "=" + variable.getValue())
                        .toList()));
        if (!directory.isEmpty()) all.put("WorkingDir", directory);
        ObjectNode marks = all.putObject("Labels").put(SESSION, id.value()).put(BOXES, boxes);
        labels.forEach(marks::put);
        ObjectNode host = all.putObject("HostConfig")
                .put("NetworkMode", network)
                .put("Init", true)
                .put("PidsLimit", PROCESSES_MOST)
                .put("OomScoreAdj", 500) // as every session of ours: the kernel's first choice
                .put("IpcMode", "private")
                // its uid is the machine's, also where the engine gives containers others (`userns-remap`)
                .put("UsernsMode", "host");
        host.putArray("CapDrop").add("ALL");
        ArrayNode more = host.putArray("GroupAdd");
        for (int group : groups) more.add(Integer.toString(group));
        host.putArray("SecurityOpt").add("no-new-privileges");
        host.putObject("LogConfig")
                .put("Type", "json-file")
                .putObject("Config")
                .put("max-size", "10m")
                .put("max-file", "2");
        ArrayNode ulimits = host.putArray("Ulimits");
        ulimits.addObject().put("Name", "nofile").put("Soft", FILES_MOST).put("Hard", FILES_MOST);
        ulimits.addObject().put("Name", "core").put("Soft", 0).put("Hard", 0);
        if (limits.cpuShare() > 0) host.put("CpuShares", Math.clamp(limits.cpuShare() * 1024L / 1000, 2, 262_144));
        // not `NanoCpus`: the engine refuses more of them than the machine has cores
        if (limits.cpuMillis() > 0)
            host.put("CpuPeriod", QUOTA_PERIOD).put("CpuQuota", limits.cpuMillis() * (QUOTA_PERIOD / 1000L));
        if (limits.memoryBytes() > 0) host.put("Memory", limits.memoryBytes()).put("MemorySwap", limits.memoryBytes());
        if (!gpus.isEmpty()) {
            ObjectNode request = host.putArray("DeviceRequests").addObject();
            request.set("DeviceIDs", texts(gpus));
            request.putArray("Capabilities").addArray().add("gpu");
        }
        ArrayNode seen = host.putArray("Mounts");
        for (Mount mount : mounts)
            seen.addObject()
                    .put("Type", "bind")
                    .put("Source", mount.source())
                    .put("Target", mount.target())
                    .put("ReadOnly", mount.readOnly());
        return all;
    }

    /// What `json` wrote.
    /// @throws IllegalArgumentException for anything else
    public static Contained of(JsonNode json) {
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
            if (!label.getKey().equals(SESSION) && !label.getKey().equals(BOXES))
                labels.put(label.getKey(), label.getValue().asText());
        });
        List<Mount> mounts = new ArrayList<>();
        for (JsonNode mount : host.path("Mounts"))
            mounts.add(new Mount(
                    mount.path("Source").asText(),
                    mount.path("Target").asText(),
                    mount.path("ReadOnly").asBoolean(true)));
        Contained read = new Contained(
                new SessionId(json.path("Labels").path(SESSION).asText()),
                json.path("Labels").path(BOXES).asText(),
                json.path("Image").asText(),
                texts(json.path("Entrypoint")),
                texts(json.path("Cmd")),
                environment,
                Integer.parseInt(user[0]),
                Integer.parseInt(user[1]),
                texts(host.path("GroupAdd")).stream().map(Integer::valueOf).toList(),
                json.path("WorkingDir").asText(),
                host.path("NetworkMode").asText(),
                mounts,
                new ResourceLimits(
                        cpuShare(host), cpuMillis(host), host.path("Memory").asLong()),
                labels,
                texts(host.path("DeviceRequests").path(0).path("DeviceIDs")));
        return read;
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
        List<String> all = new ArrayList<>();
        array.forEach(text -> all.add(text.asText()));
        return all;
    }
}
