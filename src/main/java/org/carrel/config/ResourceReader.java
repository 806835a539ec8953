package org.carrel.config;

import java.util.Optional;
import org.carrel.base.yaml.InvalidValueException;
import org.carrel.base.yaml.Quantities;
import org.carrel.base.yaml.SectionReader;
import org.carrel.domain.machine.Guarantees;
import org.carrel.domain.machine.Resources;

/// The resource reservations and limits that an app or one of its options sets: `cpu`, `memory`, `gpus`, `cpu-limit`
/// and `memory-limit`.
/// @param cpuLimit the limit in thousandths of a core, or 0 for no limit
/// @param memoryLimit the limit in bytes, or 0 for no limit
record ResourceReader(
        Optional<Integer> cpuMillis,
        Optional<Long> memoryBytes,
        Optional<Integer> gpus,
        Optional<Integer> cpuLimit,
        Optional<Long> memoryLimit) {
    private static final String UNLIMITED = "unlimited";
    static final long MIN_MEMORY = 16L << 20;
    static final long MAX_MEMORY = 1L << 50;
    /// The smallest CPU quota that the kernel supports, in thousandths of a core.
    private static final int MIN_CPU_LIMIT = 10;

    /// Reads an app's own settings. Without `memory`, a `memory-limit` below the default also lowers the demand.
    static ResourceReader readApp(SectionReader section, Resources defaults) {
        ResourceReader read = parse(section);
        read.checkLimits(section, read.appDemand(defaults));
        return read;
    }

    /// @param defaults the values to use for omitted settings
    static ResourceReader read(SectionReader section, Resources defaults) {
        ResourceReader read = parse(section);
        read.checkLimits(section, read.demand(defaults));
        return read;
    }

    private static ResourceReader parse(SectionReader section) {
        return new ResourceReader(
                section.find(AppKeys.CPU),
                section.find(AppKeys.MEMORY),
                section.find(AppKeys.GPUS),
                section.find(AppKeys.CPU_LIMIT),
                section.find(AppKeys.MEMORY_LIMIT));
    }

    private void checkLimits(SectionReader section, Resources demand) {
        if (memoryLimit.orElse(0L) > 0 && memoryLimit.get() < demand.memoryBytes())
            section.error(
                    AppKeys.MEMORY_LIMIT,
                    "must be at least as large as the `memory` setting (" + Quantities.format(demand.memoryBytes())
                            + "), which is the amount reserved for each session");
        if (cpuLimit.orElse(0) > 0 && cpuLimit.get() < demand.cpuMillis())
            section.error(
                    AppKeys.CPU_LIMIT,
                    "must be at least as large as the `cpu` setting, which is"
                            + " the number of cores reserved for each session");
    }

    Resources appDemand(Resources defaults) {
        long limit = memoryLimit.filter(it -> it > 0).orElse(MAX_MEMORY);
        return demand(new Resources(
                defaults.cpuMillis(),
                Math.clamp(limit, MIN_MEMORY, defaults.memoryBytes()),
                AppKeys.GPUS.defaultValue()));
    }

    private Resources demand(Resources defaults) {
        return new Resources(
                cpuMillis.orElse(defaults.cpuMillis()),
                memoryBytes.orElse(defaults.memoryBytes()),
                gpus.orElse(defaults.gpus()));
    }

    Guarantees guarantees() {
        return new Guarantees(cpuMillis.isPresent(), memoryBytes.isPresent());
    }

    static long parseMemoryLimit(String word) {
        return word.equals(UNLIMITED) ? 0L : Quantities.bytes(word);
    }

    static int parseCpuLimit(String word) {
        if (word.equals(UNLIMITED)) return 0;
        int millis = Quantities.cpuMillis(word);
        if (millis < MIN_CPU_LIMIT) throw new InvalidValueException("must be at least 0.01 cores", word);
        return millis;
    }
}
