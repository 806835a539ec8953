package org.carrel.feature.pools.service;

import static org.carrel.base.yaml.ValueType.duration;
import static org.carrel.base.yaml.ValueType.durationOrNever;
import static org.carrel.base.yaml.ValueType.flag;
import static org.carrel.base.yaml.ValueType.listOf;
import static org.carrel.base.yaml.ValueType.mapOf;
import static org.carrel.base.yaml.ValueType.namedSections;
import static org.carrel.base.yaml.ValueType.number;
import static org.carrel.base.yaml.ValueType.parsedBy;
import static org.carrel.base.yaml.ValueType.section;
import static org.carrel.base.yaml.ValueType.text;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.base.yaml.Setting;
import org.carrel.base.yaml.SettingScope;
import org.carrel.config.CalendarReader;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.domain.machine.SlotToken;
import org.carrel.feature.pools.model.EngineGuarantees;

/// Declares the settings of a pool.
final class PoolKeys {
    private static final int DEFAULT_MAX_MACHINES = 10;
    private static final int RSTUDIO_PORT = 8787;

    // Every node that defines a pool manages it, with that machine's cloud credentials.
    static final Setting<Void> POOLS = Setting.of("pools", namedSections())
            .scope(SettingScope.LOCAL)
            .help("The pools of cloud instances, each under a name that you choose.")
            .with(CalendarReader.CALENDAR);
    static final Setting<String> IMAGE = POOLS.declare("image", parsedBy(PoolReader::ec2Name))
            .describeDefault("required")
            .help("The AMI ID, such as `ami-0abc`.");
    static final Setting<String> TYPE = POOLS.declare("type", parsedBy(PoolReader::ec2Name))
            .describeDefault("required")
            .help("The EC2 instance type, such as `t3.large`.");
    static final Setting<Integer> MIN_FREE = POOLS.declare("min-free", number(0, SlotToken.MAX_SLOTS))
            .byDefault(0)
            .help("The number of machines to keep ready for new users, up to 1000. A pool can keep machines"
                    + " ready only if it has the `agent` setting.");
    static final Setting<Integer> MAX = POOLS.declare("max", number(1, SlotToken.MAX_SLOTS))
            .byDefault(DEFAULT_MAX_MACHINES)
            .help("The maximum number of machines in the pool, up to 1000.");
    static final Setting<Optional<Duration>> IDLE = POOLS.declare("idle", durationOrNever())
            .byDefault(IdlePolicy.DEFAULT.after())
            .help("Carrel terminates a machine that has been unused for this long. The minimum is `5m`, and"
                    + " `never` turns off the timeout.");
    static final Setting<Optional<Duration>> MAX_LIFE = POOLS.declare("max-life", durationOrNever())
            .byDefault(Optional.empty())
            .help("The maximum lifetime of a machine. Carrel terminates the machine after this time, even if"
                    + " the machine is in use.");
    static final Setting<Integer> STOPPED = POOLS.declare("stopped", number(0, SlotToken.MAX_SLOTS))
            .byDefault(0)
            .help("How many unneeded machines Carrel keeps powered off for later use, instead of terminating"
                    + " them. Carrel cannot power off a spot instance or a machine that does not run systemd.");
    static final Setting<Boolean> SPOT = POOLS.declare("spot", flag())
            .byDefault(false)
            .help("If `true`, the pool uses spot instances. Spot instances are cheaper, but EC2 can reclaim"
                    + " them with two minutes' notice.");
    static final Setting<Integer> AGENT = POOLS.declare("agent", number(1, 65535))
            .help("The port of the [Carrel agent](pools.md#prepare-the-machine-image) on each machine.");
    static final Setting<Integer> WEB = POOLS.declare("web", number(1, 65535))
            .byDefault(RSTUDIO_PORT)
            .help("The port of the web server on each machine.");
    static final Setting<String> USER_DATA = POOLS.declare("user-data", text())
            .describeDefault("a script that starts the agent")
            .help("The path of a script that each machine runs at its first boot. The script can be at most 16"
                    + " KiB.");
    static final Setting<String> REGION = POOLS.declare("region", parsedBy(PoolReader::ec2Name))
            .describeDefault("the AWS default")
            .help("The AWS region of the pool's machines.");
    static final Setting<String> SUBNET = POOLS.declare("subnet", parsedBy(PoolReader::ec2Name))
            .describeDefault("the AWS default")
            .help("The subnet of the pool's machines.");
    static final Setting<List<String>> SECURITY_GROUPS = POOLS.declare(
                    "security-groups", listOf(parsedBy(PoolReader::ec2Name)))
            .describeDefault("the AWS default")
            .help("The security groups of the pool's machines.");
    static final Setting<String> KEY =
            POOLS.declare("key", parsedBy(PoolReader::ec2Name)).help("The EC2 key pair for SSH access.");
    static final Setting<String> PROFILE =
            POOLS.declare("profile", parsedBy(PoolReader::ec2Name)).help("The IAM instance profile.");
    static final Setting<Map<String, String>> TAGS = POOLS.declare("tags", mapOf(text()))
            .help("Up to 40 EC2 tags for each machine, such as `{Project: x}`. Carrel also sets the tags"
                    + " `Name`, `Purpose` and `userId`.");
    static final Setting<String> PURPOSE = POOLS.declare("purpose", parsedBy(PoolReader::ec2Name))
            .describeDefault("the pool's name")
            .help("The value of the `Purpose` tag. [Clients of the older pool"
                    + " service](pools.md#pool-service-api) use this value to select a pool.");
    static final Setting<Boolean> INHERIT = POOLS.declare("inherit", flag())
            .byDefault(false)
            .help("Set this key to `true` to take over the machines of the [older RStudio pool"
                    + " service](pools.md#migrate-from-the-older-rstudio-pool-service).");
    static final Setting<String> ENGINE = POOLS.declare("engine", parsedBy(PoolReader::engine))
            .byDefault("ec2")
            .help("The cloud API to use. Only `ec2` is supported.");
    static final Setting<String> ENDPOINT = POOLS.declare("endpoint", parsedBy(PoolReader::endpoint))
            .describeDefault("AWS")
            .help("The URL of another cloud that has an EC2-compatible API.");
    static final Setting<Duration> LAG = POOLS.declare(
                    "lag", duration(EngineGuarantees.MIN_LAG, EngineGuarantees.MAX_LAG))
            .byDefault(EngineGuarantees.EC2.lag())
            .help("The maximum time that the cloud provider needs to update its list of instances after a"
                    + " change. The range is {range}.");
    static final Setting<Void> COST =
            POOLS.declare("cost", section()).help("The price and budget of the pool's machines.");
    static final Setting<Long> COST_HOUR = COST.declare("hour", parsedBy(PoolReader::money))
            .byDefault(0L)
            .help("The hourly price of one machine, in any currency.");
    static final Setting<Long> COST_MONTH =
            COST.declare("month", parsedBy(PoolReader::money)).help("The pool's budget for each calendar month.");

    private PoolKeys() {}
}
