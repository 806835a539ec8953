package org.carrel.web.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.util.regex.Pattern;
import org.carrel.web.api.ApiWords;
import org.carrel.domain.access.AccessRule;
import org.carrel.base.http.Answer;
import org.carrel.support.AccessMatrix;
import org.carrel.support.TestRequest;
import org.junit.jupiter.api.Test;

/// Every REST route, with every kind of credential and every combination of scopes.
class ApiAccessTest {
    private static final Pattern DENIAL = Pattern.compile(
            "^40[13] .*(authentication required|this needs the scope|requires your user name and password)");

    private final ApiHouse house = new ApiHouse();

    @Test
    void every_route_admits_exactly_the_callers_that_its_rule_allows() throws Exception {
        for (Route route : house.api.routes()) {
            TestRequest request = TestRequest.of(
                            route.method(), route.path().text().replaceAll("\\{\\w+}", "x"))
                    .with(ApiWords.CSRF_HEADER, ApiHouse.CSRF);
            AccessMatrix.check(house.api, request, route.access(), DENIAL.asPredicate());
        }
    }

    @Test
    void only_the_api_description_is_public() {
        assertThat(house.api.routes())
                .filteredOn(route -> route.access() == AccessRule.ANYONE)
                .extracting(Route::id)
                .containsExactly("openapi");
    }

    @Test
    void a_route_without_a_rule_cannot_be_built() {
        assertThatIllegalStateException()
                .isThrownBy(() -> Route.get("/api/v1/new", "new", "A new route").by(_ -> Answer.empty(204)))
                .withMessageContaining("declares no access rule");
    }
}
