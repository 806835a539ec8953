package org.carrel.session.agent;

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
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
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
import org.carrel.domain.app.App;
import org.carrel.domain.app.Source;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.machine.ResourceLimits;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.Owner.Role;
import org.carrel.launch.Errands;
import org.carrel.launch.Errands.Errand;
import org.carrel.launch.LaunchException;
import org.carrel.launch.LaunchSpec;
import org.carrel.launch.Launcher;
import org.carrel.launch.Launcher.Life;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Fetches files of apps: each by a workload of its own, under the app's own user, never under this program's.
final class SourceFetcher {
    static final Duration MOST = Duration.ofHours(1);
    private static final Duration LOOK_EVERY = Duration.ofMillis(250);
    private static final ResourceLimits LIMITS = new ResourceLimits(1000, 0, 2L << 30);
    /// behind the name of a directory: the name of its mark
    private static final String COMPLETE = ".complete";

    private static final int LAST_BYTES = 4000;
    private static final int SAID_MOST = 240;
    /// as the script says it
    private static final String PREPARING = "preparing: ";

    private static final Pattern REASON = Pattern.compile("(?i)(fatal|error)\\b");

    private static final Logger log = LoggerFactory.getLogger(SourceFetcher.class);

    private final Launcher launcher;
    private final Errands errands;

    private SourceFetcher(Launcher launcher, Errands errands) {
        this.launcher = launcher;
        this.errands = errands;
    }

    /// As `Errands.open`.
    static SourceFetcher open(Launcher launcher, Path notes, Path run) throws IOException {
        return new SourceFetcher(launcher, Errands.open(launcher, notes, run));
    }

    /// Names the directory of what a source gives, by all that it depends on.
    static String digest(Source source) {
        List<String> all = new ArrayList<>(List.of(source.address(), source.revision()));
        all.addAll(source.prepare());
        try {
            byte[] bytes = String.join("\0", all).getBytes(StandardCharsets.UTF_8);
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes), 0, 8);
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException(impossible); // every Java has SHA-256
        }
    }

    /// Whether a directory holds all that its source gives, prepared. One that lacks something may be there before.
    static boolean isComplete(Path target) {
        return Files.exists(mark(target));
    }

    private static Path mark(Path target) {
        return target.resolveSibling(target.getFileName() + COMPLETE);
    }

    /// @param all where an app's directories are
    /// @return those that are complete, the newest first
    static List<Path> complete(Path all) {
        Map<Path, FileTime> since = new HashMap<>();
        try (DirectoryStream<Path> marks = Files.newDirectoryStream(all, "*" + COMPLETE)) {
            for (Path mark : marks) {
                String name = mark.getFileName().toString();
                since.put(
                        all.resolve(name.substring(0, name.length() - COMPLETE.length())),
                        Files.getLastModifiedTime(mark));
            }
        } catch (IOException | DirectoryIteratorException none) {
            return List.of(); // before the first fetch
        }
        return since.keySet().stream()
                .sorted(Comparator.comparing(since::get).reversed())
                .toList();
    }

    /// Blocks until they are there, or it failed.
    /// @param target   the directory that becomes complete
    /// @param unneeded directories beside it that go then
    /// @param told     hears how far it is, as part of a sentence
    /// @return why it failed
    Optional<String> fetch(App app, Source source, Path target, List<Path> unneeded, Consumer<String> told)
            throws InterruptedException {
        log.info("downloading app files app={} from={} revision={}", app.id(), source.address(), source.revision());
        told.accept("downloading the app's files");
        Optional<String> failure;
        try (Errand errand = errands.begin((id, endpoint) -> spec(id, endpoint, app, source, target, unneeded))) {
            failure = follow(errand, told);
        } catch (LaunchException | IOException broken) {
            failure = Optional.of(String.valueOf(broken.getMessage()));
        }
        if (failure.isPresent()) log.warn("could not download app files app={} cause=\"{}\"", app.id(), failure.get());
        else log.info("app files downloaded app={} directory={}", app.id(), target);
        return failure;
    }

    private LaunchSpec spec(SessionId id, Endpoint endpoint, App app, Source source, Path target, List<Path> unneeded) {
        List<String> command = new ArrayList<>(List.of(
                "sh",
                launcher.directory(id).resolve("fetch").toString(),
                target.toString(),
                source.isArchive() ? "archive" : "git",
                source.address(),
                source.revision()));
        command.addAll(source.prepare());
        Map<String, String> environment = new HashMap<>(app.environment());
        Errands.proxies(System.getenv()).forEach(environment::putIfAbsent);
        return new LaunchSpec(
                id,
                Role.ITSELF.of(app.id().value()),
                command,
                environment,
                "",
                endpoint,
                Map.of(
                        "fetch",
                        SCRIPT,
                        "unneeded",
                        unneeded.stream().map(old -> mark(old) + "\n").collect(Collectors.joining())),
                LIMITS);
    }

    private Optional<String> follow(Errand errand, Consumer<String> told) throws IOException, InterruptedException {
        long began = System.nanoTime();
        while (errand.life() instanceof Life.Alive) {
            if (System.nanoTime() - began > MOST.toNanos())
                return Optional.of(
                        "the download timed out after " + MOST.toMinutes() + " min; last output: " + said(errand));
            told.accept("downloading the app's files: " + said(errand));
            Thread.sleep(LOOK_EVERY);
        }
        return errand.life() instanceof Life.Exited(var status) && status == 0
                ? Optional.empty()
                : Optional.of(shown(reason(lines(errand))));
    }

    /// Why it failed: git, R and pip say it first and then what follows from it.
    static String reason(List<String> all) {
        // what was said before was overcome
        int prepared =
                all.stream().map(line -> line.startsWith(PREPARING)).toList().lastIndexOf(true);
        List<String> lines = all.subList(prepared + 1 < all.size() ? prepared + 1 : 0, all.size());
        for (int i = 0; i < lines.size(); i++)
            if (REASON.matcher(lines.get(i)).lookingAt()) {
                boolean goesOn = i + 1 < lines.size() && lines.get(i + 1).startsWith(" ");
                return lines.get(i) + (goesOn ? " " + lines.get(i + 1).strip() : "");
            }
        return lines.getLast();
    }

    private static String said(Errand errand) throws IOException {
        return shown(lines(errand).getLast());
    }

    private static String shown(String line) {
        String clean = line.strip().replaceAll("\\p{Cntrl}", "?");
        return clean.length() > SAID_MOST ? clean.substring(0, SAID_MOST) + "…" : clean;
    }

    /// The last ones of its output; where git and others write how far they are again and again, each time counts as
    /// one.
    private static List<String> lines(Errand errand) throws IOException {
        ByteBuffer end = ByteBuffer.allocate(LAST_BYTES);
        try (FileChannel log = FileChannel.open(errand.log())) {
            log.read(end, Math.max(0, log.size() - LAST_BYTES));
        }
        List<String> lines = new String(end.array(), 0, end.position(), StandardCharsets.UTF_8)
                .lines()
                .filter(line -> !line.isBlank())
                .toList();
        return lines.isEmpty() ? List.of("no output yet") : lines;
    }

    private static final String SCRIPT = script();

    private static String script() {
        try (InputStream file = SourceFetcher.class.getResourceAsStream("/source/fetch")) {
            if (file == null) throw new IOException("resource not found");
            return new String(file.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException broken) {
            throw new UncheckedIOException("could not read Carrel's built-in download script", broken);
        }
    }
}
