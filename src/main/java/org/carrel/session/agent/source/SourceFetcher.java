package org.carrel.session.agent.source;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.carrel.base.Digests;
import org.carrel.domain.Excerpts;
import org.carrel.domain.app.App;
import org.carrel.domain.app.Source;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.machine.ResourceLimits;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Owner.Role;
import org.carrel.launch.BackgroundWorkloads;
import org.carrel.launch.BackgroundWorkloads.RunningWorkload;
import org.carrel.launch.LaunchException;
import org.carrel.launch.LaunchSpec;
import org.carrel.launch.Launcher.WorkloadStatus;
import org.carrel.launch.LocalLauncher;
import org.carrel.session.agent.background.BackgroundQueue;
import org.carrel.session.agent.background.BackgroundQueue.Turn;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Downloads the files of apps. Each download is a separate workload that runs as the app's own system user, never as
/// Carrel's user.
final class SourceFetcher {
    static final Duration TIMEOUT = Duration.ofHours(1);
    static final Duration LOOKUP_TIMEOUT = Duration.ofMinutes(1);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
    private static final int CPU_SHARE = 1000;
    private static final long MAX_MEMORY_BYTES = 2L << 30;
    private static final int KILLED = 128 + 9;
    /// Names the file that marks a download as complete. For the directory `abc`, the marker file is
    /// `abc.complete`.
    private static final String MARKER_SUFFIX = ".complete";

    private static final int TAIL_BYTES = 4000;
    private static final int MAX_MESSAGE_LENGTH = 240;
    /// The prefix of the line that the download script prints when it starts the prepare command.
    private static final String PREPARING = "preparing: ";

    private static final Pattern ERROR_LINE = Pattern.compile("(?i)(fatal|error)\\b");

    private static final Logger log = LoggerFactory.getLogger(SourceFetcher.class);

    private final LocalLauncher launcher;
    private final BackgroundWorkloads errands;
    private final BackgroundQueue queue;

    private SourceFetcher(LocalLauncher launcher, BackgroundWorkloads errands, BackgroundQueue queue) {
        this.launcher = launcher;
        this.errands = errands;
        this.queue = queue;
    }

    /// Opens the fetcher. See `BackgroundWorkloads.open` for the parameters.
    static SourceFetcher open(LocalLauncher launcher, Path stateDirectory, BackgroundQueue queue) throws IOException {
        return new SourceFetcher(launcher, BackgroundWorkloads.open(launcher, stateDirectory), queue);
    }

    /// Returns the name of the directory for a source's files. The name is a digest of the source's address,
    /// revision or branch, prepare command and folder.
    static String digest(Source source) {
        List<String> all = new ArrayList<>(List.of(source.address(), source.revision()));
        all.addAll(source.prepare());
        // COMPAT(c597d6f5): Without a folder or a branch, the name must stay the same as in earlier versions.
        if (!source.folder().isEmpty()) all.addFirst("folder=" + source.folder());
        source.branch().ifPresent(branch -> all.addFirst("branch=" + branch.name()));
        return HexFormat.of().formatHex(Digests.sha256(String.join("\0", all)), 0, 8);
    }

    /// Returns whether the directory has been fully downloaded and prepared. The directory can exist before it is
    /// complete.
    static boolean isComplete(Path target) {
        return Files.exists(markerFile(target));
    }

    private static Path markerFile(Path target) {
        return target.resolveSibling(target.getFileName() + MARKER_SUFFIX);
    }

    /// Returns the directories of an app's complete revisions, newest first.
    /// @param root the directory that contains the app's revisions
    static List<Path> completeRevisions(Path root) {
        Map<Path, FileTime> since = new HashMap<>();
        try (DirectoryStream<Path> marks = Files.newDirectoryStream(root, "*" + MARKER_SUFFIX)) {
            for (Path mark : marks) {
                String name = mark.getFileName().toString();
                since.put(
                        root.resolve(name.substring(0, name.length() - MARKER_SUFFIX.length())),
                        Files.getLastModifiedTime(mark));
            }
        } catch (IOException | DirectoryIteratorException none) {
            return List.of(); // Nothing has been downloaded yet.
        }
        return since.keySet().stream()
                .sorted(Comparator.comparing(since::get).reversed())
                .toList();
    }

