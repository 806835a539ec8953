package org.carrel.launch.root.homes;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.carrel.base.child.ChildProgram;
import org.carrel.base.file.AtomicFile;
import org.carrel.base.file.Durable;
import org.carrel.launch.root.accounts.UserProgram;
import org.carrel.launch.root.host.PerlScript;

/// The snapshots of a replica that has become the home. They share files with the home through hard links, so a
/// program that writes to a file would change its earlier versions too. `unshare.pl` ends that (ADR 18).
///
/// The marker file has a line `<snapshot> <seconds>` for each snapshot, with the time of the promotion.
public record SharedSnapshots(ReplicaDirectory replica) {
    private static final String MARKER = "shared";
    private static final String WORK = "unsharing";
    private static final int EXIT_MORE_WORK = 200;
    /// A step takes a few seconds. This limit is for a slow disk, and is shorter than `Starter.IDLE_TIMEOUT`.
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /// Records that the replica is about to become the home. If the work after an earlier promotion is
    /// unfinished, it starts again, and its snapshots keep their time.
    public void mark(Instant now) throws IOException, InterruptedException {
        replica.delete(work());
        Map<String, String> earlier = read();
        StringBuilder text = new StringBuilder();
        for (Path snapshot : replica.snapshotsNewestFirst()) {
            String name = nameOf(snapshot);
            String since = earlier.getOrDefault(name, Long.toString(now.getEpochSecond()));
            text.append(name).append(' ').append(since).append('\n');
        }
        if (!text.isEmpty()) AtomicFile.replace(marker(), text.toString().getBytes(UTF_8));
    }

    /// See `ReplicaFiles.unshareSnapshots`.
    public boolean unshare() throws IOException, InterruptedException {
        if (Files.notExists(marker())) return false;
        Map<String, String> since = read();
        List<Path> shared = replica.snapshotsNewestFirst().stream()
                .filter(snapshot -> since.containsKey(nameOf(snapshot)))
                .toList();
        if (!shared.isEmpty() && runStep(shared, since)) return true;
        Durable.flushTrees(List.of(replica.root()));
        forget();
        return false;
    }

    /// @return whether work is left
    private boolean runStep(List<Path> shared, Map<String, String> since) throws IOException, InterruptedException {
        if (Files.notExists(work())) replica.prepare(WORK);
        List<String> command = new ArrayList<>(PerlScript.command("unshare.pl", work(), replica.current()));
        for (Path snapshot : shared) {
            command.add(snapshot.toString());
            command.add(since.getOrDefault(nameOf(snapshot), ""));
        }
        ChildProgram.Result step = UserProgram.describe(replica.uid(), command).run(TIMEOUT);
        for (Path snapshot : shared)
            if (Files.exists(work().resolve("lost-" + nameOf(snapshot)), LinkOption.NOFOLLOW_LINKS))
                replica.markIncomplete(snapshot, true);
        if (step.status() != 0 && step.status() != EXIT_MORE_WORK)
            throw step.failure("could not copy the files that the snapshots of " + replica.user() + " share");
        return step.status() == EXIT_MORE_WORK;
    }

    void forget() throws IOException, InterruptedException {
        replica.delete(work());
        Files.deleteIfExists(marker());
    }

    private Map<String, String> read() throws IOException {
        Map<String, String> since = new HashMap<>();
        if (Files.exists(marker()))
            for (String line : Files.readAllLines(marker())) {
                int space = line.indexOf(' ');
                if (space > 0) since.put(line.substring(0, space), line.substring(space + 1));
            }
        return since;
    }

    private Path marker() {
        return replica.root().resolve(MARKER);
    }

    private Path work() {
        return replica.root().resolve(WORK);
    }

    private static String nameOf(Path snapshot) {
        return String.valueOf(snapshot.getFileName());
    }
}
