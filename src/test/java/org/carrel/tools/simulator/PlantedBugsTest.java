package org.carrel.tools.simulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.carrel.domain.content.ContentSimulation;
import org.carrel.support.tier.DeterministicSearch;
import org.carrel.tools.simulator.state.StateSimulatorTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Verifies that the simulators detect bugs. Each planted bug is applied to a copy of the program and must be found by
/// the seed that its patch names. The slower script `src/test/sim/mutants/run` searches for the first seed that finds
/// each bug.
class PlantedBugsTest {
    private static final Path PATCHES = Path.of("src", "test", "sim", "mutants");
    private static final int MIN_BUGS = 33;

    @Test
    @Tag("slow")
    void every_planted_bug_is_found(@TempDir Path scratch) throws Exception {
        List<PlantedBug> bugs = bugs(PATCHES);
        assertThat(bugs).hasSizeGreaterThanOrEqualTo(MIN_BUGS);
        // The tests of the simulators run the same seeds, which shows that these seeds pass without the bug.
        assertThat(bugs).allMatch(bug -> bug.seed() <= SimulatorTest.SEEDS);
        assertFoundIfChanged("planted-bugs", bugs, scratch);
    }

    @Test
    @Tag("slow")
    void every_planted_bug_in_shared_state_and_homes_is_found(@TempDir Path scratch) throws Exception {
        List<PlantedBug> bugs = bugs(PATCHES.resolve("state"));
        assertThat(bugs).hasSizeGreaterThanOrEqualTo(7).allMatch(bug -> bug.seed() <= StateSimulatorTest.SEEDS);
        assertFoundIfChanged("planted-state-bugs", bugs, scratch);
    }

    @Test
    @Tag("slow")
    void every_planted_bug_in_shared_content_is_found(@TempDir Path scratch) throws Exception {
        List<PlantedBug> bugs = bugs(PATCHES.resolve("content"));
        assertThat(bugs).hasSizeGreaterThanOrEqualTo(5).allMatch(bug -> bug.seed() <= ContentSimulation.SEEDS);
        assertFoundIfChanged("planted-content-bugs", bugs, scratch);
    }

    /// `./carrel test --long random-faults planted=all` shows that these bugs are found.
    @Test
    @Tag("slow")
    void every_planted_bug_for_random_faults_still_compiles(@TempDir Path scratch) throws Exception {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(PATCHES.resolve("faults"), "*.patch")) {
            for (Path file : files) PlantedBug.requireCompiles(file, scratch.resolve(file.getFileName()));
        }
    }

    private static void assertFoundIfChanged(String name, List<PlantedBug> bugs, Path scratch) throws Exception {
        List<String> patches = bugs.stream().map(PlantedBug::patch).sorted().toList();
        DeterministicSearch.named(
                        name, patches, bugs.stream().map(PlantedBug::simulator).toArray(Class<?>[]::new))
                .runIfChanged(() -> assertFound(bugs, scratch));
    }

    private static void assertFound(List<PlantedBug> bugs, Path scratch) {
        TreeMap<String, String> missed = new TreeMap<>();
        ConcurrentSkipListMap<String, Optional<String>> broken = new ConcurrentSkipListMap<>();
        bugs.parallelStream().forEach(bug -> broken.put(bug.name(), runWithBug(bug, scratch)));
        for (PlantedBug bug : bugs) {
            Optional<String> found = broken.get(bug.name()).filter(what -> what.startsWith(bug.rule() + ": "));
            if (found.isEmpty())
                missed.put(
                        bug.name(),
                        "seed " + bug.seed() + " should break " + bug.rule() + ", and it breaks "
                                + broken.get(bug.name()));
            System.out.println((found.isPresent() ? "found " : "NOT FOUND ") + bug.name() + " by seed " + bug.seed()
                    + ": " + broken.get(bug.name()).orElse("nothing broken"));
        }
        System.out.println(bugs.size() - missed.size() + " of " + bugs.size() + " planted bugs found");
        assertThat(missed).isEmpty();
    }

    @Test
    void a_patch_that_no_longer_applies_is_an_error() throws Exception {
        PlantedBug bug = bugs(PATCHES).getFirst();
        assertThatThrownBy(() -> bug.applied(bug.diffs().getFirst(), "class Other {}\n"))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("no longer applies");
    }

    private static Optional<String> runWithBug(PlantedBug bug, Path scratch) {
        try {
            return bug.brokenBy(Files.createDirectories(scratch.resolve(bug.name())));
        } catch (Exception failed) {
            throw new IllegalStateException(bug.name(), failed);
        }
    }

    private static List<PlantedBug> bugs(Path directory) throws Exception {
        List<PlantedBug> bugs = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*.patch")) {
            for (Path file : files) bugs.add(PlantedBug.read(file));
        }
        return bugs;
    }
}
