package org.carrel.feature.quotas.reserve;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.carrel.base.Alert;
import org.carrel.base.AlertSource;
import org.carrel.base.AlertType;
import org.carrel.base.file.FreeSpace;
import org.carrel.cli.Formatting;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.session.End;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Owner;
import org.carrel.feature.quotas.disk.DiskMonitor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds out who is filling one disk, and stops that user (docs/adr/0140). Only one thread may call `check`.
final class DiskGuard implements AlertSource {
    private static final AlertType LOW = AlertType.warning(
                    "disk.low",
                    "the disk that contains {directory} on {node} has less free space than its reserve of {reserve}",
                    "free up space or enlarge the disk. The largest directory that sessions use is: {largest}")
            .per("directory");
    private static final AlertType FILLED = AlertType.error(
                    "disk.filled",
                    "{user} was filling the disk of {node}: {directory} grew by {size} as the free space ran out",
                    "if the files still exist, ask the user to delete them. Consider a disk quota in `homes.disk`")
            .per("user");

    private static final Logger log = LoggerFactory.getLogger(DiskGuard.class);

    /// Directories are measured only below this multiple of the reserve, because measuring is expensive.
    private static final int SURVEY_FACTOR = 4;
    /// A user must take at least this fraction of the reserve to be blamed. Otherwise, the first user who saves a large
    /// file would be blamed for a disk that somebody else has filled.
    private static final int MIN_SHARE_DIVISOR = 4;
    /// A user who shares the blame must grow in this many consecutive surveys. Otherwise, a classmate who saves
    /// one large file beside a runaway session would be stopped with it.
    private static final int MIN_JOINT_SURVEYS = 3;
    /// A fast writer must be seen in several surveys before the reserve is reached.
    private static final int CHECKS_BEFORE_RESERVE = 4;

    private static final int MAX_MEASUREMENTS = 4;
    private static final Duration SURVEY_TIMEOUT = Duration.ofSeconds(30);
    /// Temporary files vanish with their session, but administrators must still learn what happened.
    private static final Duration MIN_ALERT_TIME = Duration.ofHours(1);

    /// A user may start a session to clean up, but each new session could take another part of the reserve.
    private static final int MAX_STOPS = 2;

    private static final Message FILLING = Message.of("end.disk-filled", "the session was filling the disk");
    private static final Message STILL_LOW = Message.of("end.disk-low", "the disk is still nearly full");

    interface Killer {
        void kill(Set<SessionId> sessions, End reason) throws InterruptedException;
    }

    private record Incident(Alert alert, Instant at) {}

    /// A user who was a cause of the loss in each of the latest surveys.
    /// @param cause the cause in the last of these surveys
    /// @param bytes the growth in all of them
    private record Suspect(DiskSurvey.Cause cause, long bytes, int surveys) {
        Owner owner() {
            return cause.place().owner();
        }
    }

    private final NodeName node;
    private final GuardedDisk disk;
    private final OwnWrites ownWrites;
    private final Optional<Killer> killer;
    private final InstantSource time;
    private final Map<Owner, Incident> incidents = new ConcurrentHashMap<>();
    /// The directories that have been in use since the last survey. A session may end before the next one.
    private final Set<Place> known = new HashSet<>();
    private Set<Place> inUse = Set.of();
    /// How often each user has been stopped since the disk last had its reserve.
    private final Map<Owner, Integer> stops = new HashMap<>();
    private final Set<SessionId> stopped = new HashSet<>();
    private Map<Owner, Suspect> suspects = Map.of();
    private volatile Optional<DiskSurvey> last = Optional.empty();
    private volatile FreeSpace space = new FreeSpace(0, 0);

    /// @param killer empty if the guard only raises alerts
    DiskGuard(NodeName node, GuardedDisk disk, OwnWrites ownWrites, Optional<Killer> killer, InstantSource time) {
        this.node = node;
        this.disk = disk;
        this.ownWrites = ownWrites;
        this.killer = killer;
        this.time = time;
    }

    /// @return how much may be written before the next check
    long check() throws InterruptedException {
        readSpace();
        if (!space.isLow()) forgetIncidents();
        if (space.freeBytes() >= SURVEY_FACTOR * space.reserveBytes()) {
            last = Optional.empty();
            suspects = Map.of();
            known.clear();
            inUse = Set.of();
            var _ = ownWrites.takeEnded();
            return space.reserveBytes() == 0 ? Long.MAX_VALUE : space.spareBytes();
        }
        Map<Place, Set<SessionId>> writers = disk.writers();
        stopped.removeIf(id -> writers.values().stream().noneMatch(ids -> ids.contains(id)));
        for (var entry : writers.entrySet())
            if (stops.getOrDefault(entry.getKey().owner(), 0) >= MAX_STOPS)
                stop(entry.getValue(), STILL_LOW.then(DiskMonitor.DELETE_FILES));
        Set<Place> added = new HashSet<>(writers.keySet());
        added.removeAll(inUse);
        inUse = Set.copyOf(writers.keySet());
        known.addAll(added);
        // A home may have been moved or restored while no session used it.
        Optional<DiskSurvey> earlier = added.isEmpty() ? last : last.map(it -> it.without(added));
        if (earlier.isEmpty() || earlier.get().isOutdatedAt(space.freeBytes())) {
            survey(earlier, writers);
            // The space is changing, so the next check must follow soon.
            return 0;
        }
        if (!added.isEmpty()) last = Optional.of(earlier.get().with(measure(added)));
        return space.spareBytes() / CHECKS_BEFORE_RESERVE;
    }

    private void readSpace() {
        space = disk.space();
        ownWrites.update(space);
    }

