package org.carrel.domain.app;

import static org.carrel.domain.Require.require;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.machine.ResourceLimits;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.user.Owner;

/// A catalogue entry users may start.
/// @param title        shown to users, 1 to 80 characters
/// @param description  one sentence for the catalogue, may be empty
/// @param directory    absolute path of the app's files, for kinds that have them
/// @param command      program and arguments, for kinds that run a command; may hold `{port}`, `{socket}`, `{prefix}`
/// @param environment  variables for the session; no secrets belong here (they would be readable in /proc)
/// @param demand       what one session is counted with; see `limits`
/// @param startTimeout from launch to the first true answer, 1 s to 1 h
/// @param resumeWindow how long a page that lost its connection may come back to where it was, 5 s to 1 h; empty: its
///                     loss is its end. Only for kinds whose pages can (Shiny)
/// @param where        which machines may take it
/// @param service      no user starts it; see `Service`
/// @param attachment   its sessions are those of a server that runs already; see `Attachment`
/// @param launching    how its sessions come to run
/// @param quota        how much of it one user may have
/// @param source       where each machine gets the app's files; `directory` is known there, once it has them
/// @param category     the heading it stands under on the portal, 1 to 40 characters; empty: after all that have one
/// @param choices      what users may choose, and what was chosen
public record App(
        AppId id,
        KindId kind,
        String title,
        String description,
        Optional<String> directory,
        List<String> command,
        Map<String, String> environment,
        Resources demand,
        Audience audience,
        IdlePolicy idle,
        Duration startTimeout,
        Optional<Duration> resumeWindow,
        Where where,
        Optional<Service> service,
        Optional<Attachment> attachment,
        Launching launching,
        Quota quota,
        Optional<Source> source,
        Optional<String> category,
        Choices choices) {

    /// @param needs labels that its machine must have, with these values
    /// @param files whether its users keep files with it, so that their home matters; empty: as its kind does
    public record Where(Map<String, String> needs, Optional<Boolean> files) {
        public static final Where ANY = new Where(Map.of(), Optional.empty());

        public Where {
            needs = Map.copyOf(needs);
        }
    }

    public static final int CATEGORY_MOST = 40;
    public static final Duration DEFAULT_START_TIMEOUT = Duration.ofSeconds(60);
    public static final Duration LEAST_RESUME_WINDOW = Duration.ofSeconds(5);
    public static final Duration MOST_RESUME_WINDOW = Duration.ofHours(1);
    public static final Optional<Duration> DEFAULT_RESUME_WINDOW = Optional.of(Duration.ofMinutes(5));

    public App {
        require(!title.isBlank() && title.length() <= 80, "the title of app " + id + " must have 1 to 80 characters");
        require(
                category.isEmpty() || isCategory(category.get()),
                "the category of app " + id + " must have 1 to " + CATEGORY_MOST + " characters");
        require(
                startTimeout.compareTo(Duration.ofSeconds(1)) >= 0 && startTimeout.compareTo(Duration.ofHours(1)) <= 0,
                "the setting `start-timeout` of app " + id + " must be between 1 s and 1 h, not " + startTimeout);
        require(
                resumeWindow.isEmpty()
                        || resumeWindow.get().compareTo(LEAST_RESUME_WINDOW) >= 0
                                && resumeWindow.get().compareTo(MOST_RESUME_WINDOW) <= 0,
                "the setting `resume-window` of app " + id + " must be `none` or between 5 s and 1 h, not "
                        + resumeWindow);
        command = List.copyOf(command);
        environment = Map.copyOf(environment);
    }

    /// For users, with the usual window, on any machine.
    public App(
            AppId id,
            KindId kind,
            String title,
            String description,
            Optional<String> directory,
            List<String> command,
            Map<String, String> environment,
            Resources demand,
            Audience audience,
            IdlePolicy idle,
            Duration startTimeout) {
        this(
                id,
                kind,
                title,
                description,
                directory,
                command,
                environment,
                demand,
                audience,
                idle,
                startTimeout,
                DEFAULT_RESUME_WINDOW,
                Where.ANY,
                Optional.empty(),
                Optional.empty(),
                Launching.ORDINARY,
                Quota.NONE,
                Optional.empty(),
                Optional.empty(),
                Choices.NONE);
    }

    public static boolean isCategory(String text) {
        return !text.isBlank() && text.length() <= CATEGORY_MOST;
    }

    public Map<String, String> needs() {
        return where.needs();
    }

    /// What one session may take. Never less than it is counted with.
    public ResourceLimits limits() {
        long memory = launching.memoryLimit().orElse(demand.memoryBytes());
        int cpu = launching.cpuLimit();
        return new ResourceLimits(
                demand.cpuMillis(),
                cpu == 0 ? 0 : Math.max(cpu, demand.cpuMillis()),
                memory == 0 ? 0 : Math.max(memory, demand.memoryBytes()));
    }

    public App withCommand(List<String> other) {
        return with(directory, other, idle, resumeWindow, where, service, attachment, launching, quota, source);
    }

    public App needing(Map<String, String> labels) {
        return with(
                directory,
                command,
                idle,
                resumeWindow,
                new Where(labels, where.files()),
                service,
                attachment,
                launching,
                quota,
                source);
    }

    public App withResumeWindow(Optional<Duration> other) {
        return with(directory, command, idle, other, where, service, attachment, launching, quota, source);
    }

    /// Nobody's, and never idle.
    public App as(Service other) {
        return with(
                directory,
                command,
                IdlePolicy.NEVER,
                resumeWindow,
                where,
                Optional.of(other),
                attachment,
                launching,
                quota,
                source);
    }

    public App attachedTo(Attachment other) {
        return with(
                directory, command, idle, resumeWindow, where, service, Optional.of(other), launching, quota, source);
    }

    public StartMode start() {
        return launching.start();
    }

    public App starting(StartMode other) {
        return launched(launching.by(other));
    }

    /// The owner of the app's lasting directory. A published app's name can pass to another publisher, but its GUID
    /// cannot.
    public Optional<Owner> storage() {
        if (!launching.hosting().storage()) return Optional.empty();
        return Optional.of(
                Owner.Role.STORAGE.of(launching.published().map(Published::guid).orElse(id.value())));
    }

    public boolean isContained() {
        return launching.container().isPresent();
    }

    public App launched(Launching other) {
        return with(directory, command, idle, resumeWindow, where, service, attachment, other, quota, source);
    }

    public App limitedTo(Quota other) {
        return with(directory, command, idle, resumeWindow, where, service, attachment, launching, other, source);
    }

    public App from(Source other) {
        return with(
                directory,
                command,
                idle,
                resumeWindow,
                where,
                service,
                attachment,
                launching,
                quota,
                Optional.of(other));
    }

    /// where a machine has what came from its source
    public App in(String files) {
        return with(
                Optional.of(files), command, idle, resumeWindow, where, service, attachment, launching, quota, source);
    }

    /// What is nobody's to use is never idle.
    public App neverIdle() {
        return with(
                directory,
                command,
                IdlePolicy.NEVER,
                resumeWindow,
                where,
                service,
                attachment,
                launching,
                quota,
                source);
    }

    private App with(
            Optional<String> directory,
            List<String> command,
            IdlePolicy idle,
            Optional<Duration> resumeWindow,
            Where where,
            Optional<Service> service,
            Optional<Attachment> attachment,
            Launching launching,
            Quota quota,
            Optional<Source> source) {
        return new App(
                id,
                kind,
                title,
                description,
                directory,
                command,
                environment,
                demand,
                audience,
                idle,
                startTimeout,
                resumeWindow,
                where,
                service,
                attachment,
                launching,
                quota,
                source,
                category,
                choices);
    }

    /// As a session of it begins.
    /// @throws IllegalArgumentException when it doesn't offer that, with what it does
    public App chosen(Selection wanted) {
        return choices.applied(this, wanted);
    }

    public App offering(Choices other) {
        return with(environment, demand, other);
    }

    public App counting(Resources other) {
        return with(environment, other, choices);
    }

    /// Counted with a part of its memory and cores, whatever is chosen. What a session may take stays.
    public App reserving(int percent) {
        return launched(launching.withMemoryLimit(limits().memoryBytes()))
                .with(environment, demand.part(percent), choices.changing(changes -> changes.reserving(percent, this)));
    }

    /// with more variables
    public App with(Map<String, String> more) {
        Map<String, String> all = new HashMap<>(environment);
        all.putAll(more);
        return with(all, demand, choices);
    }

    private App with(Map<String, String> environment, Resources demand, Choices choices) {
        return new App(
                id,
                kind,
                title,
                description,
                directory,
                command,
                environment,
                demand,
                audience,
                idle,
                startTimeout,
                resumeWindow,
                where,
                service,
                attachment,
                launching,
                quota,
                source,
                category,
                choices);
    }
}
