package org.carrel.feature.slurm;

import static org.carrel.base.yaml.ValueType.duration;
import static org.carrel.base.yaml.ValueType.parsedBy;
import static org.carrel.base.yaml.ValueType.section;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.carrel.base.yaml.InvalidValueException;
import org.carrel.base.yaml.Quantities;
import org.carrel.base.yaml.SectionReader;
import org.carrel.base.yaml.Setting;
import org.carrel.base.yaml.SettingScope;
import org.carrel.config.Settings;
import org.carrel.config.SettingsSection;

/// The top-level section `slurm:`.
/// @param carrel the path of the `carrel` program on compute nodes
/// @param tempDirectory the directory on compute nodes in which each job creates its private directory
/// @param pollInterval the time between two polls while a job is waiting or is not connected
/// @param minPollInterval the time between the first polls after a job was submitted, connected or disconnected
record SlurmSettings(
        String carrel, String tempDirectory, Duration pollInterval, Duration minPollInterval, Duration queueTimeout) {

    /// The path of a Unix socket has at most 107 bytes, and apps create sockets below this directory.
    private static final int MAX_DIRECTORY_LENGTH = 26;

    private static final Setting<Void> SLURM =
            Setting.of("slurm", section()).scope(SettingScope.LOCAL).help("How this node runs sessions on Slurm.");
    private static final Setting<String> CARREL = SLURM.declare("carrel", parsedBy(SlurmSettings::program))
            .describeDefault("the path of this program")
            .help("The path of the `carrel` program on the compute nodes.");
    private static final Setting<String> TEMP_DIRECTORY = SLURM.declare(
                    "temp-directory", parsedBy(SlurmSettings::directory))
            .byDefault("/tmp")
            .help("A local directory on the compute nodes, in which each job creates its private directory. The"
                    + " path has at most 26 characters.");
    private static final Setting<Duration> POLL_INTERVAL = SLURM.declare(
                    "poll-interval", duration(Duration.ofSeconds(1), Duration.ofMinutes(10)))
            .byDefault(Duration.ofSeconds(10))
            .help("The time between `squeue` calls while a job is waiting or not connected, from {range}.");
    private static final Setting<Duration> MIN_POLL_INTERVAL = SLURM.declare(
                    "min-poll-interval", duration(Duration.ofSeconds(1), Duration.ofMinutes(10)))
            .byDefault(Duration.ofSeconds(2))
            .help("The time between the first calls after a job was submitted, connected or disconnected."
                    + " Carrel never polls more often.");
    private static final Setting<Duration> QUEUE_TIMEOUT = SLURM.declare(
                    "queue-timeout", duration(Duration.ofSeconds(1), Duration.ofDays(30)))
            .byDefault(Duration.ofDays(1))
            .help("How long a job may wait before Carrel cancels it, at most 30 days.");

    static final SettingsSection<SlurmSettings> SECTION = new SettingsSection<>(SLURM) {

        @Override
        protected SlurmSettings read(SectionReader top, Path base, Settings core) {
            return SlurmSettings.read(top.sectionOrEmpty(SLURM));
        }
    };

    private static SlurmSettings read(SectionReader section) {

        Duration interval = section.get(POLL_INTERVAL);
        SlurmSettings settings = new SlurmSettings(
                section.find(CARREL).orElse(System.getProperty("carrel.program", "/usr/bin/carrel")),
                section.get(TEMP_DIRECTORY),
                interval,
                section.value(
                                MIN_POLL_INTERVAL,
                                text -> Quantities.durationBetween(text, Duration.ofSeconds(1), interval, ""))
                        .orElse(Collections.min(List.of(MIN_POLL_INTERVAL.defaultValue(), interval.withNanos(0)))),
                section.get(QUEUE_TIMEOUT));
        section.rejectUnknownKeys();
        return settings;
    }

    private static String program(String text) {
        if (!text.matches("/\\P{Cntrl}{1,1000}")) throw new InvalidValueException("must be an absolute path", text);
        return text;
    }

    private static String directory(String text) {
        if (text.length() > MAX_DIRECTORY_LENGTH || !text.matches("/[\\w./-]+"))
            throw new InvalidValueException(
                    "must be an absolute path of at most " + MAX_DIRECTORY_LENGTH + " characters, such as /scratch",
                    text);
        return Path.of(text).normalize().toString();
    }
}
