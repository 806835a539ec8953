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
    private static final KnownUsers LISTED = new KnownUsers(Map.of("ada", Set.of("lab")), false);
    private static final KnownUsers DELETED = new KnownUsers(Map.of(), false);
    private static final KnownUsers CUT = new KnownUsers(Map.of(), true);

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
    void several_gateways_confirm_a_deletion_unless_a_file_looks_cut_short() {
        at(0, Map.of(N1, DELETED, N2, CUT));
        assertThat(at(20, Map.of(N1, DELETED, N2, CUT))).isEqualTo(new UserStatus.Missing());
        assertThat(at(21, Map.of(N1, DELETED, N2, DELETED))).isEqualTo(new UserStatus.Disabled());
    }

    @Test
    void the_outage_of_the_only_gateway_that_knows_a_user_stops_no_session() {
        assertThat(at(0, Map.of(N1, DELETED, N2, LISTED))).isEqualTo(new UserStatus.Active(Set.of("lab")));
        at(2, Map.of(N1, DELETED));
        assertThat(at(3600, Map.of(N1, DELETED))).isEqualTo(new UserStatus.Missing());
    }
}
