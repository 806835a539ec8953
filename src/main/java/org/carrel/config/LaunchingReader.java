package org.carrel.config;

import static org.carrel.base.yaml.ValueType.duration;
import static org.carrel.base.yaml.ValueType.number;
import static org.carrel.base.yaml.ValueType.section;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.base.yaml.SectionReader;
import org.carrel.base.yaml.Setting;
import org.carrel.domain.app.ExpectedUsers;
import org.carrel.domain.app.Launching;
import org.carrel.domain.app.WarmSessionRules;
import org.carrel.domain.kind.AppKinds;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.kind.KindTrait;

/// Reads an app's settings for warm sessions (`warm`) and shared sessions (`seats`).
public final class LaunchingReader {
    /// The placeholder in an app's command for the URL path under which the session is served.
    private static final String PREFIX = "{prefix}";

    public static final Setting<Void> WARM = Setting.of("warm", section())
            .help("Sessions that Carrel starts before users ask for them.")
            .with(CalendarReader.CALENDAR);
    private static final Setting<Integer> MIN_FREE = WARM.declare("min-free", number(0, WarmSessionRules.MAX_SESSIONS))
            .byDefault(1)
            .help("The number of warm sessions that Carrel keeps ready, across all nodes.");
    private static final Setting<Integer> MAX = WARM.declare("max", number(1, WarmSessionRules.MAX_SESSIONS))
            .byDefault(WarmSessionRules.MAX_SESSIONS)
            .help("When the app's total number of sessions reaches this value, Carrel stops adding warm"
                    + " sessions. The total includes sessions that are in use.");
    private static final Setting<Duration> TTL = WARM.declare(
                    "ttl", duration(WarmSessionRules.MIN_TTL, WarmSessionRules.MAX_TTL))
            .byDefault(WarmSessionRules.DEFAULT_TTL)
            .help("How long an unused warm session runs before Carrel replaces it.");

    private final SectionReader section;
    private final AppKinds kinds;
    private final Optional<KindId> kind;
    private final boolean service;

    LaunchingReader(SectionReader section, AppKinds kinds, Optional<KindId> kind, boolean service) {
        this.section = section;
        this.kinds = kinds;
        this.kind = kind;
        this.service = service;
    }

    /// @param launching the launch settings read so far
    /// @param command the app's command
    Launching read(Launching launching, List<String> command, Map<String, String> environment) {
        Optional<WarmSessionRules> warm = section.section(WARM).flatMap(this::warm);
        if (section.has(WARM)) checkSupported(WARM, "need a known user and cannot start in advance");
        int seats = section.get(AppKeys.SEATS);
        if (seats > 1) {
            checkSupported(AppKeys.SEATS, "cannot be shared between users");
            if (command.stream().anyMatch(word -> word.contains(PREFIX)))
                section.error(
                        AppKeys.SEATS,
                        "cannot be used with `{prefix}` in the command, because each"
                                + " user of a shared session has a different URL path");
            if (environment.values().stream().anyMatch(value -> value.contains(PREFIX)))
                section.warning(
                        AppKeys.SEATS,
                        "does not work with `{prefix}` in `env`, because each user has a different URL path");
        }
        return warm.map(launching::with).orElse(launching).withSeats(seats);
    }

    /// Reads the `warm` section. An invalid value is reported and replaced by its default.
    private Optional<WarmSessionRules> warm(SectionReader warm) {
        int max = warm.get(MAX);
        int minFree = warm.get(MIN_FREE);
        Duration ttl = warm.get(TTL);
        List<ExpectedUsers> calendar = CalendarReader.read(warm);
        warm.rejectUnknownKeys();
        if (minFree <= max) return Optional.of(new WarmSessionRules(minFree, max, ttl, calendar));
        warm.error(MIN_FREE, "must be at most `max` (" + max + "), not \"" + minFree + "\"");
        return Optional.empty();
    }

    private void checkSupported(Setting<?> key, String reason) {
        if (kind.filter(known -> !kinds.has(known, KindTrait.STARTS_FOR_ANYBODY))
                .isPresent())
            section.error(
                    key,
                    "can only be used for the app kinds " + kinds.namesWith(KindTrait.STARTS_FOR_ANYBODY)
                            + ", because sessions of other kinds " + reason);
        else if (service)
            section.error(
                    key,
                    "cannot be used for a service, because a service runs permanently instead of"
                            + " starting for each user");
        else if (section.find(AppKeys.FILES).orElse(false))
            section.error(key, "cannot be used with `files: true`, because sessions with a home directory " + reason);
    }
}
