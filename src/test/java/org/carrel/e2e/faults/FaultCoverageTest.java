package org.carrel.e2e.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.carrel.base.http.Routes;
import org.carrel.compatibility.CommandFacts;
import org.carrel.feature.publishing.connect.ConnectRoutes;
import org.carrel.web.page.PortalPagesFixture;
import org.carrel.web.rest.RestApiFixture;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Keeps a feature from being added without a decision about how `random-faults` tests it (ADR 96).
///
/// An operation is a command, or a route that accepts more than GET and HEAD. `ServerInterfacesTest` and
/// `PageAccessTest` ensure that the fixtures have the same routes as a real server.
class FaultCoverageTest {
    private static final Path EXEMPTIONS = Path.of("src/test/resources/faults/exemptions.txt");
    /// The operations that every run uses outside of its random actions.
    private static final List<String> FIXED_STEPS =
            List.of("carrel up", "carrel backup", "beginBackup", "carrel restore", "POST /__api__/v1/content");

    private static final Set<String> operations = new TreeSet<>();
    private static final Set<String> performed = new TreeSet<>(FIXED_STEPS);
    private static final List<String> exempt = new ArrayList<>();

    @BeforeAll
    static void collect(@TempDir Path directory) throws Exception {
        operations.addAll(CommandFacts.names(directory));
        for (var route : new RestApiFixture().api.routes())
            if (!route.method().equals("GET")) operations.add(route.id());
        for (String route : ConnectRoutes.all()) if (!route.startsWith("GET ")) operations.add(route);
        try (PortalPagesFixture portal = new PortalPagesFixture(directory)) {
            addForms("page ", portal.pageRoutes());
            addForms("toolbar ", portal.toolbarRoutes());
        }
        for (Action action : Action.values()) if (action.weight > 0) performed.addAll(action.operations);
        for (String paragraph : Files.readString(EXEMPTIONS).split("\n\n")) {
            assertThat(paragraph).as("exemptions start with their reason").matches("(?s)# \\S.*");
            paragraph.lines().filter(line -> !line.startsWith("#")).forEach(exempt::add);
        }
    }

    private static void addForms(String prefix, Routes routes) {
        for (Routes.Row row : routes.rows())
            if (!Routes.READ.contains(row.methods())) operations.add(prefix + row.pattern());
    }

    @Test
    void every_operation_is_performed_under_faults_or_exempt() {
        assertThat(operations)
                .filteredOn(it -> !performed.contains(it) && !exempt.contains(it))
                .as("operations that need a constant in Action, or a reason in %s", EXEMPTIONS)
                .isEmpty();
    }

    @Test
    void actions_and_exemptions_name_only_operations_that_exist() {
        assertThat(Stream.concat(performed.stream(), exempt.stream()))
                .filteredOn(it -> !operations.contains(it))
                .isEmpty();
    }

    @Test
    void no_exemption_is_superfluous() {
        assertThat(exempt).doesNotHaveDuplicates().doesNotContainAnyElementsOf(performed);
    }
}