    /// Downloads and prepares an app's files. Blocks until the download succeeds or fails.
    /// @param target the destination directory
    /// @param unneeded the directories of old revisions to delete afterwards
    /// @param progress receives progress messages, each phrased as part of a sentence
    /// @return the reason for the failure, or empty on success
    Optional<String> fetch(App app, Source source, Path target, List<Path> unneeded, Consumer<Message> progress)
            throws InterruptedException {
        try (Turn turn = queue.newTurn()) {
            // Reporting the progress also lets the caller cancel the download.
            for (int seconds = 0; !turn.await(Duration.ofSeconds(1)); seconds++) {
                if (seconds >= TIMEOUT.toSeconds())
                    return Optional.of("the download timed out while waiting for free memory");
                progress.accept(
                        Message.of("download.waiting", "the download of the app's files is waiting for free memory"));
            }
            return fetch(app, source, target, unneeded, progress, turn);
        }
    }

    private Optional<String> fetch(
            App app, Source source, Path target, List<Path> unneeded, Consumer<Message> progress, Turn turn)
            throws InterruptedException {
        log.info(
                "downloading app files app={} from={} revision={}",
                app.id(),
                Excerpts.withoutCredentials(source.address()),
                source.revision());
        progress.accept(Message.of("download.started", "downloading the app's files"));
        Optional<String> failure;
        try (RunningWorkload errand =
                errands.start((id, endpoint) -> spec(id, endpoint, app, source, target, unneeded, turn))) {
            failure = awaitCompletion(
                    errand,
                    Optional.of(turn),
                    "the download",
                    TIMEOUT,
                    line -> progress.accept(
                            Message.of("download.progress", "downloading the app's files: {detail}", line)));
        } catch (LaunchException | IOException broken) {
            failure = Optional.of(String.valueOf(broken.getMessage()));
        }
        if (failure.isPresent()) log.warn("could not download app files app={} cause=\"{}\"", app.id(), failure.get());
        else log.info("app files downloaded app={} directory={}", app.id(), target);
        return failure;
    }

    /// Asks a repository for the newest commit of a branch. A lookup is small and frequent, so it needs no turn.
    String findCommit(App app, String address, String branch, Duration timeout)
            throws IOException, InterruptedException {
        String name = "find-commit.sh";
        try (RunningWorkload lookup = errands.start((id, endpoint) -> spec(
                id,
                endpoint,
                app,
                List.of("sh", launcher.directory(id).resolve(name).toString(), address, branch),
                Map.of(name, LOOKUP_SCRIPT, BackgroundWorkloads.QUIET_FILE, ""),
                MAX_MEMORY_BYTES))) {
            Optional<String> failure = awaitCompletion(lookup, Optional.empty(), "the lookup", timeout, _ -> {});
            if (failure.isPresent()) throw new IOException(failure.get());
            String commit = lastOutputLine(lookup);
            if (!Source.isCommit(commit)) throw new IOException("expected a commit ID, but received: " + commit);
            return commit;
        } catch (LaunchException failed) {
            throw new IOException(failed.getMessage(), failed);
        }
    }

    private LaunchSpec spec(
            SessionId id, Endpoint endpoint, App app, Source source, Path target, List<Path> unneeded, Turn turn) {
        List<String> command = new ArrayList<>(List.of(
                "sh",
                launcher.directory(id).resolve("fetch").toString(),
                target.toString(),
                source.isArchive() ? "archive" : "git",
                source.address(),
                source.revision()));
        command.addAll(source.prepare());
        String markers = unneeded.stream().map(old -> markerFile(old) + "\n").collect(Collectors.joining());
        return spec(
                id,
                endpoint,
                app,
                command,
                Map.of("fetch", SCRIPT, "unneeded", markers, "folder", source.folder()),
                turn.chooseLimit(MAX_MEMORY_BYTES));
    }

