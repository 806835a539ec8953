package org.carrel.domain.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.carrel.domain.app.Audience;
import org.carrel.domain.machine.AddressRange;
import org.junit.jupiter.api.Test;

class AccessPolicyTest {
    @Test
    void a_front_trusts_no_network_while_its_app_is_outdated() {
        byte[] client = {10, 0, 0, 7};
        List<AddressRange> networks = List.of(AddressRange.of(client, 32));
        assertThat(AccessPolicy.mayUseFrontFrom(client, networks, Audience.NOBODY))
                .isTrue();
        assertThat(AccessPolicy.mayUseFrontFrom(client, List.of(), Audience.EVERYBODY))
                .isFalse();
        assertThat(AccessPolicy.mayUseFrontFrom(client, networks, Audience.UNDECIDED))
                .isFalse();
    }
}
