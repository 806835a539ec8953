package org.carrel.config;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.base.yaml.SectionReader;
import org.carrel.domain.app.ExpectedUsers;
import org.carrel.domain.app.Launching;
import org.carrel.domain.app.WarmSessionRules;
import org.carrel.domain.kind.AppKinds;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.kind.KindTrait;

/// Reads an app's settings for warm sessions (`warm`) and shared sessions (`seats`).
final class LaunchingReader {
    /// The placeholder in an app's command for the URL path under which the session is served.
    private static final String PREFIX = "{prefix}";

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
        Optional<WarmSessionRules> warm = section.section("warm").flatMap(this::warm);
        if (section.has("warm")) checkSupported("warm", "need a known user and cannot start in advance");
        int seats = section.number("seats", 1, Launching.MAX_SEATS, 1);
        if (seats > 1) {
            checkSupported("seats", "cannot be shared between users");
            if (command.stream().anyMatch(word -> word.contains(PREFIX)))
                section.error(
                        "seats",
                        "cannot be used with `{prefix}` in the command, because each"
                                + " user of a shared session has a different URL path");
            if (environment.values().stream().anyMatch(value -> value.contains(PREFIX)))
                section.warning(
                        "seats", "does not work with `{prefix}` in `env`, because each user has a different URL path");
        }
        return warm.map(launching::with).orElse(launching).withSeats(seats);
    }

    /// Reads the `warm` section. An invalid value is reported and replaced by its default.
    private Optional<WarmSessionRules> warm(SectionReader warm) {
        int max = warm.number("max", 1, WarmSessionRules.MAX_SESSIONS, WarmSessionRules.MAX_SESSIONS);
        int minFree = warm.number("min-free", 0, WarmSessionRules.MAX_SESSIONS, 1);
        Duration ttl =
                warm.duration("ttl", WarmSessionRules.MIN_TTL, WarmSessionRules.MAX_TTL, WarmSessionRules.DEFAULT_TTL);
        List<ExpectedUsers> calendar = CalendarReader.read(warm);
        warm.rejectUnknownKeys();
        if (minFree <= max) return Optional.of(new WarmSessionRules(minFree, max, ttl, calendar));
        warm.error("min-free", "must be at most `max` (" + max + "), not \"" + minFree + "\"");
        return Optional.empty();
    }

    private void checkSupported(String key, String reason) {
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
        else if (section.has("files") && section.flag("files"))
            section.error(key, "cannot be used with `files: true`, because sessions with a home directory " + reason);
    }
}
