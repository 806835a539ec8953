package org.carrel.feature.publishing.schedules;

import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.UserId;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.runs.Run;
import org.carrel.feature.publishing.runs.RunParameters;
import org.carrel.feature.publishing.runs.RunStore;
import org.carrel.feature.publishing.service.PublishRefusal;

/// The schedules and runs of all apps, and the rules for when an app may run.
/// @param apps finds an app by its GUID, unless the app was deleted
/// @param isEnabled whether a user exists and is not disabled
/// @param clock the wall clock, because a node's steady clock misses corrections and suspensions
record Schedules(
        ScheduleStore records,
        RunStore runs,
        Function<String, Optional<PublishedApp>> apps,
        Predicate<UserId> isEnabled,
        ScheduleLimits limits,
        InstantSource clock) {

    /// Returns the app's schedule, with the current minimum interval applied.
    Optional<Recurrence> of(String guid) {
        return records.of(guid).recurrence().map(it -> it.limitedTo(limits.minInterval()));
    }

    RunParameters parameters(String guid) {
        return records.of(guid).parameters();
    }

    /// Returns whether the app has a schedule or a run in progress.
    boolean isInUse(String guid) {
        return of(guid).isPresent() || runs.of(guid).active().isPresent();
    }

    /// Returns the reason why no run of the app may start now.
    Optional<Message> problem(PublishedApp app) {
        if (limits.perPublisher() == 0)
            return Optional.of(Message.of("schedule.off", "an administrator has turned schedules off"));
        if (app.history().live().filter(it -> it.requirements().canRunAgain()).isEmpty())
            return Optional.of(Message.of(
                    "schedule.needs-source",
                    "the live version must be a document or script that was published with its source code"));
        if (app.owners().stream().noneMatch(isEnabled))
            return Optional.of(Message.of("schedule.no-owner", "all owners of the app are disabled or removed"));
        return Optional.empty();
    }

    /// Returns the scheduled time for which a run should start. Of several missed times, only the last one is due.
    Optional<Instant> due(PublishedApp app) {
        Instant now = clock.instant();
        Instant covered = records.of(app.guid()).coveredUntil(runs.of(app.guid()), now);
        return of(app.guid())
                .map(it -> it.latest(now))
                .filter(it -> it.isAfter(covered) && problem(app).isEmpty());
    }

    void set(PublishedApp app, Recurrence recurrence, RunParameters parameters) throws PublishRefusal {
        requireRunnable(app);
        if (recurrence.isMoreFrequentThan(limits.minInterval()))
            throw PublishRefusal.badRequest(Message.of(
                    "schedule.too-frequent",
                    "the interval must be at least {count} minutes on this server",
                    limits.minInterval().toMinutes()));
        if (of(app.guid()).isEmpty() && countOf(app.publisher()) >= limits.perPublisher())
            throw PublishRefusal.conflict(Message.of(
                    "schedule.too-many",
                    "the app's publisher has reached the limit of {count} schedules; remove a"
                            + " schedule that is no longer needed",
                    limits.perPublisher()));
        records.set(app.guid(), recurrence, parameters, clock.instant());
    }

    void remove(PublishedApp app) throws PublishRefusal {
        records.remove(app.guid(), clock.instant());
    }

    private long countOf(UserId publisher) {
        return records.guids()
                .filter(guid -> of(guid).isPresent())
                .flatMap(guid -> apps.apply(guid).stream())
                .filter(app -> app.publisher().equals(publisher))
                .count();
    }

    /// Claims a run that a user has requested. The gateway's [Scheduler] then starts it.
    Run runNow(PublishedApp app, UserId user, RunParameters parameters, NodeName gateway) throws PublishRefusal {
        requireRunnable(app);
        try {
            return claim(app, clock.instant(), Optional.of(user), parameters, gateway)
                    .orElseThrow(() -> PublishRefusal.conflict(Message.of(
                            "run.in-progress", "a run is already in progress; wait until it ends, or stop it")));
        } catch (IOException unsaved) {
            throw new PublishRefusal(
                    507,
                    Message.of(
                            "run.not-saved",
                            "could not save the run, probably because the server's disk is full; contact"
                                    + " an administrator"));
        }
    }

    /// @return empty if the run exists already, or if another run is in progress
    Optional<Run> claim(
            PublishedApp app, Instant due, Optional<UserId> requestedBy, RunParameters parameters, NodeName gateway)
            throws IOException {
        Run run = Run.of(
                        due,
                        requestedBy,
                        app.history().live().orElseThrow().id(),
                        Run.Claim.by(gateway, clock.instant()))
                .withParameters(parameters.ifAny());
        return runs.save(app.guid(), run) ? runs.of(app.guid()).find(run.id()) : Optional.empty();
    }

    private void requireRunnable(PublishedApp app) throws PublishRefusal {
        Optional<Message> problem = problem(app);
        if (problem.isPresent()) throw PublishRefusal.conflict(problem.get());
    }
}
