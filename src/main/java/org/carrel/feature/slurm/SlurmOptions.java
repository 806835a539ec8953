package org.carrel.feature.slurm;

import static org.carrel.base.yaml.ValueType.listOf;
import static org.carrel.base.yaml.ValueType.parsedBy;
import static org.carrel.base.yaml.ValueType.section;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.carrel.base.yaml.InvalidValueException;
import org.carrel.base.yaml.SectionReader;
import org.carrel.base.yaml.Setting;
import org.carrel.config.AppKeys;
import org.carrel.config.ContainerReader;
import org.carrel.config.EngineSchema;
import org.carrel.config.LaunchingReader;
import org.carrel.domain.app.App;
import org.carrel.domain.app.EngineOptions;
import org.carrel.domain.machine.ResourceLimits;
import org.carrel.domain.session.Purpose;
import org.carrel.launch.protocol.SlurmCommand;
import org.carrel.launch.protocol.SlurmCommand.Allocation;

/// Reads and interprets the section `slurm:` of an app or of an option.
final class SlurmOptions implements EngineSchema {
    static final String ENGINE = "slurm";
    private static final int MAX_HOURS = 8760;
    private static final int MAX_MODULES = 50;
    /// Covers the start of a user's job, and the time by which Carrel stops a session before Slurm does.
    private static final int JOB_MARGIN_MINUTES = 5;
    /// The memory that a job gets for `carrel inside`, in addition to the app's limit.
    private static final int INSIDE_MEMORY_MIB = 100;
    private static final Pattern MODULE = Pattern.compile("\\w[\\w./@+-]{0,127}");

    private static final Setting<Void> SLURM =
            Setting.of(ENGINE, section()).help("The settings of the app's Slurm jobs.");
    private static final Setting<String> PARTITION = SLURM.declare(
                    "partition", parsedBy(text -> matching(SlurmCommand.NAME, text)))
            .describeDefault("Slurm's default")
            .help("The job's partition.");
    private static final Setting<String> ACCOUNT = SLURM.declare(
                    "account", parsedBy(text -> matching(SlurmCommand.NAME, text)))
            .describeDefault("Slurm's default")
            .help("The job's account.");
    private static final Setting<String> QOS = SLURM.declare("qos", parsedBy(text -> matching(SlurmCommand.NAME, text)))
            .describeDefault("Slurm's default")
            .help("The job's quality of service.");
    private static final Setting<String> HOURS = SLURM.declare("hours", parsedBy(SlurmOptions::hours))
            .byDefault("1")
            .help("The job's time limit, from 0.1 to 8760.");
    private static final Setting<String> GPU_TYPE = SLURM.declare(
                    "gpu-type", parsedBy(text -> matching(SlurmCommand.NAME, text)))
            .describeDefault("any")
            .help("The type of the app's `gpus`, such as `a100`.");
    private static final Setting<List<String>> MODULES = SLURM.declare(
                    "modules", listOf(parsedBy(text -> matching(MODULE, text))))
            .help("Up to 50 environment modules. An option's list replaces the app's list.");

    @Override
    public Setting<Void> keys() {
        return SLURM;
    }

    @Override
    public boolean acceptsImageFiles() {
        return true;
    }

    /// No option needs a trusted author, because Slurm grants a job only what its user could request anyway.
    @Override
    public Map<String, String> readOptions(SectionReader section, boolean isTrusted) {
        Map<String, String> values = new HashMap<>();
        for (Setting<String> key : List.of(PARTITION, ACCOUNT, QOS, GPU_TYPE, HOURS))
            section.find(key).ifPresent(value -> values.put(key.key(), value));
        section.find(MODULES).ifPresent(modules -> {
            if (modules.size() > MAX_MODULES) section.error(MODULES, "can have at most " + MAX_MODULES + " items");
            else values.put(MODULES.key(), String.join(" ", modules));
        });

        return values;
    }

    @Override
    public void validate(App app, SectionReader section) {
        String needsUser = "cannot be used with Slurm, because each job belongs to one user's account";
        if (app.launching().warm().isPresent()) section.error(LaunchingReader.WARM, needsUser);
        if (app.launching().seats() > 1) section.error(AppKeys.SEATS, needsUser);
        if (app.audience().visitors().isPresent()) section.error(AppKeys.VISITORS, needsUser);
        if (app.service().isPresent()) section.error(AppKeys.SERVICE, needsUser);
        section.sectionOrEmpty(ContainerReader.CONTAINER)
                .forbid(
                        List.of(ContainerReader.NETWORK, ContainerReader.PULL),
                        "has no effect with Apptainer; remove the setting");
    }

    @Override
    public Optional<Duration> timeLimit(App app) {
        return Optional.of(Duration.ofMinutes(minutes(app, Purpose.INTERACTIVE)));
    }

    static Allocation allocation(App app, Purpose purpose) {
        Map<String, String> values = values(app);
        ResourceLimits limits = app.limits();
        return new Allocation(
                values.getOrDefault(PARTITION.key(), ""),
                values.getOrDefault(ACCOUNT.key(), ""),
                values.getOrDefault(QOS.key(), ""),
                minutes(app, purpose),
                Math.max(1, Math.ceilDiv(Math.max(limits.cpuShare(), limits.cpuMillis()), 1000)),
                Math.ceilDiv(Math.max(limits.memoryBytes(), app.demand().memoryBytes()), 1 << 20) + INSIDE_MEMORY_MIB,
                values.getOrDefault(GPU_TYPE.key(), ""),
                app.demand().gpus());
    }

    static List<String> modules(App app) {
        String modules = values(app).getOrDefault(MODULES.key(), "");
        return modules.isEmpty() ? List.of() : List.of(modules.split(" "));
    }

    private static Map<String, String> values(App app) {
        return app.launching().engine().map(EngineOptions::values).orElse(Map.of());
    }

    /// A user's job asks for no more time than it needs, so that Slurm can start it sooner.
    private static int minutes(App app, Purpose purpose) {
        int allowed = minutes(values(app).getOrDefault(HOURS.key(), HOURS.defaultValue()));
        return purpose.asJob()
                .map(job -> (int) Math.min(allowed, job.timeLimit().toMinutes() + JOB_MARGIN_MINUTES))
                .orElse(allowed);
    }

    private static int minutes(String hours) {
        return (int) Math.round(Double.parseDouble(hours) * 60);
    }

    private static String hours(String text) {
        if (!text.matches("\\d{1,4}(\\.\\d{1,2})?") || minutes(text) < 6 || minutes(text) > MAX_HOURS * 60)
            throw new InvalidValueException("must be a number from 0.1 to " + MAX_HOURS, text);
        return text;
    }

    private static String matching(Pattern pattern, String text) {
        if (!pattern.matcher(text).matches())
            throw new InvalidValueException("must be a single name that starts with a letter or a digit", text);
        return text;
    }
}
