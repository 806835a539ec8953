package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.carrel.base.json.Json;
import org.carrel.support.LocalCran;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Test;

/// The scenario `published-packages`: ten packages, one of them with C code, are installed once for three nodes. The
/// test prints how long each deployment took.
@Needs({Thing.ROOT, Thing.R})
@LongScenario("published-packages")
class PublishedPackagesTest {
    private static final List<String> TEN = List.of(
            "assertthat",
            "bitops",
            "clisymbols",
            "rprojroot",
            "here",
            "ini",
            "pkgconfig",
            "praise",
            "whisker",
            "zeallot");

    @Test
    void a_second_app_with_the_same_packages_installs_none_on_another_machine() throws Exception {
        try (LocalCran cran = new LocalCran(TEN.toArray(String[]::new));
                LocalCluster cluster = new LocalCluster(
                        "127.0.125.", 3, _ -> "", "publishing: {users: [ada], cran: \"" + cran.address() + "\"}\n")) {
            cran.raiseVersions();
            List<RunningCarrel> nodes = cluster.nodes();
            PublishClient client = PublishClient.of(nodes.getFirst(), "ada");
            String first = client.create("first");
            assertThat(timed("first deploy", client, first, cran))
                    .filteredOn(it -> it.startsWith("Installing "))
                    .hasSize(10);
            assertThat(timed("second deploy", client, first, cran))
                    .filteredOn(it -> it.endsWith("in the cache."))
                    .hasSize(10);
            PublishClient other = client.at(nodes.get(1));
            String second = other.create("second");
            other.permit(second, "admin", "viewer");
            assertThat(timed("second app", other, second, cran))
                    .anyMatch(line -> line.endsWith(" on n2."))
                    .filteredOn(line -> line.endsWith("in the cache."))
                    .hasSize(10);
            RunningCarrel third = nodes.getLast();
            String session =
                    third.startAt("n3", "admin", "second", "default").get("id").asText();
            assertThat(third.raw("admin", session, "GET", "/", "")).contains("second app 8");
        }
    }

    private static List<String> timed(String what, PublishClient client, String guid, LocalCran cran) throws Exception {
        Map<String, Object> packages = TEN.stream()
                .collect(Collectors.toMap(
                        name -> name,
                        name -> Map.of(
                                "Package",
                                name,
                                "Version",
                                cran.version(name),
                                "Source",
                                "Repository",
                                "Requirements",
                                name.equals("here") ? List.of("rprojroot") : List.of())));
        String app = TEN.stream().map(name -> "library(" + name + ")\n").collect(Collectors.joining())
                + "shiny::shinyApp(paste('" + what + "', bitAnd(12, 10)), function(input, output) NULL)\n";
        long startNanos = System.nanoTime();
        PublishClient.TaskResult ended = client.publish(
                guid,
                Map.of(
                        "manifest.json",
                        PublishClient.manifest("shiny"),
                        "renv.lock",
                        Json.text(Map.of("Packages", packages)),
                        "app.R",
                        app));
        System.out.printf("%s: %.1f s%n", what, (System.nanoTime() - startNanos) / 1e9);
        assertThat(ended.error()).as(String.join("\n", ended.lines())).isEmpty();
        return ended.lines();
    }
}
