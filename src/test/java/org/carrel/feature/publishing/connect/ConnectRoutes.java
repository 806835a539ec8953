package org.carrel.feature.publishing.connect;

import java.util.List;
import org.carrel.auth.identity.SignedTokens.Claim;
import org.carrel.feature.publishing.scaling.ScalingFixture;
import org.carrel.support.FakePublishing;
import org.carrel.support.TestClock;

/// Lists the routes of the Posit Connect API for tests in other packages.
public final class ConnectRoutes {
    private ConnectRoutes() {}

    /// Returns each route's method and path, with `*` for a parameter.
    public static List<String> all() throws Exception {
        var api = new ConnectApi(
                new FakePublishing(), ScalingFixture.ranges(), _ -> new Claim.Unknown(), new TestClock());
        return api.calls().stream()
                .map(call -> call.getKey() + " "
                        + call.getValue().pattern().replace("([^/]+)", "*").replace("/?", ""))
                .toList();
    }
}
