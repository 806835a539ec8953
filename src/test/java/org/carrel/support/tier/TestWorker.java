package org.carrel.support.tier;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/// One of the JVMs that `src/test/runner/run.sh` starts. The workers of a run have the same list of classes, and each
/// takes the next class that no other has taken. A class runs once, whatever its result.
///
/// The arguments are the [Lane], a tag expression (empty for all tests) and the patterns of a [TestSelection].
public final class TestWorker {
    private static final Path TEST_CLASSES = Path.of("target/test-classes");

    /// The kinds of classes, from the heaviest to the lightest. A worker takes the classes of its own lane first and
    /// then the lighter ones, because a long class at the end of a run would leave a core idle.
    enum Lane {
        FILLS_MACHINE("org/carrel/support/tier/FillsMachine;"),
        /// The fixtures that start real nodes are in the package `e2e`.
        NODES("org/carrel/e2e/"),
        BROWSER("com/microsoft/playwright/"),
        PLAIN("");

        private final String reference;

        Lane(String reference) {
            this.reference = reference;
        }

        /// Reads the class file as text, because loading every class would take each worker several seconds.
        static Lane of(String className) throws IOException {
            Path file = TEST_CLASSES.resolve(className.replace('.', '/') + ".class");
            String content = Files.readString(file, StandardCharsets.ISO_8859_1);
            return Stream.of(values())
                    .filter(lane -> content.contains(lane.reference))
                    .findFirst()
                    .orElseThrow();
        }

        List<String> select(List<String> classNames) throws IOException {
            Map<Lane, List<String>> byLane = new EnumMap<>(Lane.class);
            for (String name : classNames)
                byLane.computeIfAbsent(of(name), _ -> new ArrayList<>()).add(name);
            byLane.keySet().removeIf(lane -> lane.compareTo(this) < 0);
            return byLane.values().stream().flatMap(List::stream).toList();
        }
    }

    private final Path results = Path.of(Objects.requireNonNull(System.getProperty("carrel.results")));
    private final ClassLog log = new ClassLog();
    private final Launcher launcher;
    private final String tags;
    private final TestSelection selection;
    private boolean hasFailure;

    private TestWorker(Launcher launcher, String tags, TestSelection selection) {
        this.launcher = launcher;
        this.tags = tags;
        this.selection = selection;
    }

    /// Always exits, because tests can leave threads behind. The status is 1 after a failed test, so that
    /// the run fails even if the failure could not be recorded.
    public static void main(String[] arguments) {
        PrintStream errors = System.err;
        // An interrupted test does not stop its nodes, which are made to outlive their parent.
        Runtime.getRuntime().addShutdownHook(new Thread(TestWorker::stopChildren));
        try (LauncherSession session = LauncherFactory.openSession()) {
            TestWorker worker = new TestWorker(session.getLauncher(), arguments[1], TestSelection.parse(arguments[2]));
            worker.run(Lane.valueOf(arguments[0]));
            if (worker.hasFailure) System.exit(1);
        } catch (TestSelection.NoMatchException unknown) {
            errors.println(unknown.getMessage());
            System.exit(2);
        } catch (IOException | RuntimeException | Error failed) {
            failed.printStackTrace(errors);
            System.exit(1);
        }
        System.exit(0);
    }

    private static void stopChildren() {
        ProcessHandle.current().descendants().forEach(ProcessHandle::destroy);
    }

    private void run(Lane lane) throws IOException, TestSelection.NoMatchException {
        Path taken = Files.createDirectories(results.resolve("taken"));
        PrintStream output = new PrintStream(log, true, StandardCharsets.UTF_8);
        System.setOut(output);
        System.setErr(output);
        for (String name : lane.select(selection.classesIn(TEST_CLASSES))) {
            Path marker = taken.resolve(name);
            try {
                Files.createFile(marker);
            } catch (FileAlreadyExistsException byAnotherWorker) {
                continue;
            }
            runClass(name);
            Files.writeString(marker, "ended");
        }
    }

    private void runClass(String name) throws IOException {
        LauncherDiscoveryRequestBuilder request = LauncherDiscoveryRequestBuilder.request()
                .selectors(DiscoverySelectors.selectClass(name))
                .filters(selection.methodsOf(name));
        if (!tags.isEmpty()) request.filters(TagFilter.includeTags(tags));
        TestPlan plan = launcher.discover(request.build());
        if (!plan.containsTests()) return;
        log.switchTo(results.resolve("classes/" + name + "-output.txt"));
        SummaryGeneratingListener summary = new SummaryGeneratingListener();
        launcher.execute(plan, summary);
        hasFailure |= summary.getSummary().getTotalFailureCount() > 0;
        Thread.interrupted(); // A test's interrupt must not reach the next class.
    }
}
