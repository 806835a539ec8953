package org.carrel.server.users;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.Map;
import java.util.Set;
import org.carrel.domain.access.UserStatus;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.UserId;
import org.carrel.server.users.GatewayUsers.KnownUsers;
import org.junit.jupiter.api.Test;

class RemoteUserStatusesTest {
    private static final UserId ADA = new UserId("ada");
    private static final NodeName N1 = new NodeName("n1");
    private static final NodeName N2 = new NodeName("n2");
    private static final KnownUsers LISTED = new KnownUsers(Map.of("ada", Set.of("lab")));
    private static final KnownUsers DELETED = new KnownUsers(Map.of());

    private final RemoteUserStatuses statuses = new RemoteUserStatuses();

    private UserStatus at(long second, Map<NodeName, KnownUsers> responses) {
        statuses.update(ADA, responses, Instant.ofEpochSecond(second));
        return statuses.of(ADA, new UserStatus.Unknown());
    }

    @Test
    void a_user_whom_no_gateway_knows_is_refused_at_once_and_disabled_later() {
        assertThat(at(0, Map.of(N1, DELETED))).isEqualTo(new UserStatus.Missing());
        assertThat(at(32, Map.of(N1, DELETED))).isEqualTo(new UserStatus.Missing());
        assertThat(at(35, Map.of(N1, DELETED))).isEqualTo(new UserStatus.Disabled());
        assertThat(statuses.of(ADA, new UserStatus.Active(Set.of())))
                .as("with an agent's outdated file")
                .isEqualTo(new UserStatus.Disabled());
    }

    @Test
    void a_file_that_several_gateways_share_can_lack_a_line_for_30_seconds() {
        at(0, Map.of(N1, DELETED, N2, DELETED));
        assertThat(at(32, Map.of(N1, DELETED, N2, DELETED))).isEqualTo(new UserStatus.Missing());
    }

    @Test
    void an_agents_outdated_file_keeps_no_group() {
        UserStatus outdated = new UserStatus.Active(Set.of("lab", "hr"));
        UserStatus current = at(0, Map.of(N1, LISTED));
        assertThat(statuses.of(ADA, outdated)).isEqualTo(current);
        statuses.keepOnly(Set.of());
        assertThat(statuses.of(ADA, outdated)).as("for the next session").isEqualTo(current);
        UserStatus edited = new UserStatus.Active(Set.of("stats"));
        assertThat(statuses.of(ADA, edited)).isEqualTo(edited);
    }

    @Test
    void the_outage_of_the_only_gateway_that_knows_a_user_stops_no_session() {
        assertThat(at(0, Map.of(N1, DELETED, N2, LISTED))).isEqualTo(new UserStatus.Active(Set.of("lab")));
        at(2, Map.of(N1, DELETED));
        assertThat(at(3600, Map.of(N1, DELETED))).isEqualTo(new UserStatus.Missing());
    }
}
