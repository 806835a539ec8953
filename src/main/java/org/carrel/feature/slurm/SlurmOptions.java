package org.carrel.feature.slurm;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.carrel.base.yaml.InvalidValueException;
import org.carrel.base.yaml.SectionReader;
import org.carrel.config.EngineSchema;
import org.carrel.domain.app.App;
import org.carrel.domain.app.EngineOptions;
import org.carrel.domain.machine.ResourceLimits;
import org.carrel.launch.protocol.SlurmCommand;
import org.carrel.launch.protocol.SlurmCommand.Allocation;

/// Reads and interprets the section `slurm:` of an app or of an option.
final class SlurmOptions implements EngineSchema {
    static final String ENGINE = "slurm";
    private static final int MAX_HOURS = 8760;
    private static final int MAX_MODULES = 50;
    /// The memory that a job gets for `carrel inside`, in addition to the app's limit.
    private static final int INSIDE_MEMORY_MIB = 100;
    private static final Pattern MODULE = Pattern.compile("\\w[\\w./@+-]{0,127}");

    @Override
    public String name() {
        return ENGINE;
    }

    @Override
    public boolean acceptsImageFiles() {
        return true;
    }

    /// No option needs a trusted author, because Slurm grants a job only what its user could request anyway.
    @Override
    public Map<String, String> readOptions(SectionReader section, boolean isTrusted) {
        Map<String, String> values = new HashMap<>();
        for (String key : List.of("partition", "account", "qos", "gpu-type"))
            section.value(key, text -> matching(SlurmCommand.NAME, text)).ifPresent(name -> values.put(key, name));
        section.value("hours", SlurmOptions::hours).ifPresent(hours -> values.put("hours", hours));
        section.list("modules", text -> matching(MODULE, text)).ifPresent(modules -> {
            if (modules.size() > MAX_MODULES) section.error("modules", "can have at most " + MAX_MODULES + " items");
            else values.put("modules", String.join(" ", modules));
        });

        return values;
    }

    @Override
    public void validate(App app, SectionReader section) {
        String needsUser = "cannot be used with Slurm, because each job belongs to one user's account";
        if (app.launching().warm().isPresent()) section.error("warm", needsUser);
        if (app.launching().seats() > 1) section.error("seats", needsUser);
        if (app.audience().visitors().isPresent()) section.error("visitors", needsUser);
        if (app.service().isPresent()) section.error("service", needsUser);
        section.sectionOrEmpty("container")
                .forbid(List.of("network", "pull"), "has no effect with Apptainer; remove the setting");
    }

    static Allocation allocation(App app) {
        Map<String, String> values = values(app);
        ResourceLimits limits = app.limits();
        return new Allocation(
                values.getOrDefault("partition", ""),
                values.getOrDefault("account", ""),
                values.getOrDefault("qos", ""),
                minutes(values.getOrDefault("hours", "1")),
                Math.max(1, Math.ceilDiv(Math.max(limits.cpuShare(), limits.cpuMillis()), 1000)),
                Math.ceilDiv(Math.max(limits.memoryBytes(), app.demand().memoryBytes()), 1 << 20) + INSIDE_MEMORY_MIB,
                values.getOrDefault("gpu-type", ""),
                app.demand().gpus());
    }

    static List<String> modules(App app) {
        String modules = values(app).getOrDefault("modules", "");
        return modules.isEmpty() ? List.of() : List.of(modules.split(" "));
    }

    private static Map<String, String> values(App app) {
        return app.launching().engine().map(EngineOptions::values).orElse(Map.of());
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
