package org.carrel.feature.compat.shinyproxy;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.user.Owner;
import org.carrel.session.SessionExtras;
import org.carrel.support.FakeAgent;
import org.junit.jupiter.api.Test;

/// Tests the ShinyProxy-compatible container labels. Their names come from `RuntimeValueKey` in
/// openanalytics/containerproxy and shinyproxy.
class ShinyProxySessionExtrasTest {
    private static final String PATH = "/s/aaaaaaaaaaaaaaab";
    private static final SessionId ID = new SessionId("aaaaaaaaaaaaaaab");
    private static final Instant SINCE = Instant.ofEpochMilli(1_700_000_000_123L);

    private final ShinyProxySessionExtras extras = new ShinyProxySessionExtras(_ -> Set.of("stats", "maths"));

    @Test
    void a_container_has_the_shinyproxy_labels() {
        assertThat(of(session("jack", "second"), Optional.of(Duration.ofHours(2)))
                        .labels())
                .containsExactlyInAnyOrderEntriesOf(Map.ofEntries(
                        label("proxied-app", "true"),
                        label("proxy-id", ID.value()),
                        label("target-id", ID.value()),
                        label("spec-id", "01_hello"),
                        label("display-name", "Hello"),
                        label("proxy-created-timestamp", "1700000000123"),
                        label("public-path", PATH + "/"),
                        label("instance", "pi-1"),
                        label("app-instance", "second"),
                        label("max-lifetime", "120"),
                        label("user-id", "jack"),
                        label("user-groups", "MATHS,STATS")));
    }

    @Test
    void omits_labels_without_a_value_and_uses_shinyproxys_default_instance_name() {
        assertThat(of(session("jack", SessionKey.DEFAULT_NAME), Optional.empty())
                        .labels())
                .contains(label("app-instance", "_"))
                .doesNotContainKey("openanalytics.eu/sp-max-lifetime");
    }

    private static Map.Entry<String, String> label(String name, String value) {
        return Map.entry("openanalytics.eu/sp-" + name, value);
    }

    private SessionExtras.Pieces of(Session session, Optional<Duration> maxLife) {
        App app = new App(
                session.app(),
                session.kind(),
                "Hello",
                "",
                Optional.empty(),
                List.of(),
                Map.of(),
                session.demand(),
                Audience.EVERYBODY,
                new IdlePolicy(Optional.empty(), Duration.ZERO, maxLife),
                App.DEFAULT_START_TIMEOUT);
        return extras.of(session, app, PATH);
    }

    private static Session session(String user, String name) {
        return new Session(
                ID,
                new SessionKey(Owner.parse(user), new AppId("01_hello"), name),
                new KindId("web"),
                Resources.NONE,
                new NodeName("pi-1"),
                SINCE,
                new SessionState.Reserved(FakeAgent.NOW, 0));
    }
}
