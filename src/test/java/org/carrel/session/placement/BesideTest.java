package org.carrel.session.placement;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
import org.carrel.domain.user.AccountRule;
import org.carrel.domain.user.UserId;
import org.carrel.cluster.view.Guest;
import org.carrel.cluster.view.NodeFacts;
import org.carrel.cluster.view.View;
import org.junit.jupiter.api.Test;

class BesideTest {
    private static final NodeName N1 = new NodeName("n1");
    private static final AppId DESK = new AppId("desk");
    private static final App LAUNCHED = new App(
            DESK,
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
            new Endpoint.Unix("/run/s"), "/key", new AccountRule(Map.of("ada", "lovelace", "ben", "ben"))));

    private static Optional<NodeName> of(String user, App app) {
        Guest guest = new Guest("lovelace", 0, 0, Instant.EPOCH, false, Optional.empty());
        NodeFacts n1 = new NodeFacts(
                N1,
                "",
                Instant.EPOCH,
                new Capacity(Resources.NONE, 1, 1),
                Resources.NONE,
                0,
                0,
                0,
                false,
                0,
                0,
                0,
                0,
                "",
                Metadata.NONE,
                List.of(guest));
        SessionKey key = new SessionKey(new UserId(user), DESK, SessionKey.DEFAULT_NAME);
        return Beside.of(key, app, new View(1, Map.of(), Map.of(), List.of(n1)));
    }

    @Test
    void whose_r_runs_already_sits_where_it_runs() {
        assertThat(of("ada", ATTACHED)).contains(N1);
        assertThat(of("ben", ATTACHED)).isEmpty();
        assertThat(of("eve", ATTACHED)).as("who has no account").isEmpty();
        assertThat(of("ada", LAUNCHED)).isEmpty();
    }
}
