package org.carrel.base.zone;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.zone.ZoneRules;
import java.time.zone.ZoneRulesProvider;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TimeZone;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/// Provides the time zone rules of the system's `tzdata` package, because system updates do not reach the Java runtime
/// in Carrel's packages (ADR 129). Each zone is read once, when it is first used.
public final class SystemZoneRules extends ZoneRulesProvider {
    private final Path directory;
    private final Map<String, ZoneRules> rules = new ConcurrentHashMap<>();

    /// Java calls this constructor.
    public SystemZoneRules() {
        this(Tzdata.directory());
    }

    SystemZoneRules(Path directory) {
        this.directory = directory;
    }

    /// Offers Java's names and no others, so that every node can read the zone of a stored schedule.
    @Override
    protected Set<String> provideZoneIds() {
        Set<String> names = new HashSet<>(Arrays.asList(TimeZone.getAvailableIDs()));
        names.removeAll(ZoneId.SHORT_IDS.keySet());
        return names;
    }

    @Override
    protected ZoneRules provideRules(String zone, boolean forCaching) {
        ZoneRules known = rules.get(zone);
        if (known != null) return known;
        ZoneRules loaded = load(zone);
        rules.put(zone, loaded);
        return loaded;
    }

    @Override
    protected NavigableMap<String, ZoneRules> provideVersions(String zone) {
        return new TreeMap<>(Map.of("system", provideRules(zone, false)));
    }

    private ZoneRules load(String zone) {
        // `TimeZone` always has Java's own rules. Its standard offset lets all nodes agree on schedules with intervals.
        TimeZone builtIn = TimeZone.getTimeZone(zone);
        ZoneOffset standard = ZoneOffset.ofTotalSeconds(builtIn.getRawOffset() / 1000);
        try {
            return TzifFile.read(fileOf(zone)).toRules(standard);
        } catch (IOException missingOrDamaged) {
            // This cannot be logged, because a log line needs the time zone.
            return OffsetChanges.of(builtIn).toRules(standard);
        }
    }

    /// Debian 13 has no files for old names such as `Canada/Pacific`, but its index has a line `L TARGET NAME` for
    /// each.
    private Path fileOf(String zone) throws IOException {
        Path file = directory.resolve(zone);
        if (Files.exists(file)) return file;
        for (String line : Files.readAllLines(directory.resolve(Tzdata.INDEX)))
            if (line.startsWith("L ") && line.endsWith(" " + zone)) return directory.resolve(line.split(" ", -1)[1]);
        return file;
    }
}
