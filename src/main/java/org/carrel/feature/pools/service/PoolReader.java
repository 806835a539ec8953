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
import org.carrel.base.yaml.SettingsTree;
import org.carrel.config.CalendarReader;
import org.carrel.domain.app.ExpectedUsers;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.feature.pools.model.EngineGuarantees;
import org.carrel.feature.pools.model.PoolRules;
import org.carrel.feature.pools.model.PoolRules.Binding;
import org.carrel.feature.pools.model.Rental;
import org.carrel.feature.pools.model.SlotToken;

/// Reads `pools:`, a section for each pool of rented machines.
public final class PoolReader {
    static final int POOLS_MOST = 20;
    private static final int MACHINES = 10;
    private static final int RSTUDIO = 8787;
    private static final int USER_DATA_MOST = 16 << 10;
    /// Less would take machines from people who think.
    public static final Duration IDLE_LEAST = Duration.ofMinutes(5);
    /// EC2's own: names and ids, of letters, digits and a few signs
    public static final Pattern WORD = Pattern.compile("[A-Za-z0-9][A-Za-z0-9 ._/()@-]{0,254}");

    private static final Pattern MONEY = Pattern.compile("\\d{1,7}(\\.\\d{1,6})?");
    private static final Pattern POOL = Pattern.compile("[a-z][a-z0-9-]{0,30}");

    /// Starts the agent inside at every boot; cloud-init runs it at the first.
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

    /// @param base directory that relative paths begin at
    public static List<PoolSettings> read(SectionReader top, Path base) {
        List<PoolSettings> read = new ArrayList<>();
        SectionReader pools = top.sectionOrEmpty("pools");
        if (pools.keys().size() > POOLS_MOST) top.error("pools", "can have at most " + POOLS_MOST + " pools");
        else
            for (String name : List.copyOf(pools.keys())) {
                Optional<SectionReader> section = pools.section(name);
                if (!POOL.matcher(name).matches())
                    pools.error(
                            name,
                            "is not a valid pool name; use 1 to 31 characters (a-z, 0-9 and -), starting with a letter");
                else section.flatMap(it -> pool(name, it, base)).ifPresent(read::add);
            }
        return read;
    }

    private static Optional<PoolSettings> pool(String name, SectionReader section, Path base) {
        section.value("engine", PoolReader::engine);
        Optional<Integer> agent =
                section.has("agent") ? Optional.of(section.number("agent", 1, 65535, 1)) : Optional.empty();
        int max = section.number("max", 1, SlotToken.SLOTS_MOST, MACHINES);
        int minFree = section.number("min-free", 0, SlotToken.SLOTS_MOST, 0);
        int stopped = section.number("stopped", 0, SlotToken.SLOTS_MOST, 0);
        for (String key : List.of("min-free", "stopped"))
            if (agent.isEmpty() && (key.equals("stopped") ? stopped : minFree) > 0)
                section.error(
                        key,
                        "requires the Carrel agent on the pool's machines. Without the agent, a machine that was"
                                + " launched in advance cannot be assigned to a user. To use the"
                                + " agent, set `agent: 8786` and use an image with Carrel in /opt/carrel");
        if (minFree > max) section.error("min-free", "must be at most `max` (" + max + "), not " + minFree);
        for (String key : List.of("image", "type"))
            if (!section.has(key))
                section.error(key, "is missing; a pool requires both `image` and `type` to launch machines");
        String userData = userData(section, base, agent.isPresent());
        Rental rental = new Rental(
                name,
                word(section, "purpose").orElse(name),
                word(section, "region").orElse(""),
                word(section, "image").orElse("?"),
                word(section, "type").orElse("?"),
                word(section, "key").orElse(""),
                section.list("security-groups", PoolReader::word).orElse(List.of()),
                word(section, "profile").orElse(""),
                word(section, "subnet").orElse(""),
                userData,
                "",
                tags(section),
                section.flag("spot"),
                section.number("web", 1, 65535, RSTUDIO),
                agent,
                section.flag("inherit"),
                section.value("endpoint", PoolReader::endpoint));
        PoolRules.Cost cost = cost(section.sectionOrEmpty("cost"));
        IdlePolicy idle = idle(section);
        List<ExpectedUsers> calendar = CalendarReader.read(section);
        EngineGuarantees engine = EngineGuarantees.EC2.behind(section.duration(
                "lag", EngineGuarantees.LEAST_LAG, EngineGuarantees.MOST_LAG, EngineGuarantees.EC2.lag()));
        section.done();
        try {
            return Optional.of(new PoolSettings(
                    new PoolRules(
                            name,
                            max,
                            minFree,
                            stopped,
                            agent.isPresent() ? Binding.BY_CLAIM : Binding.AT_LAUNCH,
                            calendar,
                            PoolRules.Pace.DEFAULT,
                            cost,
                            idle,
                            engine),
                    rental));
        } catch (IllegalArgumentException alreadySaid) {
            return Optional.empty();
        }
    }

