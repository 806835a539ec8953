package org.carrel.web.rest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.carrel.api.ApiProtocol;
import org.carrel.base.audit.Audit;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Request.AuthMethod;
import org.carrel.cluster.JoinTokens.Invited;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.Scope;
import org.carrel.domain.user.UserId;
import org.carrel.support.TestRequest;
import org.junit.jupiter.api.Test;

/// Tests creating join tokens for new nodes through the REST API.
class InvitationTest {
    private static final Instant LATER = Instant.parse("2026-11-22T12:15:00Z");
    private static final Principal ADMIN = new Principal(new UserId("root"), Set.of("admin"), Set.of(Scope.values()));

    private final RestApiFixture fixture = new RestApiFixture();

    private Answer.Whole invite(Principal by, AuthMethod authMethod, String body)
            throws IOException, InterruptedException {
        return fixture.sendWithCsrf(
                TestRequest.post(ApiProtocol.INVITATIONS).by(by, authMethod).json(body));
    }

    @Test
    void join_tokens_are_available_only_on_the_local_socket() throws Exception {
        fixture.invited = new Invited.Token("carrel-join-abc", "0a1b2c3d", LATER);
        for (AuthMethod authMethod : List.of(AuthMethod.COOKIE, AuthMethod.TOKEN, AuthMethod.PASSWORD))
            assertThat(invite(ADMIN, authMethod, "{}").status())
                    .as(authMethod.toString())
                    .isEqualTo(403);
        assertThat(fixture.send(TestRequest.post(ApiProtocol.INVITATIONS).json("{}"))
                        .status())
                .isEqualTo(401);
        assertThat(fixture.audited).isEmpty();
        Answer.Whole made = invite(ADMIN, AuthMethod.LOCAL, "{\"expiresIn\":60,\"roles\":[\"agent\"]}");
        assertThat(fixture.invitedRoles).containsExactly("agent");
        assertThat(made.status()).isEqualTo(201);
        assertThat(RestApiFixture.body(made).path("token").asText()).isEqualTo("carrel-join-abc");
        assertThat(fixture.audited).singleElement().satisfies(entry -> {
            assertThat(entry.what()).isEqualTo(Audit.EventType.NODE_INVITED);
            assertThat(entry.more()).containsEntry("token", "0a1b2c3d").containsEntry("roles", "agent");
            assertThat(entry.toString()).doesNotContain("abc");
        });
    }

    @Test
    void reports_invalid_parameters_and_why_a_token_cannot_be_created() throws Exception {
        for (String body : List.of(
                "{\"expiresIn\":59}",
                "{\"expiresIn\":86401}",
                "{\"expires\":60}",
                "{\"roles\":[]}",
                "{\"roles\":[\"root\"]}"))
            assertThat(invite(ADMIN, AuthMethod.LOCAL, body).status()).as(body).isEqualTo(400);
        fixture.invited = new Invited.Impossible("no cluster here");
        Answer.Whole impossible = invite(ADMIN, AuthMethod.LOCAL, "{}");
        assertThat(impossible.status()).isEqualTo(409);
        assertThat(RestApiFixture.body(impossible).path("detail").asText()).contains("no cluster here");
        fixture.invited = new Invited.TooManyTokens();
        assertThat(invite(ADMIN, AuthMethod.LOCAL, "{}").status()).isEqualTo(429);
        assertThat(fixture.audited).isEmpty();
    }
}
