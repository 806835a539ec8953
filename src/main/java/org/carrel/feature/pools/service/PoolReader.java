package org.carrel.feature.pools.service;

import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.carrel.base.file.TextFile;
import org.carrel.base.yaml.InvalidValueException;
import org.carrel.base.yaml.Quantities;
import org.carrel.base.yaml.SectionReader;
import org.carrel.base.yaml.Setting;
import org.carrel.base.yaml.SettingsTree;
import org.carrel.config.CalendarReader;
import org.carrel.domain.app.ExpectedUsers;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.feature.pools.model.EngineGuarantees;
import org.carrel.feature.pools.model.MachineTemplate;
import org.carrel.feature.pools.model.PoolRules;
import org.carrel.feature.pools.model.PoolRules.Binding;

/// Reads the `pools:` section, which has one entry for each pool of cloud instances.
public final class PoolReader {
    static final int MAX_POOLS = 20;
    private static final int MAX_USER_DATA_BYTES = 16 << 10;
    /// The minimum idle timeout. A shorter timeout would stop the machines of users who are only pausing to think.
    public static final Duration MIN_IDLE_TIMEOUT = Duration.ofMinutes(5);
    /// Matches EC2 names and IDs, which consist of letters, digits and a few punctuation characters.
    public static final Pattern EC2_NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9 ._/()@-]{0,254}");

    private static final Pattern MONEY = Pattern.compile("\\d{1,7}(\\.\\d{1,6})?");
    private static final Pattern POOL_NAME = Pattern.compile("[a-z][a-z0-9-]{0,30}");

    /// The default user data, which cloud-init runs at first boot. It installs a systemd unit that starts the
    /// Carrel agent at every boot.
    public static final String USER_DATA = """
            #!/bin/sh
            cat >/etc/systemd/system/carrel-inside.service <<'END'
            [Unit]
            Description=Says whose this machine is
            Wants=network-online.target
            After=network-online.target
            [Service]
            ExecStart=/opt/carrel/carrel inside --token {token} --key {key} --web {web} --port {agent}
            Restart=always
            [Install]
            WantedBy=multi-user.target
            END
            systemctl daemon-reload
            systemctl enable --now carrel-inside
            """;

    private PoolReader() {}

    /// @param base the directory against which relative paths are resolved
    public static List<PoolSettings> read(SectionReader top, Path base) {
        List<PoolSettings> read = new ArrayList<>();
        SectionReader pools = top.sectionOrEmpty(PoolKeys.POOLS);
        if (pools.keys().size() > MAX_POOLS) top.error(PoolKeys.POOLS, "can have at most " + MAX_POOLS + " pools");
        else
            for (String name : List.copyOf(pools.keys())) {
                Optional<SectionReader> section = pools.section(PoolKeys.POOLS.entry(name));
                if (!POOL_NAME.matcher(name).matches())
                    pools.error(
                            PoolKeys.POOLS.entry(name),
                            "is not a valid pool name; use 1 to 31 characters (a-z, 0-9 and -), starting with a letter");
                else section.flatMap(it -> pool(name, it, base)).ifPresent(read::add);
            }
        return read;
    }

    private static Optional<PoolSettings> pool(String name, SectionReader section, Path base) {
        section.find(PoolKeys.ENGINE);
        Optional<Integer> agent = section.find(PoolKeys.AGENT);
        int max = section.get(PoolKeys.MAX);
        int minFree = section.get(PoolKeys.MIN_FREE);
        int stopped = section.get(PoolKeys.STOPPED);
        for (Setting<?> key : List.of(PoolKeys.MIN_FREE, PoolKeys.STOPPED))
            if (!section.has(PoolKeys.AGENT) && (key.equals(PoolKeys.STOPPED) ? stopped : minFree) > 0)
                section.error(
                        key,
                        "requires the Carrel agent on the pool's machines. Without the agent, a machine that was"
                                + " launched in advance cannot be assigned to a user. To use the"
                                + " agent, set `agent: 8786` and use an image with Carrel in /opt/carrel");
        if (minFree > max) section.error(PoolKeys.MIN_FREE, "must be at most `max` (" + max + "), not " + minFree);
        for (Setting<?> key : List.of(PoolKeys.IMAGE, PoolKeys.TYPE))
            if (!section.has(key))
                section.error(key, "is missing; a pool requires both `image` and `type` to launch machines");
        String userData = userData(section, base, agent.isPresent());
        MachineTemplate rental = new MachineTemplate(
                name,
                section.find(PoolKeys.PURPOSE).orElse(name),
                new MachineTemplate.Provider(section.find(PoolKeys.REGION).orElse(""), section.find(PoolKeys.ENDPOINT)),
                new MachineTemplate.Instance(
                        section.find(PoolKeys.IMAGE).orElse("?"),
                        section.find(PoolKeys.TYPE).orElse("?"),
                        section.get(PoolKeys.SPOT)),
                new MachineTemplate.Access(
                        section.find(PoolKeys.KEY).orElse(""),
                        section.get(PoolKeys.SECURITY_GROUPS),
                        section.find(PoolKeys.PROFILE).orElse(""),
                        section.find(PoolKeys.SUBNET).orElse("")),
                userData,
                "",
                tags(section),
                new MachineTemplate.Ports(section.get(PoolKeys.WEB), agent),
                section.get(PoolKeys.INHERIT));
        PoolRules.Cost cost = cost(section.sectionOrEmpty(PoolKeys.COST));
        IdlePolicy idle = idle(section);
        List<ExpectedUsers> calendar = CalendarReader.read(section);
        EngineGuarantees engine = EngineGuarantees.EC2.withLag(section.get(PoolKeys.LAG));
        section.rejectUnknownKeys();
        try {
            Binding binding = agent.isPresent() ? Binding.BY_CLAIM : Binding.AT_LAUNCH;
            PoolRules rules = new PoolRules(
                    name, max, minFree, stopped, binding, calendar, PoolRules.Pace.DEFAULT, cost, idle, engine);
            return Optional.of(new PoolSettings(rules, rental, false));
        } catch (IllegalArgumentException alreadyReported) {
            return Optional.empty();
        }
    }

    static String engine(String text) {
        if (text.equals("ec2")) return text;
        throw new InvalidValueException("must be ec2", text);
    }

    static String ec2Name(String text) {
        if (EC2_NAME.matcher(text).matches()) return text;
        throw new InvalidValueException("must be a valid EC2 name or ID", text);
    }

    static String endpoint(String text) {
        if (text.matches("https?://[A-Za-z0-9.\\[\\]:-]{1,200}/?")) return text;
        throw new InvalidValueException("must be a URL such as https://ec2.cloud.example", text);
    }

    private static Map<String, String> tags(SectionReader section) {
        Map<String, String> tags = section.get(PoolKeys.TAGS);
        if (tags.size() > 40) section.error(PoolKeys.TAGS, "can have at most 40 tags");
        tags.forEach((key, value) -> {
            if (key.length() > 128 || value.length() > 256 || key.startsWith("aws:") || key.startsWith("carrel:"))
                section.error(
                        PoolKeys.TAGS,
                        "contains the invalid tag \"" + SettingsTree.forDisplay(key)
                                + "\"; tag names can have up to 128 characters and cannot start with"
                                + " `aws:` or `carrel:`. Tag values can have up to 256 characters");
        });
        return tags;
    }

    private static String userData(SectionReader section, Path base, boolean hasAgent) {
        String agent =
                section.get(PoolKeys.SPOT) ? USER_DATA.replace("--port {agent}", "--port {agent} --spot") : USER_DATA;
        String defaultScript = hasAgent ? agent : "";
        String text = section.value(PoolKeys.USER_DATA, file -> {
                    Path path = section.fileAt(PoolKeys.USER_DATA, base, file);
                    if (Files.notExists(path))
                        throw new IllegalArgumentException("refers to a file that does not exist: " + file);
                    try {
                        if (Files.size(path) > MAX_USER_DATA_BYTES)
                            throw new IllegalArgumentException("refers to a file that is larger than 16K: " + path);
                        return TextFile.read(path, MAX_USER_DATA_BYTES);
                    } catch (TextFile.InvalidTextException unfit) {
                        throw new IllegalArgumentException("cannot be read: " + unfit.getMessage());
                    } catch (IOException unread) {
                        throw new IllegalArgumentException("cannot be read: " + unread);
                    }
                })
                .orElse(defaultScript);
        if (hasAgent && !(text.contains("{token}") && text.contains("{key}")))
            section.error(
                    PoolKeys.USER_DATA,
                    "must pass `{token}` and `{key}` to the Carrel agent"
                            + " on the machine; see `carrel inside --help`");
        return text;
    }

    /// Reads the `cost` section. Amounts are stored in millionths of an unspecified currency.
    private static PoolRules.Cost cost(SectionReader section) {
        long hour = section.get(PoolKeys.COST_HOUR);
        Optional<Long> month = section.find(PoolKeys.COST_MONTH);
        if (month.isPresent() && hour == 0)
            section.error(
                    PoolKeys.COST_MONTH,
                    "requires cost.hour (the hourly price of one machine) to calculate the monthly cost");
        section.rejectUnknownKeys();
        return new PoolRules.Cost(hour, month);
    }

    static long money(String text) {
        if (!MONEY.matcher(text).matches()) throw new InvalidValueException("must be an amount such as 0.0832", text);
        return new BigDecimal(text).movePointRight(6).longValueExact();
    }

    private static IdlePolicy idle(SectionReader section) {
        if (!section.has(PoolKeys.IDLE) && !section.has(PoolKeys.MAX_LIFE)) return IdlePolicy.DEFAULT;
        Optional<Duration> idle = section.get(PoolKeys.IDLE);
        if (idle.filter(time -> time.compareTo(MIN_IDLE_TIMEOUT) < 0).isPresent())
            section.error(PoolKeys.IDLE, "must be at least " + Quantities.format(MIN_IDLE_TIMEOUT) + ", or `never`");
        Optional<Duration> life = section.get(PoolKeys.MAX_LIFE);
        return new IdlePolicy(idle, IdlePolicy.DEFAULT.warning(), life);
    }
}
