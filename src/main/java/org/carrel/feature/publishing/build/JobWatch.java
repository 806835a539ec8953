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
import org.carrel.launch.Errands.Errand;
import org.carrel.launch.Launcher.Life;
import org.carrel.feature.publishing.service.PublishRefusal;
import org.carrel.feature.publishing.service.BuildSite;

/// Follows one job to its end: gives what it prints to the build's log, and keeps the bounds that the job can't be
/// trusted with, or that the machine's kernel doesn't keep.
final class JobWatch {
    private static final Duration LOOK_EVERY = Duration.ofMillis(50);
    private static final Duration MEASURE_EVERY = Duration.ofSeconds(1);
    private static final long PRINTED_MOST = 32L << 20;
    /// of the disk that it works on, at least; it is ended when it takes the rest
    private static final long FREE_LEAST = 256L << 20;
    private static final int LINE_MOST = 2000;
    /// in which the cause of a failure is looked for
    private static final int LAST_LINES = 300;
    /// as a shell says that these signals ended a program
    private static final int KILLED = 128 + 9;
    private static final int FILE_TOO_LARGE = 128 + 25;
    /// the first as `job.sh` says it
    private static final Pattern DISK = Pattern.compile("Disk quota exceeded|File size limit exceeded|File too large");
    /// as compilers say that the kernel has ended a part of them
    private static final Pattern MEMORY = Pattern.compile("Killed signal terminated program|^Killed$");

    private final String what;
    private final BuildSite site;
    private final PublishingRules rules;
    private final InstantSource time;
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();
    private final Deque<String> last = new ArrayDeque<>();
    private long printed;

    /// @param what as in `BuildStep`
    JobWatch(String what, BuildSite site, PublishingRules rules, InstantSource time) {
        this.what = what;
        this.site = site;
        this.rules = rules;
        this.time = time;
    }

    /// Returns when it has succeeded.
    void follow(Errand job) throws JobFailure, IOException, PublishRefusal, InterruptedException {
        FileStore disk = Files.getFileStore(job.log());
        long floor = Math.min(FREE_LEAST, disk.getUsableSpace() / 2);
        try (InputStream output = Files.newInputStream(job.log())) {
            for (long looks = 1; job.life() instanceof Life.Alive; looks++) {
                read(output);
                if (time.instant().isAfter(site.deadline()))
                    throw beyond("the build timeout of " + rules.buildTimeout().toSeconds() + " s", "build-timeout");
                if (disk.getUsableSpace() < floor)
                    throw new PublishRefusal(
                            507, what + " was stopped because the server's disk is full; contact an administrator");
                if (looks % MEASURE_EVERY.dividedBy(LOOK_EVERY) == 0
                        && job.usage().pssBytes() > rules.buildMemoryBytes()) throw beyondMemory();
                Thread.sleep(LOOK_EVERY);
            }
            read(output);
            endLine();
        }
        // the kernel may have ended the shell that would tell
        int status = job.life() instanceof Life.Exited(var told) ? told : KILLED;
        if (status == 0) return;
        if (status == FILE_TOO_LARGE || said(DISK)) throw beyond("the disk space limit", "size");
        if (status == KILLED || said(MEMORY)) throw beyondMemory();
        throw new JobFailure(what + " failed: " + Diagnosis.of(List.copyOf(last)));
    }

    private void read(InputStream output) throws IOException, PublishRefusal {
        byte[] bytes = new byte[8192];
        for (int count = output.read(bytes); count > 0; count = output.read(bytes)) {
            printed += count;
            if (printed > PRINTED_MOST)
                throw new PublishRefusal(
                        400,
                        what + " printed more than " + (PRINTED_MOST >> 20)
                                + " MiB of output; reduce the output and publish again");
            for (int i = 0; i < count; i++)
                if (bytes[i] == '\n' || bytes[i] == '\r') endLine();
                else if (line.size() < LINE_MOST) line.write(bytes[i]);
        }
    }

    private void endLine() {
        String text = line.toString(StandardCharsets.UTF_8);
        line.reset();
        if (text.isBlank()) return;
        site.log().output(text);
        last.add(text);
        if (last.size() > LAST_LINES) last.remove();
    }

    private boolean said(Pattern words) {
        return last.stream().anyMatch(words.asPredicate());
    }

    private PublishRefusal beyondMemory() {
        return beyond("the " + (rules.buildMemoryBytes() >> 20) + " MiB memory limit", "build-memory");
    }

    private PublishRefusal beyond(String bound, String setting) {
        return new PublishRefusal(
                400,
                what + " exceeded " + bound + "; ask an administrator to raise publishing." + setting
                        + ". Packages that are already installed are kept");
    }
}
