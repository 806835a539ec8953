package org.carrel.support.tier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.carrel.domain.Require;
import org.carrel.tools.simulator.SeedSearch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.opentest4j.TestAbortedException;

class DeterministicSearchTest {
    @TempDir
    Path directory;

    private final AtomicInteger runs = new AtomicInteger();

    private DeterministicSearch search(String inputs, Class<?> entryPoint) {
        return new DeterministicSearch(directory.resolve("passed"), inputs, List.of(entryPoint));
    }

    @Test
    void a_search_that_has_passed_runs_again_only_with_other_inputs_or_other_code() throws Exception {
        search("10 seeds", Require.class).runIfChanged(runs::incrementAndGet);
        assertThatThrownBy(() -> search("10 seeds", Require.class).runIfChanged(runs::incrementAndGet))
                .isInstanceOf(TestAbortedException.class);
        assertThat(runs).hasValue(1);

        search("11 seeds", Require.class).runIfChanged(runs::incrementAndGet);
        search("11 seeds", SeedSearch.class).runIfChanged(runs::incrementAndGet);
        assertThat(runs).hasValue(3);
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