    private void forgetIncidents() {
        stops.clear();
        Instant oldest = time.instant().minus(MIN_ALERT_TIME);
        incidents.values().removeIf(incident -> incident.at().isBefore(oldest));
        ownWrites.setBlamed(incidents.keySet());
    }

    private void survey(Optional<DiskSurvey> earlier, Map<Place, Set<SessionId>> writers) throws InterruptedException {
        long freeBefore = space.freeBytes();
        Map<Owner, Long> endedBefore = ownWrites.takeEnded();
        Map<Place, Long> sizes = measure(known);
        Map<Owner, Long> ownBytes = ownWrites.withRecent(endedBefore);
        readSpace();
        DiskSurvey survey = new DiskSurvey((freeBefore + space.freeBytes()) / 2, sizes, disk.writtenBytesByUid());
        last = Optional.of(survey);
        // The files of a stopped user stay in the surveys, so that the alert about low space still names them.
        known.removeIf(it -> !writers.containsKey(it) && !(it.isInMyFiles() && incidents.containsKey(it.owner())));
        // If the next survey would end below the reserve, waiting for it would be too late.
        boolean isUrgent = space.isLow() || freeBefore - space.freeBytes() > space.spareBytes();
        suspects = earlier.stream()
                .flatMap(it -> survey.causesOfLossSince(it, ownBytes).stream())
                .map(this::accumulate)
                .collect(Collectors.toMap(Suspect::owner, it -> it));
        earlier.ifPresent(it -> ownWrites.spend(survey.growthInMyFilesSince(it), endedBefore));
        if (!isUrgent) return;
        for (Suspect suspect :
                suspects.values().stream().filter(this::isToBlame).toList()) {
            report(suspect);
            Place place = suspect.cause().place();
            Message why = place.isInMyFiles() ? FILLING.then(DiskMonitor.DELETE_FILES) : FILLING;
            if (stop(writers.getOrDefault(place, Set.of()), why)) stops.merge(place.owner(), 1, Integer::sum);
        }
    }

    private Suspect accumulate(DiskSurvey.Cause cause) {
        Suspect earlier = suspects.getOrDefault(cause.place().owner(), new Suspect(cause, 0, 0));
        return new Suspect(cause, earlier.bytes() + cause.bytes(), earlier.surveys() + 1);
    }

    private boolean isToBlame(Suspect user) {
        if (!user.cause().isAlone() && (!space.isLow() || user.surveys() < MIN_JOINT_SURVEYS)) return false;
        long reserve = space.reserveBytes();
        // A user may take half of the reserve, unless that is more than the user leaves to the others.
        long allowed = Math.clamp(space.freeBytes(), reserve / MIN_SHARE_DIVISOR, reserve / 2);
        return user.bytes() >= allowed || stops.containsKey(user.owner());
    }

    /// @return whether any of the sessions had not been stopped before
    private boolean stop(Set<SessionId> sessions, Message why) throws InterruptedException {
        if (killer.isEmpty()) return false;
        Set<SessionId> running = new HashSet<>(sessions);
        running.removeAll(stopped);
        if (running.isEmpty()) return false;
        stopped.addAll(running);
        killer.get().kill(running, End.Idle.because(why));
        return true;
    }

    private Map<Place, Long> measure(Set<Place> places) throws InterruptedException {
        Map<Path, List<Place>> byDirectory = places.stream().collect(Collectors.groupingBy(Place::directory));
        List<Path> all = List.copyOf(byDirectory.keySet());
        List<Callable<Map<Place, Long>>> tasks = new ArrayList<>();
        for (Path directory : all) tasks.add(() -> disk.measure(byDirectory.getOrDefault(directory, List.of())));
        ExecutorService threads = Executors.newFixedThreadPool(
                MAX_MEASUREMENTS, Thread.ofVirtual().name("survey-disk").factory());
        try {
            List<Future<Map<Place, Long>>> results =
                    threads.invokeAll(tasks, SURVEY_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            Map<Place, Long> sizes = new HashMap<>();
            for (int i = 0; i < all.size(); i++) {
                Future<Map<Place, Long>> result = results.get(i);
                if (result.state() == Future.State.SUCCESS) sizes.putAll(result.resultNow());
                else log.debug("could not measure a directory path={}", all.get(i));
            }
            return sizes;
        } finally {
            // `close` would wait for a measurement that hangs.
            threads.shutdownNow();
        }
    }

    private void report(Suspect suspect) {
        Place place = suspect.cause().place();
        String size = Formatting.bytes(suspect.bytes());
        Alert alert = FILLED.with("user", place.owner(), "node", node, "directory", place.directory(), "size", size);
        if (incidents.put(place.owner(), new Incident(alert, time.instant())) == null)
            log.warn("a user is filling the disk user={} path={} growth={}", place.owner(), place.directory(), size);
        ownWrites.setBlamed(incidents.keySet());
    }

    @Override
    public List<Alert> activeAlerts() {
        List<Alert> alerts = new ArrayList<>();
        FreeSpace current = space;
        if (current.isLow()) {
            String reserve = Formatting.bytes(current.reserveBytes());
            alerts.add(LOW.with("directory", disk.directory(), "node", node, "reserve", reserve, "largest", largest()));
        }
        incidents.values().stream().limit(MAX_ALERTS).map(Incident::alert).forEach(alerts::add);
        return alerts;
    }

    /// A disk that fills within one check has no earlier survey, so only the size points to the cause.
    private String largest() {
        return last.stream()
                .flatMap(survey -> survey.sizes().entrySet().stream())
                .max(Map.Entry.comparingByValue())
                .map(it -> it.getKey().directory() + " (" + it.getKey().owner() + ", " + Formatting.bytes(it.getValue())
                        + ")")
                .orElse("-");
    }
}
