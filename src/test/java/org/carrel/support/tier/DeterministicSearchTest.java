package org.carrel.support.tier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.carrel.domain.Require;
import org.carrel.tools.simulator.SeedSearch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.opentest4j.TestAbortedException;

class DeterministicSearchTest {
    @TempDir
    Path directory;

    private DeterministicSearch search(String inputs, Class<?> entryPoint) {
        return new DeterministicSearch(directory.resolve("passed"), inputs, List.of(entryPoint));
    }

    /// Catches the skip, which would otherwise skip this test instead of failing it.
    private boolean runs(DeterministicSearch search) throws Exception {
        AtomicBoolean hasRun = new AtomicBoolean();
        try {
            search.runIfChanged(() -> hasRun.set(true));
        } catch (TestAbortedException skipped) {
            return false;
        }
        return hasRun.get();
    }

    @Test
    void a_search_that_has_passed_runs_again_only_with_other_inputs_or_other_code() throws Exception {
        assertThat(runs(search("10 seeds", Require.class))).isTrue();
        assertThat(runs(search("10 seeds", Require.class))).isFalse();
        assertThat(runs(search("11 seeds", Require.class))).isTrue();
        assertThat(runs(search("11 seeds", SeedSearch.class))).isTrue();
    }

    @Test
    void a_search_that_fails_is_not_recorded() {
        assertThatThrownBy(() -> search("10 seeds", Require.class).runIfChanged(() -> {
                    throw new AssertionError("a violation");
                }))
                .hasMessage("a violation");
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void the_digest_covers_the_classes_that_are_used_indirectly_and_no_others() throws Exception {
        assertThat(search("", SeedSearch.class).reachableClasses().keySet())
                .contains("org/carrel/domain/node/SessionTransitions", "org/carrel/domain/Require")
                .noneMatch(name -> name.startsWith("org/carrel/web/"));
    }
}
