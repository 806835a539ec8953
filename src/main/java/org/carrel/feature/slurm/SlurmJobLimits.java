package org.carrel.feature.slurm;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.carrel.domain.text.Message;
import org.carrel.launch.protocol.SlurmCommand.Allocation;

/// The limits for one job, by Slurm's name for the resource. Time is in minutes, and memory is in MiB.
record SlurmJobLimits(Map<String, Long> values) {
    static final SlurmJobLimits NONE = new SlurmJobLimits(Map.of());
    private static final String TIME = "time";
    private static final Pattern DURATION = Pattern.compile("(?:(\\d{1,6})-)?(\\d{1,2}):(\\d\\d):\\d\\d");
    private static final Pattern AMOUNT = Pattern.compile("(\\d{1,12}(?:\\.\\d+)?)([MGTP]?)");

    /// @param time a duration such as `2-00:00:00`. Any other text means no limit
    /// @param resources lists such as `cpu=4,mem=8G,gres/gpu=1`, of which the lowest values apply
    static SlurmJobLimits parse(String time, String... resources) {
        Map<String, Long> values = new HashMap<>();
        Matcher duration = DURATION.matcher(time);
        if (duration.matches()) {
            long days = duration.group(1) == null ? 0 : Long.parseLong(duration.group(1));
            values.put(TIME, (days * 24 + Long.parseLong(duration.group(2))) * 60 + Long.parseLong(duration.group(3)));
        }
        for (String list : resources)
            SlurmQueries.pairs(list, ",").forEach((name, text) -> {
                Matcher amount = AMOUNT.matcher(text);
                if (!amount.matches()) return;
                double unit = Math.pow(1024, "MGTP".indexOf(amount.group(2)));
                values.merge(name, Math.round(Double.parseDouble(amount.group(1)) * unit), Math::min);
            });
        return new SlurmJobLimits(values);
    }

    /// Keeps only the time limit. The other resources stay listed, so that they still take precedence in `orElse`.
    SlurmJobLimits withUnlimitedAmounts() {
        Map<String, Long> all = new HashMap<>(values);
        all.replaceAll((resource, limit) -> resource.equals(TIME) ? limit : Long.MAX_VALUE);
        return new SlurmJobLimits(all);
    }

    /// Adds the limits that this object does not set.
    SlurmJobLimits orElse(SlurmJobLimits fallback) {
        Map<String, Long> all = new HashMap<>(fallback.values);
        all.putAll(values);
        return new SlurmJobLimits(all);
    }

    Optional<Message> refusal(Allocation job) {
        if (exceeds(TIME, job.minutes())) return Optional.of(SlurmMessages.TOO_LONG);
        boolean isTooLarge = exceeds("cpu", job.cpus())
                || exceeds("mem", job.memoryMib())
                || exceeds("gres/gpu", job.gpus())
                || exceeds("gres/gpu:" + job.gpuType(), job.gpus());
        return isTooLarge ? Optional.of(SlurmMessages.OVER_LIMIT) : Optional.empty();
    }

    private boolean exceeds(String resource, long amount) {
        return amount > values.getOrDefault(resource, Long.MAX_VALUE);
    }
}
