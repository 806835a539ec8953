package org.carrel.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;
import org.carrel.base.json.Json;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.membership.Candidate;
import org.carrel.domain.membership.Island;
import org.carrel.domain.membership.MembershipClaim;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClaimInfoTest {
    private static final String VALID_JSON =
            "{\"node\":\"0000000000000001\",\"name\":\"n1\",\"cluster\":\"lab\",\"address\":\"n1:7444\",\"run\":\"1\","
                    + "\"door\":\"n1:7443\"}";

    @Test
    void a_claim_round_trips_through_json() throws Exception {
        MembershipClaim looking = claim(Optional.empty());
        MembershipClaim member = claim(Optional.of(new Island("a", 2, "n1:7444#1", Set.of("n1:7444#1", "n2:7444#1"))));
        for (MembershipClaim claim : new MembershipClaim[] {looking, member})
            assertThat(Json.readResponse(Json.bytes(ClaimInfo.of(claim)), ClaimInfo.class)
                            .claim())
                    .isEqualTo(claim);
        assertThat(read(VALID_JSON)).isEqualTo(looking);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{}",
                "{\"node\":\"x\"}",
                "{\"node\":\"../..\",\"name\":\"n1\",\"cluster\":\"lab\",\"address\":\"a\",\"run\":\"1\",\"door\":\"d\"}",
                "{\"node\":\"0000000000000001\",\"name\":\"n1\",\"cluster\":\"lab\",\"address\":\"a\",\"run\":\"1\","
                        + "\"door\":\"d\",\"island\":{}}",
                "{\"node\":\"0000000000000001\",\"name\":\"n1\",\"cluster\":\"lab\",\"address\":\"a\",\"run\":\"1\","
                        + "\"door\":\"d\",\"island\":{\"id\":\"a\",\"reachable\":0,\"oldest\":\"o\",\"members\":[]}}"
            })
    void rejects_an_invalid_claim(String text) {
        assertThatThrownBy(() -> read(text)).isInstanceOf(IllegalArgumentException.class);
    }

    private static MembershipClaim read(String text) throws Exception {
        return Json.readResponse(text.getBytes(StandardCharsets.UTF_8), ClaimInfo.class)
                .claim();
    }

    private static MembershipClaim claim(Optional<Island> island) {
        return new MembershipClaim(
                new NodeId("0000000000000001"),
                new NodeName("n1"),
                "lab",
                "n1:7444",
                "1",
                new Candidate("n1", 7443),
                island);
    }
}
