package org.carrel.web.page;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.carrel.base.http.Handler;
import org.carrel.base.http.Routes;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.route.Destination;
import org.carrel.domain.session.SessionId;
import org.carrel.support.AccessMatrix;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks every portal page and toolbar route with every kind of credential and every combination of scopes.
class PageAccessTest {
    private static final Pattern DENIAL = Pattern.compile(
            "^401 |^302 .*/sign-in|^403 .*(portal pages require|Sign in and try again)", Pattern.DOTALL);

    @TempDir
    Path directory;

    @Test
    void every_page_admits_exactly_the_callers_that_its_rule_allows() throws Exception {
        try (PortalPagesFixture fixture = new PortalPagesFixture(directory)) {
            assertThat(AccessMatrix.check(fixture.pages::portal, pages(fixture, false), DENIAL.asPredicate()))
                    .as("the public pages")
                    .containsOnly(
                            "/web/*",
                            "/favicon.ico",
                            "/robots.txt",
                            "/sign-in",
                            "/sign-out",
                            "/invitation",
                            "/forgot-password",
                            "/reset-password",
                            "/sign-in/*",
                            "/sign-out/*",
                            "/frame/*");
        }
    }

    @Test
    void administration_pages_are_refused_to_other_users() throws Exception {
        try (PortalPagesFixture fixture = new PortalPagesFixture(directory)) {
            Routes routes = pages(fixture, true);
            assertThat(routes.rows()).extracting(Routes.Row::pattern).contains("/admin", "/audit", "/pools", "/people");
            AccessMatrix.check(
                    fixture.pages::portal, routes, DENIAL.asPredicate().or(it -> it.startsWith("403 ")));
        }
    }

    @Test
    void the_fixture_has_every_list_of_pages_that_a_feature_declares() throws Exception {
        String fixture = Files.readString(Path.of("src/test/java/org/carrel/web/page/PortalPagesFixture.java"));
        List<String> classes = new ArrayList<>();
        try (Stream<Path> files = Files.walk(Path.of("src/main/java/org/carrel/feature"))) {
            for (Path file : files.filter(Files::isRegularFile).toList())
                if (Files.readString(file).contains("PageRoutes."))
                    classes.add(file.getFileName().toString().replace(".java", ""));
        }
        assertThat(classes)
                .isNotEmpty()
                .filteredOn(name -> !fixture.contains("new " + name + "(") && !fixture.contains(name + ".pages("))
                .as("the classes whose pages are missing from PortalPagesFixture")
                .isEmpty();
    }

    @Test
    void every_toolbar_route_admits_exactly_the_callers_that_its_rule_allows() throws Exception {
        try (PortalPagesFixture fixture = new PortalPagesFixture(directory)) {
            SessionId id = fixture.readySession("ada").id();
            Handler toolbar = request -> fixture.pages.sessionResource(
                    request, beside(id, request.head().path()));
            assertThat(AccessMatrix.check(toolbar, fixture.pages.routes(beside(id, "/")), DENIAL.asPredicate()))
                    .as("the public routes")
                    .containsOnly("/enter", "/clear", "/handover", "*");
        }
    }

    private static Destination.SessionResource beside(SessionId id, String path) {
        return new Destination.SessionResource(id, "", true, path);
    }

    private static Routes pages(PortalPagesFixture fixture, boolean administration) {
        Routes all = fixture.pages.routes();
        return new Routes(
                all.rows().stream()
                        .filter(row -> (row.rule() == AccessRule.ADMIN_PAGE) == administration)
                        .toList(),
                all.refuser());
    }
}
