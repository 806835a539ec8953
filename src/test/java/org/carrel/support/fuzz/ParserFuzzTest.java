package org.carrel.support.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/// Replays the corpus of each parser, and searches for new faults in the scenario `fuzz`. See ADR 97.
class ParserFuzzTest {
    @ParameterizedTest
    @EnumSource
    void accepts_its_seeds(FuzzedParser parser) throws Exception {
        assertThat(parser.seeds()).isNotEmpty();
        for (byte[] seed : parser.seeds())
            assertThat(parser.run(seed)).as(HexFormat.of().formatHex(seed)).isTrue();
    }

    @ParameterizedTest
    @MethodSource("regressions")
    void handles_an_input_that_once_revealed_a_fault(FuzzedParser parser, Path input) throws Exception {
        parser.run(Files.readAllBytes(input));
    }

    @ParameterizedTest
    @MethodSource("selectedParsers")
    @LongScenario("fuzz")
    @Timeout(value = 1, unit = TimeUnit.DAYS)
    void a_search_reaches_new_code_and_finds_no_fault(FuzzedParser parser, @TempDir Path corpus) throws Exception {
        FuzzSearch.Result result =
                FuzzSearch.run(parser, Duration.ofSeconds(Long.getLong("carrel.seconds", 600)), corpus);
        System.out.println(parser.id() + ": " + result);
        assertThat(result.edges())
                .as("covered edges, which grow only if Jazzer can instrument the classes")
                .isGreaterThan(result.seedEdges());
    }

    static List<Arguments> regressions() throws IOException {
        List<Arguments> all = new ArrayList<>();
        for (FuzzedParser parser : FuzzedParser.values())
            for (Path input : parser.regressions()) all.add(Arguments.of(parser, input));
        return all;
    }

    static Stream<FuzzedParser> selectedParsers() {
        String ids = System.getProperty("carrel.parsers", "all");
        return ids.equals("all")
                ? Stream.of(FuzzedParser.values())
                : Stream.of(ids.split(",")).map(FuzzedParser::of);
    }
}
