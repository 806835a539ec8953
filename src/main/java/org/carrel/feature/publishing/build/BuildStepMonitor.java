package org.carrel.feature.publishing.build;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.regex.Pattern;
import org.carrel.feature.publishing.model.PublishingRules;
import org.carrel.feature.publishing.service.BuildContext;
import org.carrel.feature.publishing.service.PublishRefusal;
import org.carrel.feature.publishing.service.Renderer;
import org.carrel.launch.BackgroundWorkloads.RunningWorkload;
import org.carrel.launch.Launcher.WorkloadStatus;

/// Monitors one build step until it ends, and copies the step's output to the build log. The step is untrusted, so this
/// class enforces the limits that the kernel does not.
final class BuildStepMonitor {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
    private static final Duration MEMORY_CHECK_INTERVAL = Duration.ofSeconds(1);
    private static final long MAX_OUTPUT_BYTES = 32L << 20;
    /// A build step is stopped if the free disk space falls below this amount.
    private static final long MIN_FREE_BYTES = 256L << 20;
    private static final int MAX_LINE_BYTES = 2000;
    /// The number of output lines that are searched for the cause of a failure.
    private static final int LAST_LINES = 300;
    /// A shell reports termination by a signal as 128 plus the signal number.
    private static final int KILLED = 128 + 9;
    private static final int FILE_TOO_LARGE = 128 + 25;
    /// Matches errors about disk limits. "Disk quota exceeded" is the message that `job.sh` prints.
    private static final Pattern DISK = Pattern.compile("Disk quota exceeded|File size limit exceeded|File too large");
    /// Matches the messages that compilers print when the kernel kills one of their processes.
    private static final Pattern MEMORY = Pattern.compile("Killed signal terminated program|^Killed$");

    private final String description;
    private final String limitNote;
    private final BuildContext context;
    private final PublishingRules rules;
    private final InstantSource time;
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();
    private final Deque<String> last = new ArrayDeque<>();
    private long printed;

    /// @param description the step's description, as in `BuildStep`
    /// @param limitNote is appended to the message about an exceeded limit
    BuildStepMonitor(
            String description, String limitNote, BuildContext context, PublishingRules rules, InstantSource time) {
        this.description = description;
        this.limitNote = limitNote;
        this.context = context;
        this.rules = rules;
        this.time = time;
    }

    /// Waits for the step, and returns normally only if it succeeds.
    void follow(RunningWorkload workload, Renderer.StopCheck stopCheck)
            throws StepFailure, IOException, PublishRefusal, InterruptedException {
        FileStore disk = Files.getFileStore(workload.log());
        long floor = Math.min(MIN_FREE_BYTES, disk.getUsableSpace() / 2);
        try (InputStream output = Files.newInputStream(workload.log())) {
            for (long polls = 1; workload.status() instanceof WorkloadStatus.Alive; polls++) {
                read(output);
                stopCheck.run();
                if (time.instant().isAfter(context.deadline()))
                    throw limitExceeded(
                            "the build timeout of " + rules.builds().timeout().toSeconds() + " s", "build-timeout");
                if (disk.getUsableSpace() < floor)
                    throw new PublishRefusal(
                            507,
                            description + " was stopped because the server's disk is full; contact an administrator");
                if (polls % MEMORY_CHECK_INTERVAL.dividedBy(POLL_INTERVAL) == 0
                        && workload.usage().pssBytes() > rules.builds().memoryBytes()) throw memoryLimitExceeded();
                if (context.turn().mustStop(workload)) throw shortage();
                Thread.sleep(POLL_INTERVAL);
            }
            read(output);
            endLine();
        }
        // If there is no exit status, the kernel may have killed the shell that reports it.
        int status = workload.status() instanceof WorkloadStatus.Exited(var exitStatus) ? exitStatus : KILLED;
        if (status == 0) return;
        if (status == FILE_TOO_LARGE || outputMatches(DISK)) throw limitExceeded("the disk space limit", "size");
        if (status == KILLED || outputMatches(MEMORY))
            throw context.turn().isLimitBelow(rules.builds().memoryBytes()) ? shortage() : memoryLimitExceeded();
        throw new StepFailure(description + " failed: " + BuildDiagnosis.of(List.copyOf(last)));
    }

    private void read(InputStream output) throws IOException, PublishRefusal {
        byte[] bytes = new byte[8192];
        for (int count = output.read(bytes); count > 0; count = output.read(bytes)) {
            printed += count;
            if (printed > MAX_OUTPUT_BYTES)
                throw PublishRefusal.badRequest(description + " printed more than " + (MAX_OUTPUT_BYTES >> 20)
                        + " MiB of output; reduce the output and publish again");
            for (int i = 0; i < count; i++)
                if (bytes[i] == '\n' || bytes[i] == '\r') endLine();
                else if (line.size() < MAX_LINE_BYTES) line.write(bytes[i]);
        }
    }

    private void endLine() {
        String text = line.toString(StandardCharsets.UTF_8);
        line.reset();
        if (text.isBlank()) return;
        context.log().output(text);
        last.add(text);
        if (last.size() > LAST_LINES) last.remove();
    }

    private boolean outputMatches(Pattern pattern) {
        return last.stream().anyMatch(pattern.asPredicate());
    }

    private PublishRefusal shortage() {
        return new PublishRefusal(503, context.turn().reportShortage());
    }

    private PublishRefusal memoryLimitExceeded() {
        return limitExceeded("the " + (rules.builds().memoryBytes() >> 20) + " MiB memory limit", "build-memory");
    }

    private PublishRefusal limitExceeded(String bound, String setting) {
        return PublishRefusal.badRequest(description + " exceeded " + bound
                + "; ask an administrator to raise publishing." + setting + limitNote);
    }
}
