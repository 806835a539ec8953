package org.carrel.server.users;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.UserId;
import org.junit.jupiter.api.Test;

class ProviderLookupAssignmentTest {
    private static final NodeName N1 = new NodeName("n1");
    private static final NodeName N2 = new NodeName("n2");

    @Test
    void gateways_agree_on_an_even_split_of_the_users() {
        List<UserId> users =
                IntStream.range(0, 1_000).mapToObj(i -> new UserId("user" + i)).toList();
        assertThat(users)
                .allSatisfy(user -> assertThat(ProviderLookupAssignment.assignedGateway(user, List.of(N1, N2)))
                        .isEqualTo(ProviderLookupAssignment.assignedGateway(user, List.of(N2, N1))));
        assertThat(users.stream()
                        .filter(user -> ProviderLookupAssignment.assignedGateway(user, List.of(N1, N2))
                                .equals(N1)))
                .hasSizeBetween(400, 600);
    }
}
