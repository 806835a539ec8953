package org.carrel.config;

import static org.carrel.base.yaml.ValueType.flag;
import static org.carrel.base.yaml.ValueType.listOf;
import static org.carrel.base.yaml.ValueType.mapOf;
import static org.carrel.base.yaml.ValueType.number;
import static org.carrel.base.yaml.ValueType.oneOf;
import static org.carrel.base.yaml.ValueType.parsedBy;
import static org.carrel.base.yaml.ValueType.section;
import static org.carrel.base.yaml.ValueType.text;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.carrel.base.yaml.Quantities;
import org.carrel.base.yaml.Setting;
import org.carrel.base.yaml.SettingScope;
import org.carrel.cluster.trust.Role;
import org.carrel.domain.Defaults;
import org.carrel.domain.machine.NodeName;

/// Declares the `node` section.
final class NodeKeys {
    private static final int MAX_SESSIONS = 10_000;
    private static final int MAX_STARTS = 1_000;

    static final Setting<Void> NODE = Setting.of("node", section())
            .scope(SettingScope.LOCAL)
            .help("The name, roles and capacity of this machine.");
    static final Setting<NodeName> NAME = NODE.declare("name", parsedBy(SettingsReader::nodeName))
            .describeDefault("the machine's host name")
            .help("The name of the node, up to 63 characters from `a-z 0-9 -`.");
    static final Setting<Boolean> OVERCOMMIT = NODE.declare("overcommit", flag())
            .byDefault(false)
            .changedIn(Defaults.V0_11, true)
            .help("Whether the node [admits sessions by the memory and CPU that they"
                    + " use](apps.md#reserve-memory), and lets idle sessions sleep. An app's explicit `memory` or"
                    + " `cpu` is still reserved in full. The setting has no effect on an engine, or without the"
                    + " kernel's memory controller.");
    static final Setting<String> ENGINE = NODE.declare("engine", text())
            .byDefault(EngineReader.LOCAL)
            .help("`kubernetes` or `slurm` makes the node run all its sessions on that"
                    + " [engine](engines.md). Such a node has no `memory`, `cpu` or"
                    + " `gpus` capacity. Its defaults are 500 `sessions` and 50 `starts`.");
    static final Setting<Map<String, String>> LABELS = NODE.declare("labels", mapOf(text()))
            .help("Up to 32 labels, such as `{gpu: a100}`. An app can require these labels in its [`needs`"
                    + " setting](apps.md#app-settings). Label names and values have 1 to 40 characters from `a-z A-Z"
                    + " 0-9 _ . -`.");
    static final Setting<List<Role>> ROLES = NODE.declare(
                    "roles",
                    listOf(oneOf(Arrays.stream(Role.values()).map(Role::word).toList())
                            .map(word -> Role.of(word).orElseThrow())))
            .byDefault(List.of(Role.values()))
            .help("The [roles of the node](nodes.md#assign-roles). An `agent` runs sessions. A `gateway`"
                    + " serves the portal and forwards users' requests to their sessions. A node without the"
                    + " `gateway` role serves its portal only on the loopback interface.");
    static final Setting<Void> CAPACITY =
            NODE.declare("capacity", section()).help("The resources that are available to sessions.");
    static final Setting<String> MEMORY = CAPACITY.declare("memory", text())
            .describeDefault("`90%`, or less on a [small machine](install.md#run-on-a-small-machine)")
            .help("The total memory available to sessions. Give either a percentage of the machine's memory, or"
                    + " a size of at least `64M`. With `node.overcommit`, a tenth of the machine's memory, up to 512"
                    + " MiB, is always left to Carrel and the system.");
    static final Setting<Integer> CPU = CAPACITY.declare("cpu", parsedBy(Quantities::cpuMillis))
            .describeDefault("the number of CPU cores")
            .help("The total number of CPU cores available to sessions, such as `7.5`.");
    static final Setting<Integer> GPUS = CAPACITY.declare("gpus", number(0, NvidiaGpus.MAX_GPUS))
            .describeDefault("the GPUs that the NVIDIA driver reports")
            .help("The number of [GPUs](choices.md#gpus) available to sessions, from {range}.");
    static final Setting<Integer> SESSIONS = CAPACITY.declare("sessions", number(0, MAX_SESSIONS))
            .byDefault(100)
            .help("The maximum number of concurrent sessions on the node, from {range}. Sleeping sessions do"
                    + " not count.");
    static final Setting<Integer> STARTS = CAPACITY.declare("starts", number(1, MAX_STARTS))
            .describeDefault("the number of CPU cores")
            .help("The maximum number of sessions that the node starts in parallel, from {range}. Additional"
                    + " sessions wait in a queue.");

    private NodeKeys() {}
}
