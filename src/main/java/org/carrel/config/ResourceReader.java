package org.carrel.config;

import java.util.Optional;
import org.carrel.base.yaml.InvalidValueException;
import org.carrel.base.yaml.Quantities;
import org.carrel.base.yaml.SectionReader;
import org.carrel.domain.machine.Resources;

/// What sessions are counted with and held to, as an app says it, or an option of one: `cpu`, `memory`, `gpus` and the
/// limits of the first two.
/// @param cpuLimit    thousandths of a core; 0: none
/// @param memoryLimit bytes; 0: none
record ResourceReader(
        Optional<Integer> cpuMillis,
        Optional<Long> memoryBytes,
        Optional<Integer> gpus,
        Optional<Integer> cpuLimit,
        Optional<Long> memoryLimit) {
    private static final String UNLIMITED = "unlimited";
    private static final long LEAST_MEMORY = 16L << 20;
    private static final long MOST_MEMORY = 1L << 50;
    /// The kernel has no smaller quota.
    private static final int LEAST_CPU_LIMIT = 10;

    /// @param otherwise what counts where nothing is said
    static ResourceReader read(SectionReader section, Resources otherwise) {
        ResourceReader read = new ResourceReader(
                section.value("cpu", Quantities::millis),
                section.has("memory")
                        ? Optional.of(section.bytes("memory", LEAST_MEMORY, MOST_MEMORY, otherwise.memoryBytes()))
                        : Optional.empty(),
                section.has("gpus")
                        ? Optional.of(section.number("gpus", 0, NvidiaGpus.MOST, otherwise.gpus()))
                        : Optional.empty(),
                section.value("cpu-limit", ResourceReader::cpuLimit),
                section.value("memory-limit", word -> word.equals(UNLIMITED) ? 0L : Quantities.bytes(word)));
        Resources demand = read.demand(otherwise);
        if (read.memoryLimit.orElse(0L) > 0 && read.memoryLimit.get() < demand.memoryBytes())
            section.error(
                    "memory-limit",
                    "must be at least as large as the `memory` setting (" + Quantities.words(demand.memoryBytes())
                            + "), which is the amount reserved for each session");
        if (read.cpuLimit.orElse(0) > 0 && read.cpuLimit.get() < demand.cpuMillis())
            section.error(
                    "cpu-limit",
                    "must be at least as large as the `cpu` setting, which is"
                            + " the number of cores reserved for each session");
        return read;
    }

    Resources demand(Resources otherwise) {
        return new Resources(
                cpuMillis.orElse(otherwise.cpuMillis()),
                memoryBytes.orElse(otherwise.memoryBytes()),
                gpus.orElse(otherwise.gpus()));
    }

    private static int cpuLimit(String word) {
        if (word.equals(UNLIMITED)) return 0;
        int millis = Quantities.millis(word);
        if (millis < LEAST_CPU_LIMIT) throw new InvalidValueException("must be at least 0.01 cores", word);
        return millis;
    }
}