    private static LaunchSpec spec(
            SessionId id,
            Endpoint endpoint,
            App app,
            List<String> command,
            Map<String, String> files,
            long memoryBytes) {
        Map<String, String> environment = new HashMap<>(app.environment());
        BackgroundWorkloads.proxies(System.getenv()).forEach(environment::putIfAbsent);
        return new LaunchSpec(
                id,
                Role.ITSELF.of(app.id().value()),
                command,
                environment,
                "",
                endpoint,
                files,
                new ResourceLimits(CPU_SHARE, 0, memoryBytes));
    }

    private Optional<String> awaitCompletion(
            RunningWorkload errand, Optional<Turn> turn, String activity, Duration timeout, Consumer<String> output)
            throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        while (errand.status() instanceof WorkloadStatus.Alive) {
            if (System.nanoTime() - startNanos > timeout.toNanos())
                return Optional.of(activity + " timed out after " + timeout.toMinutes() + " min; last output: "
                        + lastOutputLine(errand));
            if (turn.isPresent() && turn.get().mustStop(errand))
                return Optional.of(turn.orElseThrow().reportShortage().text());
            output.accept(lastOutputLine(errand));
            Thread.sleep(POLL_INTERVAL);
        }
        if (errand.status().equals(new WorkloadStatus.Exited(KILLED))
                && turn.filter(it -> it.isLimitBelow(MAX_MEMORY_BYTES)).isPresent())
            return Optional.of(turn.orElseThrow().reportShortage().text());
        return errand.status() instanceof WorkloadStatus.Exited(var status) && status == 0
                ? Optional.empty()
                : Optional.of(sanitize(reason(lines(errand))));
    }

    /// Extracts the cause of a failure from the output. The first error is used, because git, R and pip print the
    /// cause before its consequences.
    static String reason(List<String> all) {
        // Errors that were printed before the prepare step were not fatal.
        int prepared =
                all.stream().map(line -> line.startsWith(PREPARING)).toList().lastIndexOf(true);
        List<String> lines = all.subList(prepared + 1 < all.size() ? prepared + 1 : 0, all.size());
        for (int i = 0; i < lines.size(); i++)
            if (ERROR_LINE.matcher(lines.get(i)).lookingAt()) {
                boolean isContinued = i + 1 < lines.size() && lines.get(i + 1).startsWith(" ");
                return lines.get(i) + (isContinued ? " " + lines.get(i + 1).strip() : "");
            }
        return lines.getLast();
    }

    private static String lastOutputLine(RunningWorkload errand) throws IOException {
        return sanitize(lines(errand).getLast());
    }

    private static String sanitize(String line) {
        return Excerpts.printable(Excerpts.withoutCredentials(line.strip()), MAX_MESSAGE_LENGTH);
    }

    /// Returns the last lines of the output. Each progress update from a tool such as git counts as a separate
    /// line.
    private static List<String> lines(RunningWorkload errand) throws IOException {
        ByteBuffer end = ByteBuffer.allocate(TAIL_BYTES);
        try (FileChannel log = FileChannel.open(errand.log())) {
            log.read(end, Math.max(0, log.size() - TAIL_BYTES));
        }
        List<String> lines = new String(end.array(), 0, end.position(), StandardCharsets.UTF_8)
                .lines()
                .filter(line -> !line.isBlank())
                .toList();
        return lines.isEmpty() ? List.of("no output yet") : lines;
    }

    private static final String SCRIPT = script("fetch");
    private static final String LOOKUP_SCRIPT = script("find-commit.sh");

    private static String script(String name) {
        try (InputStream file = SourceFetcher.class.getResourceAsStream("/session/agent/" + name)) {
            if (file == null) throw new IOException("resource not found");
            return new String(file.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException broken) {
            throw new UncheckedIOException("could not read Carrel's built-in download script", broken);
        }
    }
}
