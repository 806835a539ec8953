package org.carrel.domain.app;

import static org.carrel.domain.Require.require;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.machine.Guarantees;
import org.carrel.domain.machine.ResourceLimits;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.user.Owner;

/// An app in the catalog.
/// @param demand the resources reserved for one session; see also `limits`
/// @param where the constraints on which nodes may run the app
/// @param service present if the app runs as a `Service`, which users do not start
/// @param attachment present if the sessions belong to a server that is already running; see `Attachment`
/// @param launching how the app's sessions are launched
/// @param quota the app's usage limits
/// @param choices the choices offered to users, and the selected options
public record App(
        AppId id,
        KindId kind,
        Display display,
        Program program,
        Resources demand,
        Audience audience,
        Timeouts timeouts,
        Where where,
        Optional<Service> service,
        Optional<Attachment> attachment,
        Launching launching,
        Quota quota,
        Choices choices) {
    /// @param title the name shown to users, 1 to 80 characters
    /// @param description one sentence for the catalog, which may be empty
    /// @param category the heading under which the portal lists the app, 1 to 40 characters; apps without a
    ///     category are listed last
    public record Display(String title, String description, Optional<String> category) {}

    /// @param directory the absolute path of the app's files, for kinds that have files
    /// @param command the program and its arguments, for kinds that run a command; may contain `{port}`, `{socket}`
    ///     and `{prefix}`
    /// @param environment the session's environment variables
    /// @param source the location from which each node fetches the app's files; the node then sets `directory`
    public record Program(
            Optional<String> directory,
            List<String> command,
            Map<String, String> environment,
            Optional<Source> source) {
        public Program {
            command = List.copyOf(command);
            environment = Map.copyOf(environment);
        }
    }

    /// @param startTimeout the maximum time from launch to the first valid response, from 1 second to 1 hour
    /// @param resumeWindow how long a disconnected page can reconnect and keep its state, from 5 seconds to 1
    ///     hour, or empty to disable reconnecting; applies only to kinds that support it (Shiny)
    public record Timeouts(IdlePolicy idle, Duration startTimeout, Optional<Duration> resumeWindow) {}

    /// @param needs the labels and values that a node must have to run the app
    /// @param files whether the app uses its users' home directories, or empty for the default of its kind
    public record Where(Map<String, String> needs, Optional<Boolean> files) {
        public static final Where ANY = new Where(Map.of(), Optional.empty());

        public Where {
            needs = Map.copyOf(needs);
        }
    }

    public static final int MAX_CATEGORY_LENGTH = 40;
    public static final Duration DEFAULT_START_TIMEOUT = Duration.ofSeconds(60);
    public static final Duration MIN_RESUME_WINDOW = Duration.ofSeconds(5);
    public static final Duration MAX_RESUME_WINDOW = Duration.ofHours(1);
    public static final Optional<Duration> DEFAULT_RESUME_WINDOW = Optional.of(Duration.ofMinutes(5));

    public App {
        String title = display.title();
        Optional<String> category = display.category();
        Duration startTimeout = timeouts.startTimeout();
        Optional<Duration> resumeWindow = timeouts.resumeWindow();
        require(!title.isBlank() && title.length() <= 80, "the title of app " + id + " must have 1 to 80 characters");
        require(
                category.isEmpty() || isCategory(category.get()),
                "the category of app " + id + " must have 1 to " + MAX_CATEGORY_LENGTH + " characters");
        require(
                startTimeout.compareTo(Duration.ofSeconds(1)) >= 0 && startTimeout.compareTo(Duration.ofHours(1)) <= 0,
                "the setting `start-timeout` of app " + id + " must be between 1 s and 1 h, not " + startTimeout);
        require(
                resumeWindow.isEmpty()
                        || resumeWindow.get().compareTo(MIN_RESUME_WINDOW) >= 0
                                && resumeWindow.get().compareTo(MAX_RESUME_WINDOW) <= 0,
                "the setting `resume-window` of app " + id + " must be `none` or between 5 s and 1 h, not "
                        + resumeWindow);
    }

    /// Creates an ordinary app (not a service) that can run on any node and has the default resume window.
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
                new Display(title, description, Optional.empty()),
                new Program(directory, command, environment, Optional.empty()),
                demand,
                audience,
                new Timeouts(idle, startTimeout, DEFAULT_RESUME_WINDOW),
                Where.ANY,
                Optional.empty(),
                Optional.empty(),
                Launching.ORDINARY,
                Quota.NONE,
                Choices.NONE);
    }

    public String title() {
        return display.title();
    }

    public Optional<String> directory() {
        return program.directory();
    }

    public List<String> command() {
        return program.command();
    }

    public Map<String, String> environment() {
        return program.environment();
    }

    public Duration startTimeout() {
        return timeouts.startTimeout();
    }

    public static boolean isCategory(String text) {
        return !text.isBlank() && text.length() <= MAX_CATEGORY_LENGTH;
    }

    public Map<String, String> needs() {
        return where.needs();
    }

    public Guarantees guarantees() {
        // Carrel can neither measure nor cap the sessions of a server that it did not start.
        return attachment.isPresent() ? Guarantees.ALL : launching.guarantees();
    }

    /// Returns the resource limits of one session. A limit is never lower than the reservation.
    public ResourceLimits limits() {
        long memory = launching.memoryLimit().orElse(demand.memoryBytes());
        int cpu = launching.cpuLimit();
        return new ResourceLimits(
                demand.cpuMillis(),
                cpu == 0 ? 0 : Math.max(cpu, demand.cpuMillis()),
                memory == 0 ? 0 : Math.max(memory, demand.memoryBytes()));
    }

    public App withCommand(List<String> other) {
        return copy(draft -> draft.command = other);
    }

    public App withNeeds(Map<String, String> labels) {
        return copy(draft -> draft.where = new Where(labels, where.files()));
    }

    public App withResumeWindow(Optional<Duration> other) {
        return copy(draft -> draft.resumeWindow = other);
    }

    /// Returns a copy that runs as a service, which belongs to no user and has no idle timeout.
    public App asService(Service other) {
        return neverIdle().copy(draft -> draft.service = Optional.of(other));
    }

    public App withoutService() {
        return copy(draft -> draft.service = Optional.empty());
    }

    public App attachedTo(Attachment other) {
        return copy(draft -> draft.attachment = Optional.of(other));
    }

    public StartMode start() {
        return launching.start();
    }

    public App withStartMode(StartMode other) {
        return withLaunching(launching.withStartMode(other));
    }

    /// Returns the owner of the app's persistent storage directory. For a published app, the owner is derived from
    /// the GUID, because another publisher may later reuse the app's name.
    public Optional<Owner> storage() {
        if (!launching.hosting().storage()) return Optional.empty();
        return Optional.of(
                Owner.Role.STORAGE.of(launching.published().map(Published::guid).orElse(id.value())));
    }

    public boolean runsInContainer() {
        return launching.container().isPresent();
    }

    /// Returns whether an engine, such as Kubernetes or Slurm, runs the app's sessions on other machines.
    public boolean runsOnEngine() {
        return launching.engine().isPresent();
    }

    /// Returns the name of the app's engine, or empty if the sessions run on Carrel's own nodes.
    public Optional<String> engine() {
        return launching.engine().map(EngineOptions::engine);
    }

    /// Returns the app's directory, unless that directory is on the machines of an engine.
    public Optional<String> localDirectory() {
        return runsOnEngine() ? Optional.empty() : directory();
    }

    public App withLaunching(Launching other) {
        return copy(draft -> draft.launching = other);
    }

    public App withAudience(Audience other) {
        return copy(draft -> draft.audience = other);
    }

    public App withQuota(Quota other) {
        return copy(draft -> draft.quota = other);
    }

    public App withSource(Source other) {
        return copy(draft -> draft.source = Optional.of(other));
    }

    /// Returns a copy with the given directory, which holds this node's download of the app's source.
    public App withDirectory(String files) {
        return copy(draft -> draft.directory = Optional.of(files));
    }

    /// Returns a copy without an idle timeout, for sessions that belong to no user.
    public App neverIdle() {
        return copy(draft -> draft.idle = IdlePolicy.NEVER);
    }

    /// Returns a copy with a user's selected options applied. The session starts from this copy.
    /// @throws IllegalArgumentException if an option is not offered; the message lists the valid options
    public App withSelection(Selection wanted) {
        return choices.apply(this, wanted);
    }

    public App withChoices(Choices other) {
        return copy(draft -> draft.choices = other);
    }

    public App withDemand(Resources other) {
        return copy(draft -> draft.demand = other);
    }

    /// Returns a copy whose sessions reserve only the given percentage of their memory and CPU. This also applies
    /// to each option that users can select. The sessions' memory and CPU limits do not change.
    public App reserving(int percent) {
        return withLaunching(launching.withMemoryLimit(limits().memoryBytes()))
                .withDemand(demand.scaleToPercent(percent))
                .withChoices(choices.mapChanges(changes -> changes.reserving(percent, this)));
    }

    /// Returns a copy with additional environment variables.
    public App with(Map<String, String> more) {
        Map<String, String> all = new HashMap<>(environment());
        all.putAll(more);
        return copy(draft -> draft.environment = all);
    }

    private App copy(Consumer<Draft> change) {
        Draft draft = new Draft();
        change.accept(draft);
        return new App(
                id,
                kind,
                display,
                new Program(draft.directory, draft.command, draft.environment, draft.source),
                draft.demand,
                draft.audience,
                new Timeouts(draft.idle, startTimeout(), draft.resumeWindow),
                draft.where,
                draft.service,
                draft.attachment,
                draft.launching,
                draft.quota,
                draft.choices);
    }

    /// The components that a copy can change, so that each method above names only the one that it changes.
    private final class Draft {
        Optional<String> directory = directory();
        List<String> command = command();
        Map<String, String> environment = environment();
        Resources demand = demand();
        Audience audience = audience();
        IdlePolicy idle = timeouts.idle();
        Optional<Duration> resumeWindow = timeouts.resumeWindow();
        Where where = where();
        Optional<Service> service = service();
        Optional<Attachment> attachment = attachment();
        Launching launching = launching();
        Quota quota = quota();
        Optional<Source> source = program.source();
        Choices choices = choices();
    }
}
