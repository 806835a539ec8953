package org.carrel.feature.publishing.connect;

import java.time.Duration;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.regex.Pattern;
import org.carrel.auth.identity.SignedTokens.Claim;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.user.Principal;
import org.carrel.feature.publishing.scaling.ScalingFixture;
import org.carrel.support.AccessMatrix;
import org.carrel.support.FakePublishing;
import org.carrel.support.TestClock;
import org.carrel.support.TestRequest;
import org.junit.jupiter.api.Test;

/// Tests every call of the Posit Connect API with every kind of credential and every combination of scopes.
class ConnectAccessTest {
    private static final Pattern DENIAL =
            Pattern.compile("^401 |does not have the `(publish|content)` scope|can only read content");
    private static final Set<String> FOR_READERS = Set.of(
            "GET /__api__/v1/users",
            "GET /__api__/v1/content/1/bundles/1",
            "GET /__api__/users/current",
            "GET /__api__/v1/users/1",
            "GET /__api__/applications",
            "GET /__api__/v1/content",
            "GET /__api__/v1/content/1",
            "GET /__api__/v1/content/1/bundles");

    private static final Set<String> FOR_PIN_WRITERS = Set.of(
            "POST /__api__/v1/content",
            "PATCH /__api__/v1/content/1",
            "POST /__api__/v1/content/1/bundles",
            "DELETE /__api__/v1/content/1/bundles/1",
            "POST /__api__/v1/content/1/deploy",
            "GET /__api__/v1/user",
            "GET /__api__/v1/tasks/1");

    @Test
    void every_call_requires_a_token_with_the_publish_scope_except_those_that_read_pins() throws Exception {
        FakePublishing publishing = new FakePublishing() {
            @Override
            public Task await(Principal who, String deployment, int first, Duration wait) {
                return watch(who, deploy(null, GUID, OptionalInt.empty(), false).id(), first, wait);
            }
        };
        ConnectApi api = new ConnectApi(publishing, ScalingFixture.ranges(), _ -> new Claim.Unknown(), new TestClock());
        for (Map.Entry<String, Pattern> call : api.calls()) {
            TestRequest request = TestRequest.of(call.getKey(), example(call.getValue()));
            String name = request.method() + " " + request.path();
            AccessRule forWriters = FOR_PIN_WRITERS.contains(name) ? AccessRule.WRITE_PIN : AccessRule.PUBLISH_TOKEN;
            AccessMatrix.check(
                    api, request, FOR_READERS.contains(name) ? AccessRule.CONTENT : forWriters, DENIAL.asPredicate());
        }
    }

    /// A path that matches the pattern, with "1" for each parameter and the first of any alternatives.
    private static String example(Pattern path) {
        return path.pattern().replace("([^/]+)", "1").replace("/?", "").replaceAll("\\(\\?:([^|]+)[^)]*\\)", "$1");
    }
}
