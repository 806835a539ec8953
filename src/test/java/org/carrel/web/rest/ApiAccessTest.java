package org.carrel.web.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.util.regex.Pattern;
import org.carrel.api.ApiProtocol;
import org.carrel.base.http.Answer;
import org.carrel.domain.access.AccessRule;
import org.carrel.support.AccessMatrix;
import org.carrel.support.TestRequest;
import org.junit.jupiter.api.Test;

/// Checks every REST route with every kind of credential and every combination of scopes.
class ApiAccessTest {
    private static final Pattern DENIAL = Pattern.compile(
            "^40[13] .*(authentication required|this needs the scope|requires your user name and password)");

    private final RestApiFixture fixture = new RestApiFixture();

    @Test
    void every_route_admits_exactly_the_callers_that_its_rule_allows() throws Exception {
        for (Route route : fixture.api.routes()) {
            TestRequest request = TestRequest.of(
                            route.method(), route.path().text().replaceAll("\\{\\w+}", "x"))
                    .with(ApiProtocol.CSRF_HEADER, RestApiFixture.CSRF);
            AccessMatrix.check(fixture.api, request, route.access(), DENIAL.asPredicate());
        }
    }

    @Test
    void only_the_api_description_is_public() {
        assertThat(fixture.api.routes())
                .filteredOn(route -> route.access() == AccessRule.ANYONE)
                .extracting(Route::id)
                .containsExactly("openapi");
    }

    @Test
    void a_route_without_a_rule_cannot_be_built() {
        assertThatIllegalStateException()
                .isThrownBy(() -> Route.get("/api/v1/new", "new", "A new route").handledBy(_ -> Answer.empty(204)))
                .withMessageContaining("declares no access rule");
    }
}
