package org.carrel.session.placement;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.cluster.view.Guest;
import org.carrel.cluster.view.MachineReading;
import org.carrel.cluster.view.NodeFacts;
import org.carrel.cluster.view.SessionCounts;
import org.carrel.cluster.view.View;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Attachment;
import org.carrel.domain.app.Audience;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.machine.Capacity;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.node.Metadata;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.SystemAccountMapping;
import org.carrel.domain.user.UserId;
import org.junit.jupiter.api.Test;

class DirectSignInLocatorTest {
    private static final NodeName N1 = new NodeName("n1");
    private static final AppId APP_ID = new AppId("desk");
    private static final App LAUNCHED = new App(
            APP_ID,
            new KindId("rstudio"),
            "RStudio",
            "",
            Optional.empty(),
            List.of(),
            Map.of(),
            Resources.NONE,
            Audience.EVERYBODY,
            IdlePolicy.DEFAULT,
            App.DEFAULT_START_TIMEOUT);
    private static final App ATTACHED = LAUNCHED.attachedTo(new Attachment(
            new Endpoint.Unix("/run/s"), "/key", new SystemAccountMapping(Map.of("ada", "lovelace", "ben", "ben"))));

    private static Optional<NodeName> nodeFor(String user, App app) {
        Guest guest = new Guest("lovelace", 0, 0, Instant.EPOCH, false, Optional.empty());
        NodeFacts n1 = new NodeFacts(
                N1,
                "",
                Instant.EPOCH,
                new Capacity(Resources.NONE, 1, 1),
                Resources.NONE,
                Optional.empty(),
                SessionCounts.NONE,
                false,
                MachineReading.NONE,
                "",
                Metadata.NONE,
                List.of(guest));
        SessionKey key = new SessionKey(new UserId(user), APP_ID, SessionKey.DEFAULT_NAME);
        return DirectSignInLocator.findNode(key, app, new View(1, Map.of(), Map.of(), List.of(n1)));
    }

    @Test
    void places_an_attached_session_on_the_node_where_the_users_r_already_runs() {
        assertThat(nodeFor("ada", ATTACHED)).contains(N1);
        assertThat(nodeFor("ben", ATTACHED)).isEmpty();
        assertThat(nodeFor("eve", ATTACHED)).as("who has no account").isEmpty();
        assertThat(nodeFor("ada", LAUNCHED)).isEmpty();
    }
}
