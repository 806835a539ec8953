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
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.carrel.base.child.ChildProgram;
import org.carrel.feature.publishing.service.PublishRefusal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds the installations of R, Python and Quarto on the sessions' `PATH` and in `/opt`. The search runs on every
/// call, so Carrel finds a new installation without being restarted. Each executable is queried for its version only
/// once.
final class MachineTools {
    /// The search path of sessions.
    static final List<String> PATH = List.of("/usr/local/bin", "/usr/bin", "/bin");

    static final Comparator<InstalledTool> NO_PREFERENCE = (_, _) -> 0;

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Pattern VERSION = Pattern.compile("[0-9]+\\.[0-9]+[0-9a-z.]{0,16}");
    private static final Logger log = LoggerFactory.getLogger(MachineTools.class);

    private final List<Path> path;
    private final Path opt;
    private final Map<CacheKey, InstalledTool> known = new ConcurrentHashMap<>();

    private record CacheKey(Path program, long modified) {}

    MachineTools(List<Path> path, Path opt) {
        this.path = path;
        this.opt = opt;
    }

    static MachineTools ofThisMachine() {
        return new MachineTools(PATH.stream().map(Path::of).toList(), Path.of("/opt"));
    }

    void require(String program) throws PublishRefusal {
        if (path.stream().noneMatch(directory -> Files.isExecutable(directory.resolve(program))))
            throw PublishRefusal.badRequest(
                    program + " is not installed; ask an administrator to run: apt-get install " + program);
    }

    /// @throws PublishRefusal if no version is suitable; the message lists the installed versions
    InstalledTool choose(Tool tool, VersionRequirement wish) throws PublishRefusal, InterruptedException {
        return choose(tool, wish, NO_PREFERENCE);
    }

    /// Selects an installation of the tool. The criteria, from most to least important, are:
    /// * the same minor version as the publisher used
    /// * the order given by `preference`
    /// * the rest of the version number
    InstalledTool choose(Tool tool, VersionRequirement wish, Comparator<InstalledTool> preference)
            throws PublishRefusal, InterruptedException {
        List<InstalledTool> all = all(tool);
        List<DottedVersion> versions = all.stream().map(InstalledTool::version).toList();
        String wanted = wish.requires().isEmpty() ? wish.madeWith() : wish.requires();
        Comparator<DottedVersion> order = Comparator.comparing(
                        (DottedVersion version) -> !wish.isSameMinorVersion(version))
                .thenComparing(version -> all.get(versions.indexOf(version)), preference);
        List<DottedVersion> ranked =
                versions.stream().distinct().filter(wish::allows).sorted(order).toList();
        return wish.choose(ranked.stream()
                        .takeWhile(version -> order.compare(version, ranked.getFirst()) == 0)
                        .toList())
                .map(chosen -> all.get(versions.indexOf(chosen)))
                .orElseThrow(() -> PublishRefusal.badRequest(tool.missingVersionMessage(wanted, versions)));
    }

    /// Returns the installation that a session finds on its `PATH`.
    Optional<InstalledTool> onPath(Tool tool) throws InterruptedException {
        return all(tool).stream()
                .filter(it -> path.contains(it.program().getParent()))
                .findFirst();
    }

    List<InstalledTool> all(Tool tool) throws InterruptedException {
        List<InstalledTool> all = new ArrayList<>();
        for (Path directory : searchDirectories(tool)) {
            Path program = directory.resolve(tool.programs().getFirst());
            if (!Files.isExecutable(program)) continue;
            try {
                CacheKey key =
                        new CacheKey(program.toRealPath(), program.toFile().lastModified());
                InstalledTool found = known.get(key);
                if (found == null) found = inspect(tool, program);
                known.put(key, found);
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

    private List<Path> searchDirectories(Tool tool) {
        File[] versions = opt.resolve(tool.directory()).toFile().listFiles();
        Stream<Path> optDirectories = Stream.of(versions == null ? new File[0] : versions)
                .sorted(Comparator.comparing((File it) -> new DottedVersion(it.getName()))
                        .reversed())
                .map(it -> it.toPath().resolve("bin"));
        return Stream.concat(path.stream(), optDirectories).toList();
    }

    /// Runs a tool to get its version and library directories. The tool needs no isolation here, because it is a
    /// system program and reads no uploaded files.
    private static InstalledTool inspect(Tool tool, Path program) throws IOException, InterruptedException {
        List<String> lines = output(program, tool.versionArguments());
        if (lines.isEmpty() || !VERSION.matcher(lines.getFirst()).matches())
            throw new IOException("the program did not report its version");
        List<Path> libraries = lines.stream().skip(1).map(Path::of).toList();
        return new InstalledTool(tool, program, new DottedVersion(lines.getFirst()), libraries);
    }

    /// Runs a tool that prints only a few lines, and returns them.
    static List<String> output(Path program, List<String> arguments) throws IOException, InterruptedException {
        List<String> command =
                Stream.concat(Stream.of(program.toString()), arguments.stream()).toList();
        return ChildProgram.isolated(command)
                .variable("PATH", String.join(":", PATH))
                // Hide the packages in Carrel's own home directory, because sessions cannot see them.
                .variable("HOME", "/nonexistent")
                .run(TIMEOUT)
                .output()
                .lines()
                .toList();
    }
}
