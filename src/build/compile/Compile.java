import java.io.IOException;
import java.lang.classfile.ClassModel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/// Compiles the sources that have changed, and those that depend on a changed signature (ADR 130).
///
/// Usage, in the root of a checkout: `Compile PROGRAM_LIBRARIES [TEST_LIBRARIES]`. Each argument is a class path. The
/// tests are compiled only if their libraries are given. The exit status is 1 after a compiler error.
final class Compile {
    /// Warnings are the business of `./carrel check-sources`.
    private static final List<String> OPTIONS =
            List.of("-g", "-parameters", "-proc:none", "-nowarn", "-Xpkginfo:always", "-encoding", "UTF-8");

    /// New classes wait here until the sources that depend on them are marked as outdated. An interrupted or failed run
    /// therefore never forgets a dependent.
    private static final Path STAGE = Path.of("target/compiling");

    /// javac uses one core, so a first build is split. Each part repeats some of the others' work.
    private static final int MAX_COMPILERS = 4;

    private static final long COMPILER_HEAP_BYTES = 512L << 20;
    private static final int MIN_PARALLEL_SOURCES = 500;

    private final SourceSet program = new SourceSet(Path.of("src/main/java"), Path.of("target/classes"));
    private final SourceSet tests = new SourceSet(Path.of("src/test/java"), Path.of("target/test-classes"));

    private Compile() throws IOException {}

    public static void main(String[] arguments) throws IOException {
        Compile build = new Compile();
        build.compile(build.program, arguments[0]);
        Resources.mirror(List.of(Path.of("src/main/resources"), Path.of("target/generated")), build.program.output());
        if (arguments.length == 1) return;
        build.compile(build.tests, build.program.output() + ":" + arguments[1]);
        Resources.mirror(List.of(Path.of("src/test/resources")), build.tests.output());
    }

    private void compile(SourceSet set, String libraries) throws IOException {
        if (set.forgetUnlessBuiltWith(Runtime.version() + " " + OPTIONS + " " + libraries)) tests.forgetAll();
        List<Path> removed = set.removedSources();
        markDependents(set, topLevelNames(removed), List.of());
        set.remove(removed);
        for (Map<Path, String> outdated = set.outdatedSources();
                !outdated.isEmpty();
                outdated = set.outdatedSources()) {
            List<Path> sources = List.copyOf(outdated.keySet());
            boolean isFirstBuild = set.isEmpty();
            javac(set, sources, libraries);
            ClassFiles staged = new ClassFiles(STAGE);
            // The first build of the program has made the tests forget their classes too.
            if (!isFirstBuild) markDependents(set, changedSignatures(set, sources, staged), sources);
            set.remove(sources);
            moveInto(set.output());
            set.record(outdated);
        }
    }

    private static void javac(SourceSet set, List<Path> sources, String libraries) throws IOException {
        System.out.println("compiling " + sources.size() + " of the files in " + set.sources());
        Resources.deleteTree(STAGE);
        Files.createDirectories(STAGE);
        int parts = set.isEmpty() && sources.size() >= MIN_PARALLEL_SOURCES ? affordableCompilers() : 1;
        // Each part reads the declarations of the others from their sources. A single part uses only classes, and an
        // empty source path keeps javac from looking for sources among the libraries.
        Path sourcePath = parts > 1 ? set.sources() : STAGE;
        List<String> options = new ArrayList<>(OPTIONS);
        options.addAll(List.of("-d", STAGE.toString(), "-cp", set.output() + ":" + libraries));
        options.addAll(List.of("-sourcepath", sourcePath.toString(), "-implicit:none"));
        long failures = sources.stream()
                .map(source -> set.sources().resolve(source).toString())
                .gather(Gatherers.windowFixed(Math.ceilDiv(sources.size(), parts)))
                .map(part -> Stream.concat(options.stream(), part.stream()).toArray(String[]::new))
                .gather(Gatherers.mapConcurrent(
                        parts, arguments -> ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments)))
                .filter(status -> status != 0)
                .count();
        if (failures > 0) System.exit(1);
    }

    private static int affordableCompilers() {
        Runtime machine = Runtime.getRuntime();
        long fitting = Math.min(machine.availableProcessors(), machine.maxMemory() / COMPILER_HEAP_BYTES);
        return Math.clamp(fitting, 1, MAX_COMPILERS);
    }

    private static Set<String> changedSignatures(SourceSet set, List<Path> sources, ClassFiles staged)
            throws IOException {
        ClassFiles current = new ClassFiles(set.output());
        List<Path> changed = new ArrayList<>();
        for (Path source : sources)
            if (!Signatures.of(current.modelsOf(source)).equals(Signatures.of(staged.modelsOf(source))))
                changed.add(source);
        return topLevelNames(changed);
    }

    /// Marks every source that mentions one of the types, in its text or in its classes, as outdated. A subtype passes
    /// on the members that it inherits, so its name counts as changed too.
    /// @param current the sources of `origin` that were just compiled against the changed types
    private void markDependents(SourceSet origin, Set<String> types, List<Path> current) throws IOException {
        Set<String> known = new HashSet<>(types);
        for (Set<String> changed = types; !changed.isEmpty(); ) {
            Set<String> subtypes = new HashSet<>();
            for (SourceSet set : origin == program ? List.of(program, tests) : List.of(tests)) {
                ClassFiles classes = new ClassFiles(set.output());
                List<Path> dependents = mentioning(changed, set, classes);
                for (Path source : dependents)
                    for (ClassModel type : classes.modelsOf(source))
                        if (Signatures.inheritsFrom(type, changed)) subtypes.add(topLevelName(source));
                if (set == origin) dependents.removeAll(Set.copyOf(current));
                set.markOutdated(dependents);
            }
            subtypes.removeAll(known);
            known.addAll(subtypes);
            changed = subtypes;
        }
    }

    private static List<Path> mentioning(Set<String> names, SourceSet set, ClassFiles classes) throws IOException {
        List<Path> found = new ArrayList<>();
        for (Path source : set.compiledSources()) {
            // Only the text names the owner of an inlined constant, and only the classes name the type of a `var`.
            List<Path> files = new ArrayList<>(List.of(set.sources().resolve(source)));
            files.addAll(classes.filesOf(source));
            for (Path file : files)
                if (Files.exists(file) && mentions(Files.readAllBytes(file), names)) {
                    found.add(source);
                    break;
                }
        }
        return found;
    }

    private static boolean mentions(byte[] content, Set<String> names) {
        int start = 0;
        for (int end = 0; end <= content.length; end++) {
            if (end < content.length && isLetterOrDigit(content[end])) continue;
            if (end > start
                    && content[start] <= 'Z'
                    && names.contains(new String(content, start, end - start, StandardCharsets.ISO_8859_1)))
                return true;
            start = end + 1;
        }
        return false;
    }

    private static boolean isLetterOrDigit(byte next) {
        return (next >= 'a' && next <= 'z') || (next >= 'A' && next <= 'Z') || (next >= '0' && next <= '9');
    }

    private static Set<String> topLevelNames(List<Path> sources) {
        return Set.copyOf(sources.stream().map(Compile::topLevelName).toList());
    }

    private static String topLevelName(Path source) {
        return source.getFileName().toString().replace(".java", "");
    }

    private static void moveInto(Path output) throws IOException {
        try (Stream<Path> all = Files.walk(STAGE)) {
            for (Path file : all.toList()) {
                Path target = output.resolve(STAGE.relativize(file));
                if (Files.isDirectory(file)) Files.createDirectories(target);
                else Files.move(file, target, StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }
}