    private static String engine(String text) {
        if (text.equals("ec2")) return text;
        throw new InvalidValueException("must be ec2", text);
    }

    private static Optional<String> word(SectionReader section, String key) {
        return section.value(key, PoolReader::word);
    }

    private static String word(String text) {
        if (WORD.matcher(text).matches()) return text;
        throw new InvalidValueException("must be a valid EC2 name or ID", text);
    }

    private static String endpoint(String text) {
        if (text.matches("https?://[A-Za-z0-9.\\[\\]:-]{1,200}/?")) return text;
        throw new InvalidValueException("must be a URL such as https://ec2.cloud.example", text);
    }

    private static Map<String, String> tags(SectionReader section) {
        Map<String, String> tags = section.texts("tags");
        if (tags.size() > 40) section.error("tags", "can have at most 40 tags");
        tags.forEach((key, value) -> {
            if (key.length() > 128 || value.length() > 256 || key.startsWith("aws:") || key.startsWith("carrel:"))
                section.error(
                        "tags",
                        "contains the invalid tag \"" + SettingsTree.shown(key)
                                + "\"; tag names can have up to 128 characters and cannot start with"
                                + " `aws:` or `carrel:`. Tag values can have up to 256 characters");
        });
        return tags;
    }

    private static String userData(SectionReader section, Path base, boolean hasAgent) {
        String agent = section.flag("spot") ? USER_DATA.replace("--port {agent}", "--port {agent} --spot") : USER_DATA;
        String usual = hasAgent ? agent : "";
        String text = section.value("user-data", file -> {
                    Path path = section.fileAt(base, file);
                    if (Files.notExists(path))
                        throw new IllegalArgumentException("refers to a file that does not exist: " + file);
                    try {
                        if (Files.size(path) > USER_DATA_MOST)
                            throw new IllegalArgumentException("refers to a file that is larger than 16K: " + path);
                        return TextFile.read(path, USER_DATA_MOST);
                    } catch (TextFile.UnfitException unfit) {
                        throw new IllegalArgumentException("cannot be read: " + unfit.getMessage());
                    } catch (IOException unread) {
                        throw new IllegalArgumentException("cannot be read: " + unread);
                    }
                })
                .orElse(usual);
        if (hasAgent && !(text.contains("{token}") && text.contains("{key}")))
            section.error(
                    "user-data",
                    "must pass `{token}` and `{key}` to the Carrel agent"
                            + " on the machine; see `carrel inside --help`");
        return text;
    }

    /// Money in any currency, in millionths.
    private static PoolRules.Cost cost(SectionReader section) {
        long hour = section.value("hour", PoolReader::money).orElse(0L);
        Optional<Long> month = section.value("month", PoolReader::money);
        if (month.isPresent() && hour == 0)
            section.error(
                    "month", "requires cost.hour (the hourly price of one machine) to calculate the monthly cost");
        section.done();
        return new PoolRules.Cost(hour, month);
    }

    private static long money(String text) {
        if (!MONEY.matcher(text).matches()) throw new InvalidValueException("must be an amount such as 0.0832", text);
        return new BigDecimal(text).movePointRight(6).longValueExact();
    }

    private static IdlePolicy idle(SectionReader section) {
        if (!section.has("idle") && !section.has("max-life")) return IdlePolicy.DEFAULT;
        Optional<Duration> idle = section.durationOrNever("idle", IdlePolicy.DEFAULT.after());
        if (idle.filter(time -> time.compareTo(IDLE_LEAST) < 0).isPresent())
            section.error("idle", "must be at least " + Quantities.words(IDLE_LEAST) + ", or `never`");
        Optional<Duration> life = section.durationOrNever("max-life", Optional.empty());
        return new IdlePolicy(idle, IdlePolicy.DEFAULT.warning(), life);
    }
}
