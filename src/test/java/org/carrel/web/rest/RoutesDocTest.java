package org.carrel.web.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.support.ReferencePage.code;
import static org.carrel.support.ReferencePage.escape;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.domain.access.AccessRule;
import org.carrel.support.ReferencePage;
import org.junit.jupiter.api.Test;

/// Checks that the route reference is current. With `-Dcarrel.update-guide=true`, it rewrites the page.
/// `ServerInterfacesTest` ensures that the fixture has the same routes as a real server.
class RoutesDocTest {
    private static final String INTRODUCTION = """
        This page lists every route of the REST API. For authentication, common errors and examples, see [REST API and monitoring](rest.md).
        Your server describes the fields of all requests and responses at `/api/v1/openapi.json`.

        *Access* names the credential that a route requires, such as a token's [scope](security.md#tokens). You also need permission for the session, item or course in the request.
        """;

    private final List<Route> routes = new RestApiFixture().api.routes();

    @Test
    void the_reference_is_current() throws IOException {
        Map<String, List<Route>> sections = routes.stream()
                .sorted(Comparator.comparing((Route route) -> route.path().text())
                        .thenComparing(Route::method))
                .collect(Collectors.groupingBy(RoutesDocTest::section, TreeMap::new, Collectors.toList()));
        ReferencePage page = new ReferencePage("REST route reference");
        page.add(INTRODUCTION);
        page.addIndex(sections.keySet());
        sections.forEach((name, members) -> {
            page.add("## " + code(name));
            members.forEach(route -> addRoute(page, route));
        });
        page.assertIsStoredAs("routes.md");
    }

    @Test
    void every_route_has_a_summary() {
        assertThat(routes).filteredOn(route -> route.summary().isBlank()).isEmpty();
    }

    /// Returns the first name in the path after the version.
    private static String section(Route route) {
        return route.path().text().replaceFirst("^(/api/v1)?/", "").split("[/.]", 2)[0];
    }

    private static void addRoute(ReferencePage page, Route route) {
        page.add("### " + code(route.method() + " " + route.path().text()));
        page.add(escape(route.summary()));
        List<String> facts = new ArrayList<>(List.of("Access: " + credential(route.access())));
        for (Route.Parameter parameter : route.parameters())
            facts.add("Query " + code(parameter.name()) + ": " + parameter.description());
        route.requestBody().ifPresent(type -> facts.add("JSON body: " + fields(type)));
        route.fileMediaType().ifPresent(type -> facts.add("Body: " + code(type)));
        for (Route.Outcome outcome : route.answers().stream()
                .sorted(Comparator.comparingInt(Route.Outcome::status))
                .toList()) {
            String type = outcome.shape().mediaType();
            String format = type.isEmpty() || type.endsWith("json") ? "" : " (" + code(type) + ")";
            facts.add("Status " + outcome.status() + format + ": " + outcome.description());
        }
        if (route.batchConcurrency() > 0) facts.add("Works in a [batch](rest.md#many-rows-in-one-request)");
        page.add(facts.stream().map(fact -> "* " + escape(fact)).collect(Collectors.joining("\n")));
    }

    private static String fields(Class<?> type) {
        return Stream.of(type.getRecordComponents())
                .map(field -> code(field.getName()))
                .collect(Collectors.joining(", "));
    }

    private static String credential(AccessRule rule) {
        return switch (rule) {
            case ANYONE -> "no token needed";
            case USE -> "scope `use` or `admin`";
            case USE_OR_PUBLISH -> "scope `use`, `publish` or `admin`";
            case ADMIN -> "scope `admin`";
            case PAGE -> "scope `use`";
            case ADMIN_PAGE -> "scopes `use` and `admin`";
            case PASSWORD -> "your password";
            case PASSWORD_OR_SOCKET -> "your password, or the local socket";
            case ADMIN_PASSWORD -> "an administrator's password, or the local socket";
            case LOCAL_SOCKET -> "the local socket only";
            case PUBLISH -> "scope `publish`, your password, or the local socket";
            case PUBLISH_TOKEN, WRITE_PIN, CONTENT, SESSION, METRICS, NODES, NODES_OR_LISTED_NETWORK, POOL ->
                throw new IllegalArgumentException("add a description of the access rule " + rule);
        };
    }
}
