package org.carrel.support.tier;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.AnnotatedElement;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.Test;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.TestTag;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/// Verifies that every test runs in exactly one of three places: the default tier, the rest of the full tier, or a long
/// scenario. The tiers and scenarios are read from the scripts that run them.
class TiersTest {
    private static final Path RUNNER = Path.of("src/test/runner");
    private static final Pattern TIER = Pattern.compile("(?m)^(\\w+)_TAGS='(.+)'$");
    private static final Pattern SCENARIO = Pattern.compile("(?ms)^scenario_(\\w+)\\(\\) \\{(.*?)(?:; }|^})$");
    private static final Pattern JUNIT_CALL = Pattern.compile("\\bjunit ([\\w,]+)");

    private static final List<TestDescriptor> TESTS = new ArrayList<>();
    private static Map<String, PostDiscoveryFilter> tiers;
    /// For each scenario, the test classes that it runs.
    private static Map<String, List<String>> scenarios;

    @BeforeAll
    static void discover() throws IOException {
        tiers = TIER.matcher(Files.readString(RUNNER.resolve("run.sh")))
                .results()
                .collect(Collectors.toMap(found -> found.group(1), found -> TagFilter.includeTags(found.group(2))));
        scenarios = SCENARIO.matcher(Files.readString(RUNNER.resolve("scenarios.sh")))
                .results()
                .collect(Collectors.toMap(found -> found.group(1).replace('_', '-'), TiersTest::classesOf));
        LauncherFactory.create()
                .discover(LauncherDiscoveryRequestBuilder.request()
                        .selectors(DiscoverySelectors.selectClasspathRoots(Set.of(Path.of("target/test-classes"))))
                        .filters((PostDiscoveryFilter) found -> {
                            if (found.getSource().orElse(null) instanceof MethodSource) TESTS.add(found);
                            return FilterResult.included("collected");
                        })
                        .build());
        assertThat(TESTS).hasSizeGreaterThan(2_000);
    }

    @Test
    void every_test_runs_in_exactly_one_tier_or_scenario() {
        assertThat(TESTS.stream()
                        .filter(test -> placesOf(test).size() != 1)
                        .map(test -> name(test) + " runs in " + placesOf(test)))
                .isEmpty();
    }

    @Test
    void the_two_ci_steps_cover_the_full_tier_and_quick_tests_are_in_the_default_tier() {
        for (TestDescriptor test : TESTS) {
            assertThat(isIn("DEFAULT", test) || isIn("REST", test))
                    .as(name(test))
                    .isEqualTo(isIn("FULL", test));
            if (isIn("QUICK", test))
                assertThat(isIn("DEFAULT", test)).as(name(test)).isTrue();
        }
    }

    /// A disabled test would be counted in a tier but never run. Use `@Needs` or `@LongScenario` instead.
    @Test
    void no_test_is_switched_off_by_an_annotation() {
        assertThat(TESTS.stream()
                        .filter(test -> declarations(test)
                                .flatMap(element -> Stream.of(element.getAnnotations()))
                                .anyMatch(it -> it instanceof Disabled
                                        || it.annotationType().getSimpleName().startsWith("Enabled")))
                        .map(TiersTest::name))
                .isEmpty();
    }

    @Test
    void every_class_that_a_scenario_names_has_tests() {
        assertThat(scenarios.values().stream().flatMap(List::stream))
                .isNotEmpty()
                .isSubsetOf(TESTS.stream().map(TiersTest::className).toList());
    }

    /// A misspelled tag would put a slow test into the quick tier.
    @Test
    void only_known_tags_are_used() {
        assertThat(TESTS.stream().flatMap(test -> test.getTags().stream()).map(TestTag::getName))
                .isSubsetOf("real", "browser", "slow", "default", "long");
    }

    private static List<String> placesOf(TestDescriptor test) {
        List<String> places = new ArrayList<>();
        for (String tier : List.of("DEFAULT", "REST")) if (isIn(tier, test)) places.add(tier);
        scenarioOf(test)
                .filter(name -> scenarios.getOrDefault(name, List.of()).contains(className(test)))
                .ifPresent(places::add);
        return places;
    }

    /// The runner looks only at top-level classes whose name ends with `Test`, unless a scenario names the class.
    private static boolean isIn(String tier, TestDescriptor test) {
        return className(test).endsWith("Test")
                && !source(test).getJavaClass().isMemberClass()
                && tiers.get(tier).apply(test).included();
    }

    private static Optional<String> scenarioOf(TestDescriptor test) {
        return declarations(test)
                .flatMap(element -> AnnotationSupport.findAnnotation(element, LongScenario.class).stream())
                .map(LongScenario::value)
                .findFirst();
    }

    private static List<String> classesOf(MatchResult scenario) {
        return JUNIT_CALL
                .matcher(scenario.group(2))
                .results()
                .flatMap(call -> Stream.of(call.group(1).split(",")))
                .toList();
    }

    private static Stream<AnnotatedElement> declarations(TestDescriptor test) {
        return Stream.of(source(test).getJavaMethod(), source(test).getJavaClass());
    }

    private static String name(TestDescriptor test) {
        return className(test) + "#" + source(test).getMethodName();
    }

    private static String className(TestDescriptor test) {
        return source(test).getJavaClass().getSimpleName();
    }

    private static MethodSource source(TestDescriptor test) {
        return (MethodSource) test.getSource().orElseThrow();
    }
}
