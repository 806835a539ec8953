package org.carrel.feature.publishing.build;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.carrel.feature.publishing.service.PublishRefusal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The versions of R, Python and Quarto that sessions find here: on their path, and in `/opt`. They are looked for at
/// each question, so that a new one needs no restart; each program is asked about itself once.
final class MachineTools {
    /// as sessions have it
    static final List<String> PATH = List.of("/usr/local/bin", "/usr/bin", "/bin");

    static final Comparator<InstalledTool> NO_PREFERENCE = (_, _) -> 0;

    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final Pattern VERSION = Pattern.compile("[0-9]+\\.[0-9]+[0-9a-z.]{0,16}");
    private static final Logger log = LoggerFactory.getLogger(MachineTools.class);

    private final List<Path> path;
    private final Path opt;
    private final Map<Edition, InstalledTool> known = new ConcurrentHashMap<>();

    private record Edition(Path program, long modified) {}

    MachineTools(List<Path> path, Path opt) {
        this.path = path;
        this.opt = opt;
    }

    static MachineTools ofThisMachine() {
        return new MachineTools(PATH.stream().map(Path::of).toList(), Path.of("/opt"));
    }

    void require(String program) throws PublishRefusal {
        if (path.stream().noneMatch(place -> Files.isExecutable(place.resolve(program))))
            throw new PublishRefusal(
                    400, program + " is not installed; ask an administrator to run: apt-get install " + program);
    }

    /// @throws PublishRefusal which says what there is
    InstalledTool choose(Tool tool, VersionWish wish) throws PublishRefusal, InterruptedException {
        return choose(tool, wish, NO_PREFERENCE);
    }

    /// @param preference counts less than the publisher's minor version, and more than the rest of the version number
    InstalledTool choose(Tool tool, VersionWish wish, Comparator<InstalledTool> preference)
            throws PublishRefusal, InterruptedException {
        List<InstalledTool> all = all(tool);
        List<Dotted> versions = all.stream().map(InstalledTool::version).toList();
        String wanted = wish.requires().isEmpty() ? wish.madeWith() : wish.requires();
        Comparator<Dotted> order = Comparator.comparing((Dotted version) -> !wish.isSameMinorVersion(version))
                .thenComparing(version -> all.get(versions.indexOf(version)), preference);
        List<Dotted> ranked =
                versions.stream().distinct().filter(wish::allows).sorted(order).toList();
        return wish.choose(ranked.stream()
                        .takeWhile(version -> order.compare(version, ranked.getFirst()) == 0)
                        .toList())
                .map(chosen -> all.get(versions.indexOf(chosen)))
                .orElseThrow(() -> new PublishRefusal(400, tool.lacking(wanted, versions)));
    }

    private List<InstalledTool> all(Tool tool) throws InterruptedException {
        List<InstalledTool> all = new ArrayList<>();
        for (Path place : places(tool)) {
            Path program = place.resolve(tool.programs().getFirst());
            if (!Files.isExecutable(program)) continue;
            try {
                Edition edition =
                        new Edition(program.toRealPath(), program.toFile().lastModified());
                InstalledTool found = known.get(edition);
                if (found == null) found = ask(tool, program);
                known.put(edition, found);
                all.add(found);
            } catch (IOException broken) {
                log.warn(
                        "a program on this node cannot be used to build or"
                                + " run published apps program={} cause=\"{}\"",
                        program,
                        broken.getMessage());
            }
        }
        return all;
    }

    private List<Path> places(Tool tool) {
        File[] versions = opt.resolve(tool.directory()).toFile().listFiles();
        Stream<Path> beside = Stream.of(versions == null ? new File[0] : versions)
                .sorted(Comparator.comparing((File it) -> new Dotted(it.getName()))
                        .reversed())
                .map(it -> it.toPath().resolve("bin"));
        return Stream.concat(path.stream(), beside).toList();
    }

    /// It is the machine's own program, and reads nothing of a publisher's.
    private static InstalledTool ask(Tool tool, Path program) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(
                        Stream.concat(Stream.of(program.toString()), tool.question().stream())
                                .toList())
                .directory(new File("/"))
                .redirectInput(new File("/dev/null"))
                .redirectError(ProcessBuilder.Redirect.DISCARD);
        builder.environment().clear();
        // sessions don't see the packages in this user's home
        builder.environment().putAll(Map.of("PATH", String.join(":", PATH), "HOME", "/nonexistent"));
        Process process = builder.start();
        try {
            if (!process.waitFor(PATIENCE)) throw new IOException("no response within " + PATIENCE.toSeconds() + " s");
            List<String> lines = process.inputReader().lines().toList();
            if (lines.isEmpty() || !VERSION.matcher(lines.getFirst()).matches())
                throw new IOException("the program did not report its version");
            return new InstalledTool(
                    tool,
                    program,
                    new Dotted(lines.getFirst()),
                    lines.stream().skip(1).map(Path::of).toList());
        } finally {
            process.destroyForcibly();
        }
    }
}
